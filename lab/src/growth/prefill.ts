/** Starts nodes with a filled member table, because simulating thousands of joins takes too long. */
import * as Address from "@effect-gossip/core/Address"
import { MembershipProtocol } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { wireVersion } from "../../../packages/core/src/internal/encoding/formatVersion.ts"
import type { MemberUpdate } from "../../../packages/core/src/membership/internal/messages.ts"

/** Returns the initial table of a node. The argument is the node's own incarnation. */
type Table = (incarnation: number) => ReadonlyArray<MemberUpdate>

/** Gives the table to the state machine in the same way as a restart after a defect does. */
const withTable = (table: Table) => (makeProtocol: MembershipProtocol["Service"]) =>
  MembershipProtocol.of((options) => {
    const protocol = makeProtocol(options)
    return {
      ...protocol,
      make: (context, saved) => {
        if (saved !== undefined) return protocol.make(context, saved)
        const empty = protocol.make(context, undefined)
        const machine = protocol.make(context, { ...empty.saveState(true), updates: table(empty.self.incarnation + 1) })
        // a restart emits no events, but the other protocols of a new node need them
        context.defer(() => {
          for (const member of machine.saveState(true).peers) options.onEvent({ _tag: "Joined", member })
        })
        return machine
      }
    }
  })

/** Wraps a membership protocol, so that a node starts with a table. */
export const prefilled = <E>(protocol: Layer.Layer<MembershipProtocol, E>, table: Table) =>
  Layer.effect(MembershipProtocol, MembershipProtocol.useSync(withTable(table))).pipe(Layer.provide(protocol))

/** A table of members that left an hour ago. Their names are as long as those of Kubernetes pods. */
export const departed = (count: number): Table => (incarnation) =>
  Array.from({ length: count }, (_, index) => ({
    _tag: "Left",
    id: `api-7d9f8c6b54-${String(index).padStart(5, "0")}`,
    address: Address.makeUnsafe({ host: `172.16.${index >>> 8}.${index & 0xff}`, port: 7946 }),
    incarnation,
    age: 3600
  }))

/**
 * Builds a layer at one node, and then in waves of twice as many. If all nodes opened a new map at the same instant,
 * the first sync of each would ask all others.
 */
const inWaves = <R, E>(layer: Layer.Layer<R, E, Simulation.Services>) => (_: unknown, index: number) =>
  Layer.provide(layer, Layer.effectDiscard(Effect.sleep(index === 0 ? 0 : 2000 + 300 * Math.floor(Math.log2(index)))))

/** Runs a program in a Swim cluster whose nodes know each other from the start. */
export const runFormed = <A, E, R = never, E2 = never>(
  options: Pick<Simulation.Options<R, E2>, "nodes" | "seed"> & {
    readonly layer?: Layer.Layer<R, E2, Simulation.Services>
  },
  program: Simulation.Program<A, E, R>
): A => {
  const { layer, ...rest } = options
  let nodes: ReadonlyArray<Simulation.SimulatedNode> = []
  let updates: ReadonlyArray<MemberUpdate> | undefined
  const protocolVersion = wireVersion.written
  // all nodes start at the same instant, so they have the same incarnation
  const protocol = prefilled(
    Swim.layer(),
    (incarnation) =>
      updates ??= nodes.map(({ address, id }) => ({ _tag: "Alive", id, address, incarnation, protocolVersion }))
  )
  return Simulation.runSync(
    {
      ...rest,
      ...(layer && { layer: inWaves(layer) }),
      parts: protocol,
      gossip: { seeds: [] },
      link: { latency: 1 },
      start: false
    },
    Effect.fnUntraced(function*(sim) {
      nodes = sim.nodes
      yield* Effect.forEach(nodes, ({ name }) => sim.start(name), { concurrency: "unbounded", discard: true })
      yield* sim.advance("3 seconds")
      if (!(yield* sim.isAgreed)) return yield* Effect.die(new Error("the prefilled member tables differ"))
      return yield* program(sim)
    })
  )
}
