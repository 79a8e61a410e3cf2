/** Tests how the first sync carries out its decisions. The test plays the members, and needs no simulator. */
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { constFalse, constTrue, constVoid } from "effect/Function"
import { TestClock } from "effect/testing"
import type { Member } from "../../../src/membership/Membership.ts"
import type { Peer } from "../../../src/node/Protocol.ts"
import { firstSync, type Parts } from "../../../src/replication/firstSync/firstSync.ts"
import { type Answers, peer, states } from "./reports.ts"

/** The members of a cluster, as a starting node sees them. A test changes the fields while the first sync runs. */
class Cluster {
  /** The member that has accepted the join. */
  seed: string | undefined
  /** The members in the zone of this node. If there are none, the cluster has no zones. */
  near: ReadonlyArray<string> = []
  /** The members that answer only in datagrams. */
  withoutConnections: ReadonlyArray<string> = []
  readonly statuses: Record<string, Member["status"]> = {}
  /** Runs an exchange with a member, and returns whether it was complete. */
  exchange = (_id: string): Effect.Effect<boolean> => Effect.succeed(true)
  /** The members with which the node has begun an exchange, in that order. */
  readonly exchanges: Array<string> = []
  isSynced = false
  readonly answers: Answers

  constructor(answers: Answers) {
    this.answers = answers
  }

  /** Starts the first sync. */
  readonly start = Effect.suspend(() => firstSync(this.#parts())).pipe(
    Effect.map(() => {
      this.isSynced = true
    }),
    Effect.forkChild
  )

  #parts(): Parts {
    const peers = Object.keys(this.answers).map(peer)
    const report = (asked: Peer) => ({ peer: asked, state: states[this.answers[asked.id]!] })
    const askOverConnection = (asked: Peer) =>
      Effect.suspend(() => {
        const isBlocked = this.withoutConnections.includes(asked.id)
        return Effect.delay(Effect.succeed(isBlocked ? { peer: asked, state: undefined } : report(asked)), 10)
      })
    const members = {
      size: peers.length,
      at: (index: number) => peers[index],
      zone: this.near.length > 0 ? "near" : undefined,
      localZone: this.near.map(peer),
      remoteZones: new Map([["far", []]])
    }
    const parts = {
      name: "Carts",
      node: { members, warn: constVoid },
      gate: { stall: constVoid, isFailing: constFalse },
      lifecycle: {
        isJoining: constTrue,
        joined: Effect.void,
        introducer: () => this.seed,
        readyNodes: { mayRun: false, includes: constFalse }
      },
      membership: {
        self: Effect.succeed({ incarnation: 1_000_000 }),
        getUnsafe: (id: string) => ({ status: this.statuses[id] ?? "Alive", incarnation: 0 })
      },
      copies: {
        ask: askOverConnection,
        askByDatagram: (asked: Peer) => Effect.sync(() => report(asked)),
        exchange: ({ id }: Peer) => {
          this.exchanges.push(id)
          return this.exchange(id)
        },
        hasProgressed: constTrue
      }
    }
    return parts as unknown as Parts
  }
}

/** Makes the first exchange with one of these members fail, and all later exchanges with that member too. */
const breakFirstOf = (names: ReadonlyArray<string>) => {
  let broken: string | undefined
  return (id: string) =>
    Effect.sync(() => {
      if (names.includes(id)) broken ??= id
      return id !== broken
    })
}

describe("a first sync", () => {
  it.effect("turns to another member after a fetch has failed", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ a: "Synced", b: "Synced" })
      cluster.exchange = breakFirstOf(["a", "b"])
      yield* cluster.start
      yield* TestClock.adjust("1 second")
      assert.sameMembers(cluster.exchanges, ["a", "b"])
      assert.isTrue(cluster.isSynced)
    }))

  it.effect("waits for a source that dies during a long transfer", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ a: "Synced" })
      cluster.exchange = () => Effect.delay(Effect.succeed(false), "2 minutes")
      yield* cluster.start
      yield* TestClock.adjust("119 seconds")
      cluster.answers["a"] = "Silent"
      cluster.statuses["a"] = "Dead"

      yield* TestClock.adjust("50 seconds")
      assert.isFalse(cluster.isSynced)
      yield* TestClock.adjust("20 seconds")
      assert.isTrue(cluster.isSynced)
    }))

  it.effect("waits for its seed, although the seed has never answered about the collection", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ seed: "Silent", new: "Absent" })
      cluster.seed = "seed"
      yield* cluster.start
      yield* TestClock.adjust("15 seconds")
      assert.isFalse(cluster.isSynced)

      cluster.answers["seed"] = "Synced"
      yield* TestClock.adjust("2 seconds")
      assert.deepStrictEqual(cluster.exchanges, ["seed"])
    }))

  it.effect("is not complete while the copy of a second member, which its seed may lack, has not arrived", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ seed: "Synced", a: "Synced", b: "Synced" })
      cluster.seed = "seed"
      cluster.exchange = breakFirstOf(["a", "b"])
      yield* cluster.start
      yield* TestClock.adjust("1 second")
      assert.sameMembers(cluster.exchanges, ["a", "b", "seed"])
    }))

  it.effect("tries another member of its own zone, before it loads everything from another zone", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ seed: "Synced", a: "Synced", b: "Synced" })
      cluster.seed = "seed"
      cluster.near = ["a", "b"]
      cluster.exchange = breakFirstOf(["a", "b"])
      yield* cluster.start
      yield* TestClock.adjust("1 second")
      // The first two exchanges are the attempts in its zone. The third one is with the second source.
      assert.sameMembers(cluster.exchanges.slice(0, 2), ["a", "b"])
      assert.deepStrictEqual(cluster.exchanges.slice(2), [cluster.exchanges[1], "seed"])
    }))

  it.effect("is not held up for ever by a member that answers in datagrams, but with which no merge is possible", () =>
    Effect.gen(function*() {
      const cluster = new Cluster({ a: "Syncing", b: "Absent" })
      cluster.withoutConnections = ["a"]
      cluster.exchange = () => Effect.succeed(false)
      yield* cluster.start
      yield* TestClock.adjust("10 seconds")
      assert.isTrue(cluster.isSynced)
    }))
})
