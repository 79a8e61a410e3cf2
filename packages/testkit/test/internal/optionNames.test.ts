import { Fault, Latency, Operation, SimulatedNetwork, Simulation, TestNodes, VirtualTime } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"

/** The cast stands for a test whose types nobody checks. */
const withTypo = (options: object = {}) => ({ ...options, typo: 1 }) as never
const typo = withTypo()
const group = ["n0"]

const constructors: Record<string, () => unknown> = {
  "VirtualTime.layer": () => Effect.runSync(Effect.scoped(Layer.build(VirtualTime.layer(typo)))),
  "VirtualTime.runSync": () => VirtualTime.runSync(Effect.void, typo),
  "SimulatedNetwork.layer": () => Effect.runSync(Effect.scoped(Layer.build(SimulatedNetwork.layer(typo)))),
  "TestNodes.start": () => Effect.runSync(Effect.scoped(TestNodes.start([Layer.empty], typo))),
  "TestNodes.run": () => Effect.runSync(TestNodes.run(Effect.void, typo)),
  crash: () => Fault.crash("n0", typo),
  kill: () => Fault.kill("n0", typo),
  join: () => Fault.join("n9", typo),
  pause: () => Fault.pause("n0", typo),
  slow: () => Fault.slow("n0", 1, typo),
  clockJump: () => Fault.clockJump("n0", 1, typo),
  clockDrift: () => Fault.clockDrift("n0", 2, typo),
  partition: () => Fault.partition(group, ["n1"], typo),
  "partition from all": () => Fault.partition(group, typo),
  missingLink: () => Fault.missingLink("n0", "n1", typo),
  oneWayPartition: () => Fault.oneWayPartition(group, ["n1"], typo),
  "oneWayPartition to all": () => Fault.oneWayPartition(group, typo),
  link: () => Fault.link(group, { loss: 1 }, typo),
  "properties of a link": () => Fault.link(group, withTypo({ loss: 1 })),
  reordering: () => Fault.link(group, { reordering: withTypo({ probability: 1, delay: 1 }) }),
  "latency with a tag": () => Fault.link(group, { latency: withTypo(Latency.uniform(1, 2)) }),
  blockUdp: () => Fault.blockUdp(group, typo),
  blockTcp: () => Fault.blockTcp(group, typo),
  rejectTcp: () => Fault.rejectTcp(group, typo),
  resetConnections: () => Fault.resetConnections(group, typo),
  nat: () => Fault.nat("n0", typo),
  lookups: () => Fault.lookups({ failures: 1 }, typo),
  "properties of lookups": () => Fault.lookups(withTypo({ failures: 1 })),
  disk: () => Fault.disk("n0", typo),
  storeOutage: () => Fault.storeOutage(typo),
  arbitraryUnsafe: () => Fault.arbitraryUnsafe(group, typo),
  rollingDeploy: () => Operation.rollingDeploy(typo),
  "cutOff of rollingDeploy": () => Operation.rollingDeploy({ cutOff: withTypo({ for: 1 }) }),
  blueGreen: () => Operation.blueGreen(typo),
  "cutOff of blueGreen": () => Operation.blueGreen({ cutOff: withTypo({ for: 1 }) }),
  scale: () => Operation.scale(2, typo),
  fullRestart: () => Operation.fullRestart(typo),
  logNormal: () => Latency.logNormal(withTypo({ median: 1, p99: 2 })),
  exponential: () => Latency.exponential(withTypo({ mean: 1 }))
}

it.each(Object.entries(constructors))("a constructor refuses an unknown option: %s", (_, make) => {
  assert.throws(make, RangeError, /option typo: .*Known: /)
})

it("a constructor refuses an option of another fault, and a duration in place of its options", () => {
  assert.throws(() => Fault.clockJump("n0", 1, { for: 1 } as never), /Fault.clockJump, option for: .*Known: at$/)
  assert.throws(() => Fault.pause("n0", 2000 as never), "Fault.pause: expected an object with options, received 2000")
})

const methods: Record<string, Simulation.Program<unknown, unknown>> = {
  start: (sim) => Effect.andThen(sim.crash("n0"), sim.start("n0", typo)),
  until: (sim) => sim.until(Effect.succeed(true), withTypo({ atMost: 1 })),
  perform: (sim) => sim.perform(withTypo(Operation.scale(1))),
  "reordering of a link": (sim) =>
    sim.network.setLink("all", "all", { reordering: withTypo({ probability: 1, delay: 1 }) }),
  "latency of a link": (sim) => sim.network.setDefaultLink({ latency: typo }),
  setLookups: (sim) => sim.network.setLookups("all", typo),
  "faults of a disk": (sim) => Effect.flatMap(sim.disk("n0"), (disk) => disk.setFaults(typo))
}

it.each(Object.entries(methods))("a method of a simulation refuses an unknown option: %s", (_, program) => {
  assert.throws(() => Simulation.runSync({ nodes: 1 }, program), /typo/)
})

it("a search refuses an unknown bound", () => {
  assert.match(Simulation.format(Simulation.explore({ nodes: 1, seeds: 1, faults: typo })), /option typo: .*maxFaults/)
})

it.each<Fault.Fault>([
  withTypo(Fault.pause("n0", { for: 1 })),
  { _tag: "Link", at: 0, group, link: withTypo({ loss: 1 }) }
])("a fault that is written as data is refused, and so is its replay: $_tag", (fault) => {
  assert.throws(() => Simulation.runSync({ nodes: 1, faults: [fault] }, () => Effect.void), /typo/)
  const token = Simulation.formatReplay({ seed: 0, faults: [fault] })
  assert.include(Effect.runSync(Effect.flip(Simulation.parseReplay(token))).message, "typo")
})
