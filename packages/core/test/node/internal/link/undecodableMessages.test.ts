import { Address, Protocol, Transport } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { fieldId } from "effect/encoding/SchemaBinary"
import { constVoid } from "effect/Function"
import { builtIn, type BuiltInContext } from "../../../../src/node/builtInProtocol.ts"
import { assemble, clusterHash, senderHash } from "../../../../src/node/internal/frame.ts"
import { diagnose, document, summarize } from "../../../observability/observing.ts"
import { protocols } from "../../../support/deploys.ts"
import { attach } from "../../pushSum.ts"

const noteOf = (maxLength: number) =>
  Schema.TaggedStruct("test/Note", { text: Schema.String.check(Schema.isMaxLength(maxLength)).pipe(fieldId(1)) })

// the newer release has raised a bound, which is a mistake, and has added a message, which is allowed
const Older = Schema.Union([noteOf(4)])
const Newer = Schema.Union([noteOf(100), Schema.TaggedStruct("test/Added", {})])
type Message = typeof Newer.Type

const readable: Message = { _tag: "test/Note", text: "hi" }
const undecodable: Message = { _tag: "test/Note", text: "too long" }
const added: Message = { _tag: "test/Added" }

/** The ways in which the newer node gets a message to the older one. */
const ways = ["datagram", "request", "response", "bulk message"] as const

interface Traffic {
  readonly way: typeof ways[number]
  readonly message: Message
  /** The seconds after the start at which the message is sent. */
  readonly at: ReadonlyArray<number>
}

const eachSecond = (count: number) => Array.from({ length: count }, (_, index) => 3 + index)

/** The transport of each node, by its address. */
type Transports = Map<string, Transport.Transport["Service"]>

/** Runs the older release on `n0`, and the newer one on `n1`. */
const run = <E>(
  { at, message, way }: Traffic,
  test: (sim: Simulation.Simulation, transports: Transports) => Effect.Effect<void, E>
) => {
  const act = (context: BuiltInContext<Message>, isNewer: boolean) => {
    const { address } = Protocol.randomPeer(context)!
    if (!isNewer && way === "response") context.request(address, readable, constVoid)
    if (isNewer && way === "request") context.request(address, message, constVoid)
    if (isNewer && way === "datagram") context.send(address, message)
    if (isNewer && way === "bulk message") context.sendBulk(address, message, { open: true })
  }
  const protocol = (isNewer: boolean): Protocol.Protocol<Message> => builtIn<Message, Protocol.Machine<Message>>({
    name: "notes",
    messages: isNewer ? Newer : Older as unknown as typeof Newer,
    make: (context) => ({
      start: () => {
        for (const second of at) context.setTimer(1000 * second, () => act(context, isNewer))
      },
      receive: constVoid,
      respond: () => isNewer ? message : readable
    })
  })
  const layer = (_: unknown, index: number) => Layer.effectDiscard(attach(protocol(index === 1)))
  const transports: Transports = new Map()
  const keepTransport = Transport.Transport.useSync((transport) => transports.set(transport.address, transport))
  const membership = Layer.provide(protocols.Swim, Layer.effectDiscard(keepTransport))
  Simulation.runSync({ nodes: 2, seed: 1, parts: membership, layer }, (sim) => test(sim, transports))
}

const problemsAfter = (sim: Simulation.Simulation, seconds: number) =>
  Effect.andThen(sim.advance(1000 * seconds), Effect.map(sim.peek("n0", document), ({ problems }) => problems))

const assertProblems = (seconds: number, expected: ReadonlyArray<string>) => (sim: Simulation.Simulation) =>
  Effect.map(
    problemsAfter(sim, seconds),
    (problems) => assert.deepStrictEqual(summarize({ problems }), expected)
  )

const reported = ["UndecodableMessages n1"]

describe("the problem UndecodableMessages", () => {
  it.for(ways)("names a member that keeps sending an undecodable %s", (way) => {
    run(
      { way, message: undecodable, at: eachSecond(20) },
      (sim) =>
        Effect.map(problemsAfter(sim, 20), (problems) =>
          assert.deepStrictEqual(problems, [{
            kind: "UndecodableMessages",
            severity: "Warning",
            nodes: ["n1"],
            message: "The member n1 keeps sending messages of the protocol \"notes\" that n0 cannot decode.",
            remedy: "Run the same release of effect-gossip and of your application on both nodes."
          }]))
    )
  })

  it("names a member that sends such a message only every 30 s", () => {
    run({ way: "datagram", message: undecodable, at: [3, 33, 63] }, assertProblems(65, reported))
  })

  it("is among the problems that doctor and the dashboard show", () => {
    run({ way: "datagram", message: undecodable, at: eachSecond(20) }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("20 seconds")
        assert.deepStrictEqual(yield* diagnose(sim), reported)
      }))
  })

  it("ends by itself", () => {
    run(
      { way: "datagram", message: undecodable, at: eachSecond(20) },
      (sim) => Effect.andThen(assertProblems(22, reported)(sim), assertProblems(16, [])(sim))
    )
  })

  it("leaves both nodes ready", () => {
    run({ way: "datagram", message: undecodable, at: eachSecond(20) }, (sim) =>
      Effect.gen(function*() {
        yield* assertProblems(20, reported)(sim)
        for (const { name } of sim.nodes) assert.deepStrictEqual((yield* sim.peek(name, document)).notReady, [])
      }))
  })

  it("does not appear after a short burst", () => {
    run({ way: "datagram", message: undecodable, at: eachSecond(8) }, assertProblems(12, []))
  })

  it("does not appear for messages that are over a minute apart", () => {
    run({ way: "datagram", message: undecodable, at: [3, 64, 125] }, assertProblems(126, []))
  })

  it.for(ways)("does not appear for a %s of an unknown kind", (way) => {
    run({ way, message: added, at: eachSecond(20) }, assertProblems(20, []))
  })

  it("does not appear for an unknown peer, even at the address of a member", () => {
    run({ way: "datagram", message: readable, at: [] }, (sim, transports) =>
      Effect.gen(function*() {
        const { address, cluster } = yield* sim.peek("n0", document)
        const to = Address.fromStringUnsafe(address)
        const transport = transports.get((yield* sim.peek("n1", document)).address)!
        const stranger = senderHash({ id: "stranger", address: Address.fromStringUnsafe("10.9.9.9:7946") })
        const frame = assemble(clusterHash(cluster), [Protocol.encode(Newer, undecodable)], stranger)
        for (let second = 0; second < 20; second++) {
          transport.send(to, frame)
          yield* assertProblems(1, [])(sim)
        }
      }))
  })
})
