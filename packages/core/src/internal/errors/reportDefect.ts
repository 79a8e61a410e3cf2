/**
 * Tells the testkit about defects, so that a test fails.
 *
 * A node catches the defect of a listener, a job, a handler or a protocol, logs it, and continues. That is right in
 * production, but in a test it would hide a failed assertion. So each place that catches a defect also calls
 * {@link ReportDefect}. The testkit cannot read the log instead, because the log has a rate limit, an application can
 * replace the logger, and Effect Cluster logs defects during an ordinary outage.
 */
import type * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import { constVoid } from "effect/Function"

/**
 * Reports a failure that the node has caught. The testkit ignores a cause that has only typed errors or interruptions.
 *
 * @param source names the code that has failed, such as "a listener of topic News"
 */
export type ReportDefect = (source: string, cause: Cause.Cause<unknown>) => void

/**
 * Does nothing outside a test. Read it when a service is built, and not when the service is called, because a test can
 * call the service from a fiber that does not belong to the node.
 */
export const ReportDefect = Context.Reference<ReportDefect>(
  "@effect-gossip/core/internal/errors/reportDefect/ReportDefect",
  {
    defaultValue: () => constVoid
  }
)
