import { assert, describe, it } from "@effect/vitest"
import { checkDelay, type Observer, Suspicion } from "../../../../src/membership/internal/detection/suspicion.ts"
import { SuspicionTimeout } from "../../../../src/membership/internal/detection/suspicionTimeout.ts"

const healthy: Observer = {
  now: 0,
  localHealth: 0,
  spreadTime: 500,
  heardAt: Infinity,
  probeInterval: 1000,
  isCheckCostly: true,
  isClusterLarge: false
}

type Event =
  | "answer"
  | "no answer"
  | "answer to the ping"
  | "report"
  | "process ended"
  | "message"
  | "message of another peer"
  | "bytes"
  | "end of a pause of 1 s"
  | "two confirmations"

interface Case {
  readonly observer?: Partial<Observer>
  /** Whether the suspicion begins without confirmations, and so with a timeout of 24 s instead of 4 s. */
  readonly isUnconfirmed?: boolean
  /** The events, by the second in which they happen. Timers of the same moment run first. */
  readonly events: ReadonlyArray<readonly [second: number, Event]>
  /** What the suspicion does, and in which second. */
  readonly expected: string
}

/** Runs a suspicion. Its planned check is due after 2 s, or after 1 s in a large cluster. */
const run = ({ events, isUnconfirmed, observer: overrides }: Omit<Case, "expected">, millis = 60_000) => {
  const start = 100_000
  const observer = { ...healthy, ...overrides, now: start }
  const actions: Array<string> = []
  let timerAt = Infinity
  let messageAt = -Infinity
  let bytesAt = -Infinity
  let isDead = false
  let answerPing: (() => void) | undefined
  const record = (action: string) => actions.push(`${action} ${(observer.now - start) / 1000}`)

  const settings = { probeInterval: 1000, suspicionMultiplier: 4, suspicionMaxMultiplier: 6 }
  const suspicion = new Suspicion(observer, {
    lastContact: () => messageAt,
    hasTransferredSince: (time) => bytesAt > time,
    check: () => record("check"),
    ping: (onAnswer) => {
      record("ping")
      answerPing = onAnswer
    },
    setTimer: (at) => {
      timerAt = at
    },
    declareDead: () => {
      record("dead")
      isDead = true
    }
  }, new SuspicionTimeout(observer, settings, 10, "first"))

  const handlers: Record<Event, () => unknown> = {
    answer: () => suspicion.onAnswer(),
    "no answer": () => suspicion.onNoAnswer(),
    "answer to the ping": () => answerPing?.(),
    report: () => suspicion.onReportOfDeath(),
    "process ended": () => suspicion.onProcessEnded(),
    message: () => {
      messageAt = observer.now
    },
    "message of another peer": () => {
      observer.heardAt = observer.now
    },
    bytes: () => {
      bytesAt = observer.now
    },
    "end of a pause of 1 s": () => suspicion.onPause(1000),
    "two confirmations": () => ["a", "b"].map((accuser) => suspicion.confirm(accuser))
  }

  suspicion.start(0)
  if (isUnconfirmed !== true) handlers["two confirmations"]()
  for (let elapsed = 0; elapsed <= millis; elapsed += 100) {
    observer.now = start + elapsed
    if (!isDead && timerAt <= observer.now) {
      timerAt = Infinity
      suspicion.onTimer()
    }
    for (const [second, event] of events) {
      if (!isDead && Math.round(second * 1000) === elapsed) handlers[event]()
    }
  }
  return { suspicion, actions: actions.join(", ") }
}

const test = (cases: Record<string, Case>, observer: Partial<Observer> = {}): void => {
  for (const [title, each] of Object.entries(cases)) {
    it(title, () => {
      const { actions } = run({ ...each, observer: { ...observer, ...each.observer } })
      assert.strictEqual(actions, each.expected)
    })
  }
}

describe("the stages of a suspicion", () => {
  test({
    "a suspect that fails the planned check is dead when the timeout expires": {
      events: [[3, "no answer"]],
      expected: "check 2, dead 4"
    },
    "a suspect that has failed a probe needs no check": {
      events: [[1, "no answer"], [1.5, "no answer"]],
      expected: "dead 4"
    },
    "the timeout alone declares no suspect dead": {
      events: [],
      expected: "check 2, check 4"
    },
    "a suspect that has answered is dead only if it fails the last check": {
      events: [[2.1, "answer"], [5, "no answer"]],
      expected: "check 2, check 4, dead 5"
    },
    "an answer outweighs an earlier failed check": {
      events: [[3, "no answer"], [3.5, "answer"]],
      expected: "check 2, check 4"
    },
    "a suspect that answers the last check gets the minimum timeout again": {
      events: [[5, "answer"], [6, "no answer"]],
      expected: "check 2, check 4, dead 9"
    },
    "a silent suspect is dead as soon as another node reports its death": {
      events: [[1, "no answer"], [1.5, "report"]],
      expected: "dead 1.5"
    },
    "a report of the death causes a check, whose failure decides": {
      events: [[0.5, "report"], [1.5, "no answer"]],
      expected: "check 0.5, dead 1.5"
    },
    "no number of reports replaces the check": {
      events: [[0.5, "report"], [0.6, "report"], [0.7, "answer"], [1, "no answer"]],
      expected: "check 0.5, check 0.6, dead 4.7"
    },
    "a silent suspect is dead as soon as its process has ended": {
      events: [[0.5, "no answer"], [0.5, "process ended"]],
      expected: "dead 0.5"
    }
  })
})

describe("the timeout of a suspicion", () => {
  test({
    "is long without confirmations": {
      isUnconfirmed: true,
      events: [[3, "no answer"]],
      expected: "check 2, dead 24"
    },
    "ends early after confirmations": {
      isUnconfirmed: true,
      events: [[3, "no answer"], [3.5, "two confirmations"]],
      expected: "check 2, dead 4"
    },
    "is extended by a pause of this process": {
      events: [[1, "no answer"], [3.5, "end of a pause of 1 s"]],
      expected: "dead 5"
    },
    "causes no check at its old deadline after a pause": {
      events: [[3.5, "end of a pause of 1 s"]],
      expected: "check 2, check 5"
    },
    "is not postponed if a node with bad local health hears from a peer in time": {
      observer: { localHealth: 7, heardAt: 0 },
      events: [[0.5, "no answer"], [3, "message of another peer"]],
      expected: "dead 4"
    },
    "is long at a node that may be cut off": {
      observer: { localHealth: 1, heardAt: 0 },
      events: [[0.5, "no answer"]],
      expected: "dead 24"
    }
  })

  it("tells the caller to pass on only those confirmations that it still needs", () => {
    const { suspicion } = run({ isUnconfirmed: true, events: [] })
    assert.deepStrictEqual(["a", "a", "b", "c"].map((accuser) => suspicion.confirm(accuser)), [
      true,
      false,
      true,
      false
    ])
  })
})

describe("a suspect counts as unresponsive, so that gossip about its death is accepted", () => {
  it.each<[title: string, Case["events"], boolean]>([
    ["after a failed check", [[3, "no answer"]], true],
    ["not before a check has failed", [], false],
    ["not while its messages arrive", [[3, "no answer"], [3.5, "message"]], false]
  ])("%s", (_, events, expected) => {
    const { suspicion } = run({ events }, 3500)
    assert.strictEqual(suspicion.isUnresponsive, expected)
  })
})

describe("a suspect that answers no check", () => {
  /** In each of these seconds, the suspect fails a probe, and gives another sign of life. */
  const busy = (event: Event, seconds: number): Case["events"] =>
    Array.from({ length: seconds }, (_, index) => [[index + 1, event], [index + 1, "no answer"]] as const).flat()

  test({
    "gets more time and another check if its messages arrive": {
      events: [[1, "no answer"], [2.1, "message"], [9, "no answer"]],
      expected: "check 8, dead 9"
    },
    "gets more time if a message arrives during the last check": {
      events: [[4.5, "message"], [5, "no answer"], [10, "no answer"]],
      expected: "check 2, check 4, check 9, dead 10"
    },
    "gets no more time for a message that it may have sent just before a crash": {
      events: [[1, "no answer"], [2, "message"]],
      expected: "dead 4"
    },
    "gets no more time for a message that is older than the minimum timeout": {
      isUnconfirmed: true,
      events: [[1, "no answer"], [6, "message"], [10, "report"]],
      expected: "dead 10"
    },
    "gets no more time for its last messages if its process has ended": {
      events: [[2.5, "message"], [3, "no answer"], [3, "process ended"]],
      expected: "check 2, dead 3"
    },
    "is dead after the maximum timeout, because it may be able to send but not to receive": {
      events: busy("message", 50),
      expected: "dead 24"
    },
    "outlives the maximum timeout during a transfer, and is dead once the transfer has stalled": {
      events: [...busy("bytes", 30), ...busy("no answer", 50)],
      expected: "dead 40"
    },
    "gets no more time for bytes from before the suspicion": {
      events: [[0, "bytes"], [1, "no answer"]],
      expected: "dead 4"
    }
  })
})

describe("in a large cluster", () => {
  test(
    {
      "an unanswered ping and a report of the death are enough": {
        events: [[2, "report"]],
        expected: "ping 1, dead 2"
      },
      "a report causes a full check if the answer to the ping may still arrive": {
        events: [[1.9, "report"], [2.9, "no answer"]],
        expected: "ping 1, check 1.9, dead 2.9"
      },
      "an early report still counts when the timeout expires after an unanswered ping": {
        events: [[0.5, "report"]],
        expected: "check 0.5, ping 1, dead 4"
      },
      "without a report, the node waits a little longer, and then runs a full check": {
        events: [[6, "no answer"]],
        expected: "ping 1, check 5, dead 6"
      },
      "a node does not wait for a report once the suspect has failed a probe": {
        events: [[3, "no answer"]],
        expected: "ping 1, dead 4"
      },
      "a suspect that answers the ping gets a full check, which tells it of the suspicion": {
        events: [[1.1, "answer to the ping"], [3, "report"]],
        expected: "ping 1, check 1.6, check 3, check 4"
      },
      "an answer to a probe outweighs the unanswered ping": {
        events: [[2.5, "answer"], [3, "report"]],
        expected: "ping 1, check 3, check 5"
      },
      "a message of the suspect outweighs the unanswered ping": {
        events: [[2.5, "message"], [3, "report"]],
        expected: "ping 1, check 3, check 5"
      },
      "an answer from before the ping causes no full check": {
        events: [[0.5, "answer"], [2, "report"]],
        expected: "ping 1, dead 2"
      },
      "a pause of this process extends the time for the answer to the ping": {
        events: [[2, "end of a pause of 1 s"], [2.5, "report"], [3, "report"]],
        expected: "ping 1, check 2.5, dead 3"
      },
      "a pause before the ping does not replace the ping by a full check": {
        events: [[0.5, "end of a pause of 1 s"], [2, "report"]],
        expected: "ping 1, dead 2"
      },
      "a node with bad local health runs a full check instead of the ping": {
        observer: { localHealth: 1 },
        events: [[3, "report"]],
        expected: "check 1, check 3, check 4"
      },
      "a check that sends no messages is not replaced by a ping": {
        observer: { isCheckCostly: false },
        events: [[1, "no answer"]],
        expected: "check 1, dead 4"
      }
    },
    { isClusterLarge: true }
  )
})

describe("with a minimum timeout of 8 s, the planned check", () => {
  it.each<[title: string, Partial<Observer>, range: Array<number>]>([
    ["comes as late as it can, so that a suspect that refutes is not checked", {}, [6000, 7000]],
    ["comes earlier if bad local health makes it last longer", { localHealth: 2 }, [4000, 5000]],
    ["leaves a quarter of the timeout for a refutation, however bad the health is", { localHealth: 7 }, [2000, 4000]],
    ["comes early if it sends no messages", { isCheckCostly: false }, [2000, 4000]],
    ["comes early in a large cluster", { isClusterLarge: true }, [2000, 4000]]
  ])("%s", (_, observer, range) => {
    assert.deepStrictEqual([0, 1].map((draw) => checkDelay({ ...healthy, ...observer }, 8000, draw)), range)
  })
})
