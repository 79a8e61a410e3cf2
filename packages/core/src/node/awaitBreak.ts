/** Gives the handlers of an add-on the breaks of their node (`internal/time/breaks.ts`). */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { LocalNode } from "./LocalNode.ts"

export const awaitBreak: Effect.Effect<void> = Effect.withFiber(({ context }) =>
  Context.getOrUndefined(context, LocalNode)?.breaks.wait ?? Effect.void
)

export const awaitBreakInPlace: Effect.Effect<void> = Effect.withFiber(({ context }) =>
  Context.getOrUndefined(context, LocalNode)?.breaks.waitInPlace ?? Effect.void
)
