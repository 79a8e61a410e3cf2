import * as Schema from "effect/Schema"

export const exitCodes = { Problem: 1, Usage: 2, NoAnswer: 3 } as const

/**
 * The error with which a command fails. `reason` selects the exit code. `error` is absent if the output of the command
 * already explains the failure.
 */
export class Failure extends Schema.TaggedError<Failure>()("Failure", {
  reason: Schema.Literals(["Problem", "Usage", "NoAnswer"]),
  error: Schema.optionalKey(Schema.String),
  remedy: Schema.optionalKey(Schema.String)
}) {
  override get message(): string {
    return [this.error, this.remedy].join(" ").trim()
  }
}

export const problem = (error: string, remedy?: string): Failure =>
  new Failure(remedy === undefined ? { reason: "Problem", error } : { reason: "Problem", error, remedy })
