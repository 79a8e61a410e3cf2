import { MembershipProtocol } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { Case } from "../../support/conformance.ts"
import { cases } from "./cases.ts"
import type * as MembershipSuite from "./MembershipSuite.ts"

// -----------------------------------------------------------------------------
// broken protocols
// -----------------------------------------------------------------------------

type Make = ReturnType<MembershipProtocol["Service"]>["make"]
type Machine = ReturnType<Make>
type Context = Parameters<Make>[0]
type Event = Parameters<Parameters<MembershipProtocol["Service"]>[0]["onEvent"]>[0]
type Message = Parameters<Machine["receive"]>[1]

/** Returns a copy of an object with some properties replaced. */
const replace = <T extends object>(target: T, parts: Partial<T>): T =>
  new Proxy(target, {
    get: (target, key) => {
      if (key in parts) return Reflect.get(parts, key)
      const value: unknown = Reflect.get(target, key, target)
      return typeof value === "function" ? value.bind(target) : value
    }
  })

/** Makes a faulty Swim protocol by altering its state machine, context or event stream. */
const brokenSwim = (options: {
  readonly machine?: (machine: Machine, context: Context) => Partial<Machine>
  readonly context?: (context: Context) => Partial<Context>
  readonly onEvent?: (event: Event) => ReadonlyArray<Event>
}) =>
  Layer.effect(
    MembershipProtocol,
    Effect.map(MembershipProtocol, (swim): MembershipProtocol["Service"] => (given) => {
      const protocol = swim({
        ...given,
        onEvent: (event) => {
          for (const each of options.onEvent?.(event) ?? [event]) given.onEvent(each)
        }
      })
      return {
        ...protocol,
        make: (context, saved) => {
          const machine = protocol.make(replace(context, options.context?.(context) ?? {}), saved)
          return replace(machine, options.machine?.(machine, context) ?? {})
        }
      }
    })
  ).pipe(Layer.provide(Swim.layer()))

interface Update {
  readonly _tag: Message["_tag"]
  readonly id: string
  readonly metadata?: Uint8Array
}

/** Makes a Swim protocol that ignores some membership updates in every message. */
const deafSwim = (isAccepted: (update: Update, context: Context) => boolean) => {
  const filter = (message: Message, context: Context): Message =>
    "updates" in message && message.updates !== undefined
      ? { ...message, updates: message.updates.filter((update) => isAccepted(update, context)) }
      : message
  return brokenSwim({
    machine: (machine, context) => ({
      receive: (from, message, encoded) => {
        if (!("incarnation" in message && "id" in message) || isAccepted(message, context)) {
          machine.receive(from, message, encoded)
        }
      },
      respond: (from, message) => machine.respond?.(from, filter(message, context))
    }),
    context: (context) => ({
      request: (to, message, onResponse, recipient) =>
        context.request(
          to,
          message,
          (response, problem) => onResponse(response === undefined ? undefined : filter(response, context), problem),
          recipient
        )
    })
  })
}

const silentOn = (tag: string) => brokenSwim({ onEvent: (event) => event._tag === tag ? [] : [event] })

// -----------------------------------------------------------------------------
// running the suite
// -----------------------------------------------------------------------------

/** Returns the test of the suite with this name. */
const named = (options: MembershipSuite.Options, name: string): Case => {
  const found = cases(options).find((test) => test.name === name)
  assert(found !== undefined, `there is no test "${name}"`)
  return found
}

const problemOf = (options: MembershipSuite.Options, name: string): string | undefined => {
  try {
    named(options, name).run()
    return undefined
  } catch (error) {
    assert(error instanceof Error)
    return error.message
  }
}

const faults: ReadonlyArray<{
  readonly what: string
  readonly options: MembershipSuite.Options
  /** The name of the test that detects the bug. `says` matches its failure message. */
  readonly test: string
  readonly says: RegExp
}> = [
  {
    what: "never refutes its death",
    options: { membership: deafSwim((update, context) => update.id !== context.id) },
    test: "a node refutes an update that declares it dead",
    says: /expected n4 to be alive again in an incarnation above \d+ within 30s, but n\d sees n4 as Dead/
  },
  {
    what: "never refutes its death after a pause",
    options: { membership: deafSwim((update, context) => update.id !== context.id) },
    test: "a paused node is declared dead, and returns when it resumes",
    says: /expected all nodes to agree within 30s, but n0 sees n4.* as Dead/
  },
  {
    what: "ignores leaves",
    options: { membership: deafSwim((update) => update._tag !== "Left") },
    test: "all other nodes see a closed node as left, and never as dead",
    says: /expected n4 to have left within 3s, but n0 sees n4 as (Alive|Suspect)/
  },
  {
    what: "ignores new metadata",
    options: { membership: deafSwim((update) => update.metadata === undefined) },
    test: "new metadata reach all nodes, and never revert",
    says: /expected all nodes to know the metadata of n1 within 3s, but n0 sees n1/
  },
  {
    what: "notices crashes too late",
    options: { membership: Swim.layer(), bounds: { crashed: "2 seconds" } },
    test: "all nodes declare a crashed node dead, and declare no other node dead",
    says: /expected n4 to be dead within 2s, but n\d sees n4 as (Alive|Suspect)/
  },
  {
    what: "declares slow nodes dead",
    options: {
      bounds: { healed: "2 seconds" },
      outage: "10 seconds",
      membership: Swim.layer({ probeInterval: "20 millis", probeTimeout: "5 millis", suspicionMultiplier: 1 }),
      links: { "a slow network": { latency: "40 millis" } }
    },
    test: "no node is declared dead without a failure",
    says: /expected all nodes to agree|of a running node/
  },
  {
    what: "never reconnects to dead members",
    options: { membership: Swim.layer({ reconnectInterval: "24 hours" }) },
    test: "two halves of a cluster find each other again after a long partition",
    says: /expected all nodes to agree within 30s, but n\d sees n\d.* as Dead/
  },
  {
    what: "declares members dead from the minority side, contrary to its options",
    options: { membership: Swim.layer(), minorityDeclaresDeath: false },
    test: "only a majority declares unreachable nodes dead",
    says: /saw Died of a running node/
  },
  {
    what: "declares members dead in an even split, contrary to its options",
    options: { membership: Swim.layer(), minorityDeclaresDeath: false },
    test: "two halves of a cluster find each other again after a long partition",
    says: /saw Died of a running node/
  },
  {
    what: "declares no member dead from the minority side, contrary to its options",
    options: { membership: deafSwim((update) => update._tag !== "Dead"), bounds: { crashed: "5 seconds" } },
    test: "both sides of a partition declare each other dead",
    says: /expected both sides to declare each other dead within 5s/
  },
  {
    what: "does not report conflicts",
    options: { membership: silentOn("Conflict") },
    test: "all nodes report a conflict between two nodes with the same name",
    says: /expected all nodes to report a conflict over n1 within 5s, but n0 /
  },
  {
    what: "gives a disputed name to the last claimant",
    options: {
      membership: brokenSwim({
        onEvent: (event) => {
          if (event._tag !== "Conflict") return [event]
          const { addresses: [, address], id } = event
          const member = {
            id,
            address,
            status: "Alive",
            incarnation: 1,
            metadata: new Uint8Array(0),
            protocolVersion: 1
          } as const
          return [event, { _tag: "Joined", member }]
        }
      })
    },
    test: "the first node keeps a disputed name, and both nodes see themselves",
    says: /saw Joined of n1/
  },
  {
    what: "reports no changes of metadata and restarts",
    options: { membership: silentOn("Updated") },
    test: "while nodes come and go, the changes that a node reports lead to the members that it lists",
    says: /n\d sees n\d as Alive .* but its changes say/
  },
  {
    what: "reports deaths too late",
    options: { membership: silentOn("Died") },
    test: "while nodes come and go, events arrive in a valid order",
    says: /n\d saw Joined of n\d/
  },
  {
    what: "sometimes returns an old incarnation",
    options: {
      membership: brokenSwim({
        machine: (machine) => {
          let calls = 0
          return {
            members: () => {
              const isOdd = calls++ % 2 === 1
              return machine.members().map((member) =>
                isOdd && member.status === "Dead" ? { ...member, incarnation: member.incarnation - 1 } : member
              )
            }
          }
        }
      })
    },
    test: "while nodes come and go, no incarnation decreases",
    says: /n\d saw n\d at 10\.0\.0\.\d:7946 in \d+, and then in \d+/
  },
  {
    what: "joins without an answer",
    options: {
      membership: brokenSwim({
        machine: (machine) => ({ join: (seeds, onJoined) => machine.join(seeds, () => onJoined([])) })
      })
    },
    test: "joining through seeds that do not respond fails with NoSeedAnswered, and the node continues",
    says: /expected an error of n4, but the operation succeeded/
  },
  {
    what: "cannot return after a leave",
    options: {
      membership: brokenSwim({
        machine: (machine) => ({
          join: (seeds, onJoined) => machine.hasLeft ? onJoined([]) : machine.join(seeds, onJoined)
        })
      })
    },
    test: "a node that has left can rejoin, with its new metadata",
    says: /expected all nodes to agree within 5s, but/
  },
  {
    what: "exceeds the size of datagrams",
    options: {
      membership: brokenSwim({
        machine: (machine) => ({ piggyback: (room, to) => machine.piggyback?.(room + 2000, to) ?? [] })
      })
    },
    test: "no datagram exceeds the limit of the transport, even with long names and metadata",
    // the node treats oversized updates as a defect, so they never reach the transport
    says: /has a defect on node n+\d+/
  },
  {
    what: "throws and restarts",
    options: {
      membership: brokenSwim({
        machine: (_, context) => {
          if (context.id === "n1" && context.now < 10_000) {
            context.setTimer(10_000, () => {
              throw new Error("planted")
            })
          }
          return {}
        }
      })
    },
    test: "no node is declared dead without a failure",
    says: /has a defect on node n1.*planted/
  }
]

/** A time limit that is shorter than the default, so that the tests are fast. */
const bounds = { healed: "30 seconds" } as const

describe("MembershipSuite", () => {
  for (const { options, says, test, what } of faults) {
    it(`fails for a protocol that ${what}`, () => {
      const problem = problemOf({ ...options, bounds: { ...bounds, ...options.bounds } }, test)
      assert.isDefined(problem, `"${test}" passed`)
      assert.match(problem, says)
      // the message contains the seed, so that a user can reproduce the failure
      assert.match(problem, /\(seed 0, 5 nodes on [\w\s]+\)$/)
    })
  }

  for (
    const test of new Set(faults.filter(({ options }) => options.minorityDeclaresDeath !== false).map((f) => f.test))
  ) {
    it(`passes for Swim: ${test}`, () => {
      assert.isUndefined(problemOf({ membership: brokenSwim({}), bounds }, test))
    })
  }

  it("reports the seed and the cluster size", () => {
    const options = { membership: Swim.layer(), bounds: { joined: 0 }, seed: "a seed", nodes: [6] }
    const problem = problemOf(options, "nodes that join through one seed agree on the members")
    assert.match(problem!, /\(seed "a seed", 6 nodes on a calm network\)$/)
  })

  it("accepts time limits that depend on the cluster size", () => {
    const asked: Array<number> = []
    const options: MembershipSuite.Options = {
      membership: Swim.layer(),
      nodes: [4, 9],
      bounds: (nodes) => (asked.push(nodes), { joined: nodes })
    }
    assert.match(problemOf(options, "nodes that join through one seed agree on the members")!, /within 4ms/)
    assert.deepStrictEqual(asked, [4, 9])
  })

  it("refuses clusters with fewer than 4 nodes", () => {
    for (const nodes of [3, 4.5, 0]) {
      const [only, ...others] = cases({ membership: Swim.layer(), nodes: [nodes] })
      assert.throws(() => only!.run(), RangeError, `received ${nodes}`)
      assert.isEmpty(others)
    }
  })
})
