/** Errors of a simulation. `Simulation` exports them. */
import { describeError, printableError } from "@effect-gossip/core/AddOn"
import * as Formatter from "effect/Formatter"
import * as Schema from "effect/Schema"
import { seconds } from "../timeline/text.ts"

/** Returns an error of the application as text, without the passwords in its URLs. */
const causeText = (cause: unknown): string => {
  const isText = cause instanceof Error || typeof cause === "string"
  return describeError(isText ? String(cause) : Formatter.format(cause))
}

/**
 * The simulation has no node with this name.
 *
 * @category errors
 * @since 0.1.0
 */
export class UnknownNode
  extends printableError(Schema.TaggedError<UnknownNode>()("UnknownNode", { name: Schema.String }))
{
  override get message() {
    return `no node of the simulation is named ${this.name}`
  }
}

/**
 * The node has no running process. The node was never started, has left, or has crashed.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotRunning
  extends printableError(Schema.TaggedError<NotRunning>()("NotRunning", { name: Schema.String }))
{
  override get message() {
    return `node ${this.name} is not running`
  }
}

/**
 * The node is already running.
 *
 * @category errors
 * @since 0.1.0
 */
export class AlreadyRunning
  extends printableError(Schema.TaggedError<AlreadyRunning>()("AlreadyRunning", { name: Schema.String }))
{
  override get message() {
    return `node ${this.name} is already running`
  }
}

/**
 * The layers of the node could not be built.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotStarted extends printableError(
  Schema.TaggedError<NotStarted>()("NotStarted", {
    name: Schema.String,
    cause: Schema.Defect()
  })
) {
  override get message() {
    return `node ${this.name} could not start: ${causeText(this.cause)}`
  }
}

/**
 * An operation has stopped, because a node did not become ready in time.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotReady extends printableError(
  Schema.TaggedError<NotReady>()("NotReady", {
    name: Schema.String,
    problems: Schema.Array(Schema.String)
  })
) {
  override get message() {
    return `an operation has stopped, because node ${this.name} does not become ready: ${this.problems.join("; ")}`
  }
}

/**
 * The condition of `Simulation.until` did not hold in time.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotReached
  extends printableError(Schema.TaggedError<NotReached>()("NotReached", { atMost: Schema.String }))
{
  override get message() {
    return `the condition did not hold within ${this.atMost}`
  }
}

/**
 * An option has an invalid value.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidOption extends printableError(
  Schema.TaggedError<InvalidOption>()("InvalidOption", {
    option: Schema.String,
    problem: Schema.String
  })
) {
  override get message() {
    return `option ${this.option}: ${this.problem}`
  }
}

/**
 * A fault has an invalid value, or cannot have an effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidFault
  extends printableError(Schema.TaggedError<InvalidFault>()("InvalidFault", { problem: Schema.String }))
{
  override get message() {
    return `invalid fault: ${this.problem}`
  }
}

/**
 * The given string is not a valid replay token.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidReplay
  extends printableError(Schema.TaggedError<InvalidReplay>()("InvalidReplay", { problem: Schema.String }))
{
  override get message() {
    return `expected the text that a failed run prints after "replay:", such as {"seed":1,"faults":[]}: ${this.problem}`
  }
}

/**
 * An invariant was violated. `at` is the time since the start of the simulation, in milliseconds.
 *
 * @category errors
 * @since 0.1.0
 */
export class Violated extends printableError(
  Schema.TaggedError<Violated>()("Violated", {
    invariant: Schema.String,
    problem: Schema.String,
    at: Schema.Finite,
    /** The `Error` with which the check has failed, such as a failed assertion. */
    cause: Schema.optionalKey(Schema.Defect())
  })
) {
  override get message() {
    return `invariant "${this.invariant}" is violated after ${Number((this.at / 1000).toFixed(3))} s: ${this.problem}`
  }
}

/**
 * The check of an invariant could not see the nodes, so a violation would have gone unnoticed. `at` is the time since
 * the start of the simulation, in milliseconds.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotChecked extends printableError(
  Schema.TaggedError<NotChecked>()("NotChecked", {
    invariant: Schema.String,
    problem: Schema.String,
    at: Schema.Finite
  })
) {
  override get message() {
    return `the check of the invariant "${this.invariant}" is at fault, not the application: ${this.problem}`
  }
}

/**
 * Code in a node has had a defect, such as an exception or a failed assertion. In production, the node would log the
 * defect and continue. `cause` is the original error.
 *
 * @category errors
 * @since 0.1.0
 */
export class Defect extends printableError(
  Schema.TaggedError<Defect>()("Defect", {
    /** The name of the node. It is absent if the test itself has started the code, as with `Gossip.listen`. */
    node: Schema.optional(Schema.String),
    /** The code that has failed, such as "a listener of topic News". */
    source: Schema.String,
    /** Virtual milliseconds since the start of the simulation. With `TestNodes`, the time of the `TestClock`. */
    at: Schema.Finite,
    cause: Schema.Defect()
  })
) {
  override get message() {
    const place = this.node === undefined ? "in the test" : `on node ${this.node}`
    return `${this.source} has a defect ${place} at ${seconds(this.at)}: ${causeText(this.cause)}\n` +
      "If the test causes this defect on purpose, set the option `allowDefects`"
  }
}

/**
 * The reason for a {@link SimulationError}.
 *
 * @category errors
 * @since 0.1.0
 */
export const SimulationErrorReason = Schema.Union([
  UnknownNode,
  NotRunning,
  AlreadyRunning,
  NotStarted,
  NotReady,
  NotReached,
  InvalidOption,
  InvalidFault,
  InvalidReplay,
  Violated,
  NotChecked,
  Defect
])

/**
 * @category errors
 * @since 0.1.0
 */
export type SimulationErrorReason = typeof SimulationErrorReason.Type

/**
 * An error raised by a simulation. Its message comes from its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class SimulationError extends printableError(
  Schema.TaggedError<SimulationError>()("SimulationError", {
    reason: SimulationErrorReason
  })
) {
  override get message() {
    return this.reason.message
  }

  /** The original error behind `Defect`, `NotStarted` or `Violated`, so that a test runner prints its stack trace. */
  override get cause(): unknown {
    return this.reason.cause
  }
}
