import * as Swim from "@effect-gossip/core/Swim"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as DetectorInvariants from "../../core/test/support/detectorInvariants.ts"
import * as Fault from "../src/Fault.ts"
import * as MembershipInvariants from "../src/internal/invariants/membershipInvariants.ts"
import * as Invariant from "../src/Invariant.ts"
import * as Simulation from "../src/Simulation.ts"

/** Returns the message of a violated invariant, or `undefined`. */
const violated = (
  options: Partial<Simulation.RunOptions> & { readonly invariants: ReadonlyArray<Invariant.Invariant> },
  program: Simulation.Program<unknown, Simulation.SimulationError> = (sim) => sim.advance("10 seconds")
): string | undefined => {
  const exit = Simulation.runSyncExit({ nodes: 3, ...options }, program)
  if (Exit.isSuccess(exit)) return undefined
  return Effect.runSync(Effect.flip(Effect.failCause(exit.cause))).message
}

// Swim with intervals that are too long to detect a crash during the test
const asleep = Swim.layer({ probeInterval: "1 hour", syncInterval: "24 hours", reconnectInterval: "24 hours" })

describe("invariants", () => {
  it("an invariant that needs one service does not hide the other services of the application from the compiler", () => {
    class Answer extends Context.Service<Answer, number>()("test/Answer") {}
    class Question extends Context.Service<Question, string>()("test/Question") {}
    const layer = Layer.merge(Layer.succeed(Answer, 42), Layer.succeed(Question, "why"))
    const hasQuestion = Invariant.always<Question>(
      "n0 has a question",
      (sim) => sim.peek("n0", Effect.asVoid(Question))
    )

    const answer = Simulation.runSync(
      { nodes: 1, layer, invariants: [hasQuestion] },
      (sim) => sim.on("n0", Answer.useSync((answer) => answer))
    )

    assert.strictEqual(answer, 42)
  })

  it("an invariant ends the run at the first violation, and reports its time and reason", () => {
    const invariants = [
      Invariant.always("time stands still", (sim) => sim.now() < 2000 ? Effect.void : Effect.fail("it has passed"))
    ]
    assert.strictEqual(violated({ invariants }), "invariant \"time stands still\" is violated after 2 s: it has passed")
  })

  it("an invariant is violated when an assertion in its check fails", () => {
    const invariants = [Invariant.always("one is two", () => Effect.sync(() => assert.strictEqual(1, 2)))]
    assert.include(violated({ invariants }), "expected 1 to equal 2")
  })

  it("an invariant is not checked until the cluster has been free of faults for the duration `within`", () => {
    const seen: Array<number> = []
    const calm = Invariant.eventually(
      "calm",
      { within: "4 seconds" },
      (sim) => Effect.sync(() => void seen.push(sim.now()))
    )
    assert.isUndefined(violated({
      invariants: [calm],
      faults: [Fault.pause("n1", { at: "3 seconds", for: "2 seconds" })],
      checkEvery: "1 second"
    }, (sim) => sim.advance("1 second")))
    // the fault ends at 5 s, so the first check comes 4 s later, at 9 s
    assert.strictEqual(seen[0], 9000)
  })

  it("an invariant is checked again after the program has ended", () => {
    let checks = 0
    const counted = Invariant.eventually("counted", { within: "30 seconds" }, () => Effect.sync(() => void checks++))
    assert.isUndefined(violated({ invariants: [counted] }, () => Effect.void))
    assert.isAbove(checks, 0)
  })
})

describe("completeness", () => {
  const invariants = [MembershipInvariants.completeness({ within: "20 seconds" })]
  const faults = [Fault.crash("n2", { at: "5 seconds" })]

  it("completeness holds if all nodes detect a crash in time", () => {
    assert.isUndefined(violated({ invariants, faults }))
  })

  it("completeness is violated if a crash is not detected in time", () => {
    assert.match(
      violated({ invariants, faults, parts: asleep })!,
      /^invariant "completeness" is violated after 25(\.\d+)? s: n0 still sees n2 as alive$/
    )
  })
})

describe("accuracy", () => {
  const faults = [Fault.partition(["n2"], { at: "5 seconds", for: "90 seconds" })]

  it("accuracy holds if the two sides of a partition see each other again in time", () => {
    assert.isUndefined(violated({ faults, invariants: [MembershipInvariants.accuracy({ within: "70 seconds" })] }))
  })

  it("accuracy is violated if the two sides of a partition do not see each other again in time", () => {
    const parts = Swim.layer({ reconnectInterval: "24 hours" })
    assert.match(
      violated({ faults, parts, invariants: [MembershipInvariants.accuracy({ within: "70 seconds" })] })!,
      /^invariant "accuracy" is violated after 165(\.\d+)? s: n. sees n. as dead$/
    )
  })
})

describe("bystanders", () => {
  const invariants = [DetectorInvariants.bystanders({ within: "20 seconds" })]

  it("the invariant `bystanders` holds while faults affect only other nodes", () => {
    // n3 can reach only n1, so it may falsely report n0 and n2 as suspect
    const faults = [Fault.partition(["n3"], ["n0", "n2"], { at: "5 seconds" })]
    assert.isUndefined(violated({ nodes: 4, faults, invariants }, (sim) => sim.advance("1 minute")))
  })

  /** Stops some nodes, injects a fault, and then cuts off n1 without a fault. Returns the violation. */
  const violationAfterCut = (stopped: ReadonlyArray<string>, fault: Fault.Fault) =>
    violated({ nodes: 5, invariants }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        yield* Effect.forEach(stopped, sim.stop)
        yield* sim.inject(fault)
        yield* sim.network.partition(sim.nodes[1]!.address)
        yield* sim.advance("1 minute")
      })) ?? ""

  it("a fault on all links of a majority does not affect the other nodes", () => {
    const fault = Fault.link(["n2", "n3", "n4"], { loss: 0.1 }, { for: "1 minute" })
    assert.match(violationAfterCut([], fault), /n[01] declares n[01] dead/)
  })

  it("a fault affects a node that restarts in the smaller group", () => {
    const restart = (sim: Simulation.Simulation) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        yield* sim.stop("n4")
        yield* sim.inject(Fault.partition(["n0", "n1", "n2"], { for: "1 minute" }))
        yield* sim.start("n4")
        yield* sim.advance("1 minute")
      })
    const invariants = [DetectorInvariants.bystanders({ within: "1 second" })]
    assert.isUndefined(violated({ nodes: 5, gossip: { seeds: ["n3"] }, invariants }, restart))
  })

  it("nodes that have left do not count for the size of a group", () => {
    const fault = Fault.link(["n2", "n3", "n4"], { loss: 0.1 }, { to: ["n0", "n1"], for: "1 minute" })
    assert.match(violationAfterCut(["n3", "n4"], fault), /n[01] declares n[01] dead/)
  })

  it("the invariant `bystanders` is violated if a node without faults is declared dead", () => {
    const cut = (sim: Simulation.Simulation) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        // direct changes to the network do not count as faults
        yield* sim.network.partition(sim.nodes[2]!.address)
        yield* sim.advance("1 minute")
      })
    assert.match(
      violated({ invariants }, cut)!,
      /^invariant "bystanders" is violated after \S+ s: n. declares n. dead, although no fault affects either node$/
    )
  })
})

describe("convergence", () => {
  it("convergence is violated if nodes see different members", () => {
    const parts = Swim.layer({ probeInterval: "1 hour", syncInterval: "24 hours" })
    assert.match(
      violated({
        parts,
        gossip: (_, index) => index === 2 ? { seeds: ["n2"] } : {},
        invariants: [MembershipInvariants.convergence({ within: "10 seconds" })]
      })!,
      /^invariant "convergence" is violated after 10(\.\d+)? s: n0 sees n2 as not there, which is alive in incarnation \d+$/
    )
  })
})

describe("resource invariants", () => {
  it("resource invariants hold in a run without errors", () => {
    assert.isUndefined(violated({
      invariants: [
        MembershipInvariants.datagramSize(),
        MembershipInvariants.capacities(),
        MembershipInvariants.incarnations,
        Invariant.noLeaks
      ],
      faults: [Fault.crash("n1", { at: "2 seconds", for: "5 seconds" })]
    }))
  })

  it("resource invariants are violated if a datagram or a mailbox exceeds its limit", () => {
    assert.match(
      violated({ invariants: [MembershipInvariants.datagramSize({ limit: 20 })] })!,
      /sent \d+ bytes, more than 20/
    )
    assert.match(
      violated({ invariants: [MembershipInvariants.capacities({ mailbox: 0 })] })!,
      /gossip_mailbox_peak of n. is \d+, more than 0/
    )
  })

  it("resource invariants detect a fiber that continues after its node has ended", () => {
    assert.match(
      violated(
        { invariants: [Invariant.noLeaks] },
        (sim) => sim.on("n1", Effect.asVoid(Effect.forkDetach(Effect.never)))
      )!,
      /^invariant "nodes release their resources" is violated after \S+ s: 1 fibers are still running after all nodes have ended$/
    )
  })
})
