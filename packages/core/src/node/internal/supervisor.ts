/**
 * Handles the defects of protocols (see `../README.md`). The supervisor logs each defect, and
 * restarts the protocol after the delay from `defectRetryPolicy`. When that policy ends, the protocol ends.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { type Ended, GossipError, PermanentFailure } from "../../internal/errors/gossipError.ts"
import { logFailure } from "../../internal/errors/logFailure.ts"
import * as GossipMetrics from "../../internal/reporting/metrics.ts"
import type { Diagnosis, Status } from "../Status.ts"
import type { Counters } from "./counters.ts"
import type { SupervisedProtocol } from "./supervisedProtocol.ts"

interface Options {
  readonly id: string
  readonly defectRetryPolicy: Schedule.Schedule<unknown, unknown>
  readonly counters: Counters
  readonly status: Status["Service"]
  readonly reportProblem: (text: string, diagnosis: Diagnosis) => void
  /** Runs an action in the fiber of the node. */
  readonly inStep: (action: () => void) => void
  /** Ends the protocol, or the whole node if the protocol is essential. */
  readonly giveUp: (supervised: SupervisedProtocol, error: GossipError<Ended>) => void
}

const remedy = "Read the error in the log of this node"
const report = "Report this error to the author of the protocol"

/** Returns the function that the node runs after each defect. */
export const make = ({ counters, defectRetryPolicy, giveUp, id, inStep, reportProblem, status }: Options) => {
  /** The position of each protocol in the retry policy. The policy starts again with each new series of defects. */
  const delays = new WeakMap<SupervisedProtocol, (cause: unknown) => Effect.Effect<unknown, Cause.Done<unknown>>>()
  // this metric starts at 0, because an alert on its increase would otherwise miss the first restart
  const restarts = counters.cell(GossipMetrics.protocolRestarts, {})

  const restart = (supervised: SupervisedProtocol) => {
    if (supervised.end !== undefined) return
    restarts.count++
    const message = `${id} has restarted the protocol ${supervised.protocol.name} after a defect`
    status.recordUnsafe({ kind: "Restarted", node: id, message })
    supervised.restart()
  }

  return Effect.fnUntraced(function*(supervised: SupervisedProtocol, defect: unknown) {
    const { isEssential = false, name } = supervised.protocol
    const cause = Cause.die(defect)
    counters.drop("Defect")
    if (supervised.end !== undefined) {
      return yield* logFailure(`the protocol ${name} failed with a defect while it was stopping`, cause)
    }
    reportProblem(`the protocol ${name} has had a defect`, { kind: "Defect", about: name, remedy })
    yield* logFailure(
      `the protocol ${name} has a defect, and restarts without the input that caused it. ${report}`,
      cause
    )
    if (supervised.defectsInRow === 1) delays.set(supervised, yield* Schedule.toStepWithSleep(defectRetryPolicy))
    // This step of the policy sleeps for the next delay. It fails if the policy has ended.
    const mayRestart = yield* Effect.isSuccess(delays.get(supervised)!(cause))
    if (mayRestart) return inStep(() => restart(supervised))

    const text = `the protocol ${name} has failed repeatedly, and its defectRetryPolicy has ended`
    reportProblem(text, { kind: "Defect", severity: "Error", about: name, remedy, isActive: () => true })
    inStep(() =>
      giveUp(
        supervised,
        new GossipError({ reason: new PermanentFailure({ restarts: supervised.restarts, cause: defect }) })
      )
    )
    yield* isEssential
      ? Effect.logFatal(`${text}, so the node ends. Restart the process. ${report}`, cause)
      : logFailure(`${text}. Restart the process. ${report}`, cause)
  })
}
