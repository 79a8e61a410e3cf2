/**
 * Carries a trace to another node, for layers that send messages of their own. `Topic` does this by itself, and so do
 * Effect's RPCs.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Hex from "effect/encoding/Hex"
import type * as Fiber from "effect/Fiber"
import * as References from "effect/References"
import * as Result from "effect/Result"
import * as Tracer from "effect/Tracer"

/** Size of an encoded context in bytes: 16 for the id of the trace, and 8 for the id of the span. */
export const size = 24

const traceIdSize = 16

/**
 * The tracer that is in use if the application has not set one. Nobody collects its spans, so messages do not carry
 * their ids. Default: the default tracer of Effect. The simulator sets its own.
 */
export const DefaultTracer = Context.Reference<Tracer.Tracer>(
  "@effect-gossip/core/internal/encoding/traceContext/DefaultTracer",
  {
    defaultValue: () => Tracer.nativeTracer
  }
)

/** Returns whether the application has set a tracer, which collects the spans of this fiber. */
export const hasTracer = (fiber: Fiber.Fiber<unknown, unknown>): boolean =>
  fiber.getRef(Tracer.Tracer) !== fiber.getRef(DefaultTracer) && fiber.getRef(References.TracerEnabled)

/** Returns the encoded ids, or `undefined` unless the span is sampled and has the ids of W3C Trace Context. */
const encode = ({ sampled, spanId, traceId }: Tracer.AnySpan): Uint8Array | undefined =>
  sampled && traceId.length === 2 * traceIdSize && traceId.length + spanId.length === 2 * size
    ? Result.getOrUndefined(Hex.decode(traceId + spanId))
    : undefined

/**
 * Runs `send` with the context to put into a message.
 *
 * If the application has a tracer, and the current span is sampled, `send` runs in a new span of the kind `producer`.
 * Otherwise it gets `undefined`, and no span is created.
 */
export const produce = <A, E, R>(
  name: string,
  attributes: Record<string, unknown>,
  send: (context: Uint8Array | undefined) => Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.withFiber((fiber) => {
    // Create a span only inside a sampled trace. A message never starts a new trace, because a span would be a large
    // part of the cost of sending it.
    const isRecorded = Context.getOrUndefined(fiber.context, Tracer.ParentSpan)?.sampled === true && hasTracer(fiber)
    if (!isRecorded) return send(undefined)
    const isPropagated = !fiber.getRef(Tracer.DisablePropagation)
    return Effect.useSpan(
      name,
      { kind: "producer", attributes },
      (span) => send(isPropagated ? encode(span) : undefined)
    )
  })

/** Returns the span of a context that {@link produce} has made. Returns `undefined` for bytes of another size. */
export const decode = (context: Uint8Array): Tracer.ExternalSpan | undefined =>
  context.length === size
    ? Tracer.externalSpan({
      traceId: Hex.encode(context.subarray(0, traceIdSize)),
      spanId: Hex.encode(context.subarray(traceIdSize))
    })
    : undefined
