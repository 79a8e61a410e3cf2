import { assert, describe, expect, it } from "@effect/vitest"
import { Context, Scope, Tracer } from "effect"
import { makeListenerContext } from "../../../src/internal/application/listenerContext.ts"

const contextOf = (services: Record<string, unknown>) => Context.makeUnsafe(new Map(Object.entries(services)))

const servicesOf = (context: Context.Context<never>) => Object.fromEntries(context.mapUnsafe)

const numbered = (count: number, value: unknown) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`service ${index}`, value]))

describe("the context of a listener", () => {
  it("has neither the scope nor the span of its caller", () => {
    const caller = contextOf({ a: 1 }).pipe(
      Context.add(Scope.Scope, Scope.makeUnsafe()),
      Context.add(Tracer.ParentSpan, Tracer.externalSpan({ traceId: "t", spanId: "s" }))
    )
    assert.deepStrictEqual(servicesOf(makeListenerContext({}, caller)), { a: 1 })
  })

  it("has exactly the services of its own caller, whichever listeners start before and after it", () => {
    const callers = [
      {},
      { a: 1 },
      { a: 2 },
      { a: 1, b: 1 },
      { a: 1, b: undefined },
      { b: 0 },
      { b: -0 },
      numbered(20, "x"),
      numbered(20, "y"),
      { ...numbered(20, "x"), a: 1 },
      numbered(19, "x")
    ]
    const sequence = callers.flatMap((a) => callers.flatMap((b) => callers.flatMap((c) => [a, b, c])))
    const owner = {}
    const contexts = sequence.map((services) => makeListenerContext(owner, contextOf(services)))
    expect(contexts.map(servicesOf)).toStrictEqual(sequence)
  })

  it("is shared among callers with the same services, also after an unusual caller", () => {
    const owner = {}
    makeListenerContext(owner, contextOf(numbered(28, "node")))
    const contexts = Array.from({ length: 1000 }, () => makeListenerContext(owner, contextOf(numbered(30, "node"))))
    assert.isAtMost(new Set(contexts.slice(500)).size, 3)
  })
})
