/** Whole nodes on a transport from `Transport.fromMessages`. */
import { Address, Gossip, Membership, Swim, Transport } from "@effect-gossip/core"
import { TestNodes } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Queue, Redacted, Stream } from "effect"
import { TestClock } from "effect/testing"

it.effect(
  "two healthy nodes do not suspect each other while `send` waits for a third node",
  () =>
    Effect.gen(function*() {
      const inboxes = new Map<string, Queue.Queue<readonly [Address.Address, Uint8Array]>>()
      const withoutPower = new Set<string>()

      const channel = Effect.fnUntraced(function*(address: Address.Address) {
        const inbox = yield* Queue.unbounded<readonly [Address.Address, Uint8Array]>()
        inboxes.set(address, inbox)
        const send = Effect.fnUntraced(function*(to: Address.Address, message: Uint8Array) {
          if (withoutPower.has(address)) return
          // The dial of a machine without power ends with a timeout.
          if (withoutPower.has(to)) return yield* Effect.delay(Effect.fail("the dial has timed out"), "3 seconds")
          const target = inboxes.get(to)
          if (target === undefined) return yield* Effect.fail("the port is closed")
          yield* Queue.offer(target, [address, message.slice()])
        })
        return yield* Transport.fromMessages({ address, send, messages: Stream.fromQueue(inbox) })
      })

      const node = (name: string, address: string) =>
        Gossip.layer({ name, seeds: ["127.0.0.1:1"] }).pipe(
          Layer.provide([Swim.layer(), Layer.effect(Transport.Transport, channel(Address.fromStringUnsafe(address)))])
        )

      const [a] = yield* TestNodes.start([node("a", "127.0.0.1:1"), node("b", "127.0.0.2:1"), node("c", "127.0.0.3:1")])
      const events: Array<string> = []
      yield* Context.get(a, Membership.Membership).listen((event) =>
        Effect.sync(() => {
          if (event._tag === "Suspected" || event._tag === "Died") events.push(`${event.member.id} ${event._tag}`)
        })
      )

      withoutPower.add("127.0.0.3:1")
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(events, ["c Suspected", "c Died"])
    })
)

/** Starts a node on a channel, and returns "started" or the message of its error. */
const startAt = (address: string, reach?: string, keys?: Redacted.Redacted) => {
  const channel = Transport.fromMessages({
    address: Address.fromStringUnsafe(address),
    reach: reach as Transport.MessageChannel["reach"],
    send: () => Effect.void,
    messages: Stream.never
  })
  return Gossip.layer({ name: "a", keys }).pipe(
    Layer.provide([Swim.layer(), Layer.effect(Transport.Transport, channel)]),
    Layer.build,
    Effect.match({ onSuccess: () => "started", onFailure: ({ message }) => message })
  )
}

it.effect.each([
  { address: "10.9.0.1:7000", reach: undefined },
  { address: "worker-1:1", reach: undefined },
  { address: "worker-1:1", reach: "misspelled" },
  { address: "127.0.0.1:7000", reach: "network" }
])("a node at $address with the reach $reach needs a cluster key", ({ address, reach }) =>
  Effect.gen(function*() {
    const refusal = yield* startAt(address, reach)
    assert.match(refusal, /anyone on the network.*GOSSIP_KEYS.*reach: "private"/)
    assert.notInclude(refusal, "TLS")
    assert.strictEqual(yield* startAt(address, reach, Redacted.make(btoa("k".repeat(32)))), "started")
  }))

it.effect.each([
  { address: "10.9.0.1:7000", reach: "private" },
  { address: "127.0.0.1:7000", reach: undefined },
  { address: "localhost.:7000", reach: undefined }
])(
  "a node at $address with the reach $reach starts without a cluster key",
  ({ address, reach }) => Effect.map(startAt(address, reach), (result) => assert.strictEqual(result, "started"))
)
