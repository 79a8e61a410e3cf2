/** Gives an add-on the wait for marks, which is no public operation of `Replication`. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { Replication } from "../../Replication.ts"
import type { AwaitMarks } from "./writeMark.ts"

export const findAwaitMarks: Effect.Effect<Option.Option<AwaitMarks>> = Effect.map(
  Effect.serviceOption(Replication),
  Option.map(({ manager }) => manager.awaitMarks)
)
