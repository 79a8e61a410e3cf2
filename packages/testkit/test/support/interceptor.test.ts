import * as Wire from "@effect-gossip/core/internal/testing"
import * as Swim from "@effect-gossip/core/Swim"
import { Transport } from "@effect-gossip/core/Transport"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { assemble } from "../../../core/src/node/internal/frame.ts"
import * as Fault from "../../src/Fault.ts"
import { echo, roundTrip } from "../../src/internal/transportSuite/ends.ts"
import * as SimulatedNetwork from "../../src/SimulatedNetwork.ts"
import * as Simulation from "../../src/Simulation.ts"
import * as VirtualTime from "../../src/VirtualTime.ts"
import { addressOf } from "../internal/network/fixture.ts"
import * as Interceptor from "./interceptor.ts"

/** Returns the bytes that a peer receives when an intercepted transport writes `bytes` to a connection. */
const received = (bytes: ReadonlyArray<number>, rewrite: Interceptor.Rewrite) =>
  Effect.gen(function*() {
    const inner = yield* (yield* SimulatedNetwork.make()).open({ address: addressOf(1) })
    yield* inner.accept(echo)
    return Array.from(yield* roundTrip(Interceptor.transport(inner, rewrite), inner.address, Uint8Array.from(bytes)))
  }).pipe(Effect.scoped, VirtualTime.runSync)

const record = (kind: keyof typeof Wire.RecordType, body: Uint8Array) => [
  ...Wire.recordHeader(Wire.RecordType[kind], body.length),
  ...body
]

describe("Interceptor", () => {
  it("sees the messages of a node in datagrams, frames, requests and responses", () => {
    const seen = new Set<string>()
    const rewrite = Interceptor.messages((message, { kind }) => (seen.add(kind), { ...message }))
    const intercepted = Layer.effect(Transport, Transport.useSync((inner) => Interceptor.transport(inner, rewrite)))
    const parts = Layer.provideMerge(Swim.layer(), intercepted)
    Simulation.runSync({ nodes: 2, parts }, (sim) =>
      Effect.gen(function*() {
        yield* sim.inject(Fault.blockUdp(["n0"], { at: "2 seconds" }))
        yield* sim.advance("30 seconds")
        assert.isTrue(yield* sim.isAgreed)
      }))
    assert.sameMembers([...seen], ["Datagram", "Frame", "Request", "Response"])
  })

  it("replaces messages with larger ones, and keeps frame headers and RPC data", () => {
    const rumor = (size: number): Wire.Message => {
      return {
        _tag: "Rumor",
        id: 1,
        topic: "t",
        origin: "a",
        publishedAt: 1,
        strategy: 0,
        payload: new Uint8Array(size)
      }
    }
    const stream = (size: number) => [
      ...record("Handshake", Uint8Array.of(1)),
      ...record("Request", Wire.encodeMessage(rumor(size))),
      ...record("Frame", assemble(7, [Wire.encodeMessage(rumor(size))], 9)),
      ...record("Data", Wire.encodeMessage(rumor(1)))
    ]
    assert.deepStrictEqual(received(stream(1), Interceptor.messages(() => rumor(300))), stream(300))
  })

  it("treats a connection without a plain handshake as opaque", () => {
    const reverse: Interceptor.Rewrite = ({ bytes, kind }) => kind === "Opaque" ? bytes.toReversed() : bytes
    assert.deepStrictEqual(received([1, 2, 3], reverse), [3, 2, 1])
  })
})
