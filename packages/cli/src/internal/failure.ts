import * as Schema from "effect/Schema"

export const exitCodes = { Problem: 1, Usage: 2, NoAnswer: 3 } as const

/** Ends a command with an exit code. It has no `error` if the output of the command already explains the code. */
export class Failure extends Schema.TaggedError<Failure>()("Failure", {
  reason: Schema.Literals(["Problem", "Usage", "NoAnswer"]),
  error: Schema.optionalKey(Schema.String),
  remedy: Schema.optionalKey(Schema.String)
}) {
  override get message(): string {
    return [this.error, this.remedy].join(" ").trim()
  }
}
