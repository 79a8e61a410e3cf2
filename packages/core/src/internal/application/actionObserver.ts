/**
 * Tells an observer what the application does: its writes, messages and calls. The simulator shows these
 * actions in its timeline.
 *
 * A service looks for the observer once, when it is built. Without an observer, its methods stay as they are.
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"

/** A call of a method of a service, such as `Prices.set("tea", 250)`. */
export interface Action {
  readonly kind: "Write" | "Publish" | "Call"
  /** The id of the collection or the topic, or the name of the called member. */
  readonly subject: string
  /** The endpoint of a call. */
  readonly endpoint?: string | undefined
  readonly method: string
  readonly input: ReadonlyArray<unknown>
  /** Converts the result of a successful call to the value to show. If it is absent, only the input is shown. */
  readonly result?: ((value: unknown) => unknown) | undefined
}

/**
 * An action of another package, which brings its own description. `describe` gets the function `preview`, which formats
 * the start of a value.
 */
export interface CustomAction extends Pick<Action, "result"> {
  readonly kind: Action["kind"] | "Lock" | "Timer" | "Move"
  readonly describe: (preview: (value: unknown) => string) => string
}

export interface ActionObserver {
  /** Returns an effect that behaves like `effect`, and reports its start and its end. */
  readonly perform: <A, E, R>(action: Action | CustomAction, effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>
  /** Reports an action that takes no time. */
  readonly report: (action: CustomAction) => void
}

export const ActionObserver = Context.Reference<ActionObserver | undefined>(
  "@effect-gossip/core/internal/application/actionObserver/ActionObserver",
  { defaultValue: () => undefined }
)

type Details = (input: ReadonlyArray<unknown>) => Pick<Action, "input" | "result">

type Method = (...input: ReadonlyArray<unknown>) => Effect.Effect<unknown>

/** Returns a service that reports the calls of some methods. `methods` maps a name to the details of its action. */
export const observed = <Service extends object>(
  observer: ActionObserver | undefined,
  { kind, subject }: Pick<Action, "kind" | "subject">,
  methods: { readonly [name in keyof NoInfer<Service>]?: Details },
  service: Service
): Service => {
  if (observer === undefined) return service
  const wrapped = Object.entries(methods as Record<string, Details>).map(([method, details]) => {
    const call = service[method as keyof Service] as Method
    const perform: Method = (...input) => observer.perform({ kind, subject, method, ...details(input) }, call(...input))
    return [method, perform]
  })
  return { ...service, ...Object.fromEntries(wrapped) }
}

/** Returns details that show only the first `count` arguments of a call. */
export const first = (count: number): Details => (input) => ({ input: input.slice(0, count) })
