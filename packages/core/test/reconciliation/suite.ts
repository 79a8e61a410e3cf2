/** Tests that every comparison method must pass. */
import { assert, describe, it } from "@effect/vitest"
import { maxEntrySize } from "../../src/reconciliation/entryPacker.ts"
import { forEachEntry, maxEntries, unpackItems } from "../../src/reconciliation/messages.ts"
import type { ComparisonMethod } from "../../src/reconciliation/reconcilable.ts"
import { generator } from "../support/generator.ts"
import { reconcile, TestReplica, type Watched } from "./replicas.ts"

const text = new TextDecoder()

/** Returns the keys of the entries that each side has sent. */
const sent = ({ roundTrips }: Pick<Watched, "roundTrips">) => {
  const keysIn = (message: object): ReadonlyArray<string> => {
    const keys: Array<string> = []
    if ("entries" in message) {
      forEachEntry(message.entries as Uint8Array, (entry) => keys.push(text.decode(entry).split("\n")[0]!))
    }
    return keys
  }
  return {
    pushed: roundTrips.flatMap(({ request }) => keysIn(request)),
    pulled: roundTrips.flatMap(({ response }) => keysIn(response))
  }
}

const itemsIn = (bytes: Uint8Array | undefined): ReadonlyArray<string> => {
  const items = unpackItems(bytes ?? new Uint8Array(0))
  return Array.from({ length: items.length / 2 }, (_, i) => `${items[2 * i]}/${items[2 * i + 1]}`)
}

/** Returns the items that each node requested and received. */
const wanted = ({ roundTrips }: Watched) => ({
  byOpener: roundTrips.flatMap(({ request, response }) => {
    const wants = itemsIn("wants" in request ? request.wants : undefined)
    return wants.slice(0, "served" in response && response.served !== undefined ? response.served : wants.length)
  }),
  byPeer: roundTrips.flatMap(({ response }) => itemsIn("wants" in response ? response.wants : undefined))
})

const assertNoRepeats = (values: ReadonlyArray<string>, what: string) =>
  assert.strictEqual(new Set(values).size, values.length, `${what} twice`)

/** Returns two replicas with some common entries, and with entries that only one of them has. */
const replicas = (
  common: number,
  onlyA: number,
  onlyB: number,
  options: { readonly value?: string; readonly positionOf?: (key: string) => number } = {}
) => {
  const value = options.value ?? "value"
  const [a, b] = [new TestReplica(1, options), new TestReplica(2, options)]
  const keys = {
    a: Array.from({ length: onlyA }, (_, i) => `a ${i}`),
    b: Array.from({ length: onlyB }, (_, i) => `b ${i}`)
  }
  for (let i = 0; i < common; i++) for (const replica of [a, b]) replica.set(`common ${i}`, 1, value)
  for (const key of keys.a) a.set(key, 1, value)
  for (const key of keys.b) b.set(key, 1, value)
  return { a, b, keys }
}

const assertEqual = (a: TestReplica, b: TestReplica) => {
  assert.deepStrictEqual(a.content, b.content)
  assert.deepStrictEqual(a.index.checksum, b.index.checksum)
}

/** Registers all tests for a method. */
export const reconciles = (comparison: ComparisonMethod): void => {
  describe(comparison, () => {
    for (const size of [0, 1, 1000]) {
      it(`confirms that two sets of ${size} entries are equal in one round trip and 40 bytes`, () => {
        const { a, b } = replicas(size, 0, 0)
        const watched = reconcile(a, b, { comparison })
        assert.strictEqual(watched.session.outcome, "Reconciled")
        assert.strictEqual(watched.roundTrips.length, 1)
        assert.isAtMost(watched.metadataBytes, 40)
        assert.strictEqual(watched.valueBytes, 0)
      })
    }

    for (
      const [common, onlyA, onlyB] of [
        [0, 1, 0],
        [0, 0, 1],
        [0, 30, 0],
        [0, 0, 30],
        [1000, 1, 0],
        [1000, 0, 1],
        [1000, 1, 1],
        [1000, 7, 5],
        [1000, 300, 0],
        [1000, 0, 300],
        [500, 400, 600],
        [0, 500, 500],
        [0, 3000, 0],
        [0, 0, 3000],
        [3000, 1, 2000]
      ] as const
    ) {
      it(`sends only the missing entries: ${common} common entries, ${onlyA} and ${onlyB} others`, () => {
        const { a, b, keys } = replicas(common, onlyA, onlyB)
        const watched = reconcile(a, b, { comparison })
        assert.strictEqual(watched.session.outcome, "Reconciled")
        const { pulled, pushed } = sent(watched)
        assert.deepStrictEqual(pushed.toSorted(), keys.a.toSorted())
        assert.deepStrictEqual(pulled.toSorted(), keys.b.toSorted())
        const { byOpener, byPeer } = wanted(watched)
        assertNoRepeats(byOpener, "the opener wants an item")
        assertNoRepeats(byPeer, "the peer wants an item")
        assert.strictEqual(watched.session.stats.sent, onlyA)
        assert.strictEqual(watched.session.stats.received, onlyB)
        assertEqual(a, b)
      })
    }

    it("sends many entries with little overhead, and at most maxEntries per message", () => {
      const { a, b } = replicas(0, 0, 30_000, { value: "v".repeat(50) })
      const { metadataBytes, roundTrips, valueBytes } = reconcile(a, b, { comparison })
      assertEqual(a, b)
      for (const roundTrip of roundTrips) assert.isAtMost(sent({ roundTrips: [roundTrip] }).pulled.length, maxEntries)
      assert.isAtMost(roundTrips.length, 60)
      assert.isAtMost(metadataBytes, valueBytes / 20)
    })

    it("the first request and its response each fit into a datagram", () => {
      const { a, b } = replicas(0, 2000, 1000)
      const [roundTrip] = reconcile(a, b, { comparison }).roundTrips
      assert.isAtMost(roundTrip!.requestBytes, 40)
      // leave space for the header of a frame
      assert.isAtMost(roundTrip!.responseBytes, 1390)
    })

    it("reconciles sets of any size", () => {
      const random = generator(`sizes ${comparison}`)
      for (let run = 0; run < 60; run++) {
        const most = random.pick([3, 20, 200])
        const { a, b, keys } = replicas(random.int(most), random.int(most), random.int(most))
        const watched = reconcile(a, b, { comparison })
        const { pulled, pushed } = sent(watched)
        assert.deepStrictEqual([pushed.toSorted(), pulled.toSorted()], [keys.a.toSorted(), keys.b.toSorted()])
        assertEqual(a, b)
      }
    })

    it("both nodes get the later version of each key, and earlier versions are not sent", () => {
      const random = generator(`versions ${comparison}`)
      const { a, b } = replicas(400, 20, 20)
      const [newerHere, newerThere]: [Array<string>, Array<string>] = [[], []]
      for (let i = 0; i < 120; i++) {
        const key = `common ${i}`
        const [replica, keys] = random.pick([[a, newerHere], [b, newerThere]] as const)
        replica.set(key, 2, "later")
        keys.push(key)
      }
      const watched = reconcile(a, b, { comparison })
      assertEqual(a, b)
      assert.strictEqual(a.content.filter((entry) => entry.endsWith("later")).length, 120)
      const { pulled, pushed } = sent(watched)
      assertNoRepeats(pushed, "an entry is pushed")
      assertNoRepeats(pulled, "an entry is pulled")
      assert.deepStrictEqual(
        pushed.filter((key) => key.startsWith("common")).toSorted(),
        newerHere.toSorted()
      )
      assert.includeMembers([...pulled], newerThere)
    })

    it("push only sends entries, and pull only requests them", () => {
      for (const mode of ["push", "pull"] as const) {
        const { a, b, keys } = replicas(300, 40, 50)
        const before = [a.content, b.content]
        const watched = reconcile(a, b, { comparison, mode })
        assert.strictEqual(watched.session.outcome, "Reconciled")
        const { pulled, pushed } = sent(watched)
        assert.deepStrictEqual(pushed.toSorted(), mode === "push" ? keys.a.toSorted() : [])
        assert.deepStrictEqual(pulled.toSorted(), mode === "pull" ? keys.b.toSorted() : [])
        assert.deepStrictEqual(mode === "push" ? a.content : b.content, mode === "push" ? before[0] : before[1])
      }
    })

    it("no message exceeds maxBytes, with small and with large entries", () => {
      const maxBytes = 16_384
      for (const size of [10, 1000, maxEntrySize(maxBytes) - 20]) {
        const { a, b, keys } = replicas(100, 60, 70, { value: "x".repeat(size) })
        const watched = reconcile(a, b, { comparison, maxBytes })
        for (const { requestBytes, responseBytes } of watched.roundTrips) {
          assert.isAtMost(requestBytes, maxBytes)
          assert.isAtMost(responseBytes, maxBytes)
        }
        const { pulled, pushed } = sent(watched)
        assert.deepStrictEqual([pushed.toSorted(), pulled.toSorted()], [keys.a.toSorted(), keys.b.toSorted()])
        assertEqual(a, b)
      }
    })

    it("sends each entry only once, even if many messages are necessary", () => {
      for (const [onlyA, onlyB] of [[1, 1500], [1500, 1], [0, 700]] as const) {
        const { a, b, keys } = replicas(0, onlyA, onlyB, { value: "x".repeat(300) })
        const { pulled, pushed } = sent(reconcile(a, b, { comparison, maxBytes: 16_384 }))
        assert.deepStrictEqual([pushed.toSorted(), pulled.toSorted()], [keys.a.toSorted(), keys.b.toSorted()])
        assertEqual(a, b)
      }
    })

    it("skips an entry that is too large for any message", () => {
      const { a, b } = replicas(50, 5, 5)
      a.set("large", 1, "x".repeat(20_000))
      b.set("larger", 1, "x".repeat(30_000))
      const { session } = reconcile(a, b, { comparison, maxBytes: 16_384 })
      assert.strictEqual(session.outcome, "Reconciled")
      assert.deepStrictEqual([session.stats.sent, session.stats.received], [5, 5])
      a.delete("large")
      b.delete("larger")
      assertEqual(a, b)
    })

    it("works correctly even if many keys have the same hash", () => {
      for (const positionOf of [(key: string) => key.length, () => 7]) {
        const { a, b, keys } = replicas(200, 30, 200, { positionOf })
        const { pulled, pushed } = sent(reconcile(a, b, { comparison }))
        assert.deepStrictEqual([pushed.toSorted(), pulled.toSorted()], [keys.a.toSorted(), keys.b.toSorted()])
        assertEqual(a, b)
      }
    })

    it("transfers all entries that existed when the session started, even if both replicas change during the session", () => {
      for (let run = 0; run < 20; run++) {
        const random = generator(`meanwhile ${comparison} ${run}`)
        const { a, b } = replicas(300, random.int(100), random.int(100))
        let version = 10
        const write = () => {
          for (let writes = random.int(6); writes > 0; writes--) {
            const key = random.pick(["common ", "a ", "b ", "new "]) + random.int(120)
            const replicas = random.pick([[a], [b], [a, b]])
            for (const replica of replicas) replica.set(key, version, `${version}`)
            version++
          }
        }
        const { session } = reconcile(a, b, { comparison, maxBytes: random.pick([16_384, 4_194_304]) }, write)
        assert.strictEqual(session.outcome, "Reconciled")
        // the next session only has to transfer writes that arrived during this one
        const next = reconcile(a, b, { comparison })
        assert.strictEqual(next.session.outcome, "Reconciled")
        assert.isAtMost(next.session.stats.sent + next.session.stats.received, 80)
        assertEqual(a, b)
      }
    })

    it("completes the session even if the peer restarts", () => {
      const { a, b, keys } = replicas(500, 100, 150)
      const restarted = new TestReplica(3)
      let requests = 0
      for (const entry of b.content) {
        const [kind, number, version, value] = entry.split(" ")
        restarted.set(`${kind} ${number}`, Number(version), value!)
      }
      const watched = reconcile(a, () => ++requests < 3 ? b : restarted, { comparison })
      assert.strictEqual(watched.session.outcome, "Reconciled")
      assertEqual(a, requests < 3 ? b : restarted)
      assert.includeMembers([...a.entries.keys()], [...keys.b])
    })
  })
}
