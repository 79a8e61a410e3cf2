/**
 * Records each optional layer as an offer, until a node or a collection takes it: see `OptionalLayer`.
 *
 * All layers of one build share a memo map, so the memo map identifies the build.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Predicate from "effect/Predicate"
import * as Scope from "effect/Scope"
import { GossipError, MisplacedLayer } from "../../GossipError.ts"

/** An offer is reported if it is still open this long after the start of a node. */
const reportAfter = "5 seconds"

export type Key = Pick<Context.Key<unknown, unknown>, "key">

export interface Offer extends Key {
  readonly error: GossipError
  readonly built: Latch.Latch
  readonly taken: Latch.Latch
  /** The service, as soon as the layer is built. */
  service?: unknown
}

/** A node that has read its optional services. */
interface Reader {
  readonly keys: ReadonlyArray<Key>
  readonly context: Context.Context<never>
}

class Build {
  readonly offers = new Set<Offer>()
  readonly readers = new Set<Reader>()
  readonly hasNode = Latch.makeUnsafe()
}

/** The build of the node that the context contains. */
export class NodeBuild
  extends Context.Service<NodeBuild, Build>()("@effect-gossip/core/internal/base/offers/NodeBuild")
{}

const builds = new WeakMap<Layer.MemoMap, Build>()

export const buildOf = (memoMap: Layer.MemoMap): Build => {
  if (!builds.has(memoMap)) builds.set(memoMap, new Build())
  return builds.get(memoMap)!
}

/** The outermost build, which also contains the parts under `Layer.fresh`. */
export const wholeBuild = Effect.map(
  Effect.serviceOption(Layer.CurrentMemoMap),
  Option.match({ onSome: buildOf, onNone: () => new Build() })
)

/** An offer is in the context beside its service. */
const offerKey = ({ key }: Key) => Context.Service<never, Offer>(`${key}/offer`)

export const offerIn = (context: Context.Context<never>, key: Key): Offer | undefined =>
  Context.getOrUndefined(context, offerKey(key))

/** Adds a value to a set until the scope closes. */
export const addScoped = <A>(set: Set<A>, value: A) =>
  Effect.acquireRelease(Effect.sync(() => set.add(value)), () => Effect.sync(() => set.delete(value)))

const serviceIn = (context: Context.Context<never>, { key }: Key): unknown =>
  Context.getOrUndefined(context, Context.Service<never, unknown>(key))

const isProtected = (service: unknown): boolean =>
  Predicate.hasProperty(service, "protection") && service.protection !== undefined

/** The application's own service may wrap any earlier one. But a plain transport does not wrap a protected one. */
const mayWrap = (service: unknown, offer: Offer): boolean =>
  offer.built.isOpen() && (isProtected(service) || !isProtected(offer.service))

/** Records that the layers of these services in the context have their effect. */
export const take = Effect.fnUntraced(function*(...keys: ReadonlyArray<Key>) {
  const context = yield* Effect.context<never>()
  const { offers } = yield* wholeBuild
  for (const key of keys) {
    const [service, visible] = [serviceIn(context, key), offerIn(context, key)]
    visible?.taken.openUnsafe()
    if (service === visible?.service) continue
    for (const offer of offers) if (offer.key === key.key && mayWrap(service, offer)) offer.taken.openUnsafe()
  }
})

/** Returns whether the node of a build has already started, and would have needed this offer. */
const isTooLate = ({ readers }: Build, offer: Offer, isAboveNode: boolean): boolean =>
  [...readers].some(({ context, keys }) =>
    keys.some(({ key }) => key === offer.key) && (isAboveNode || offerIn(context, offer) === undefined)
  )

const reportIfOpen = Effect.fnUntraced(function*({ error, taken }: Offer, { hasNode }: Build) {
  yield* hasNode.await
  if (Option.isNone(yield* Effect.timeoutOption(taken.await, reportAfter))) yield* Effect.logError(error.message)
})

/** Marks a layer as the optional source of a service. `name` is the name of the layer in errors. */
export const optional = <A, E, R>({ key }: Key, name: string, layer: Layer.Layer<A, E, R>): Layer.Layer<A, E, R> =>
  Layer.fromBuildMemo((memoMap, scope) =>
    Effect.gen(function*() {
      const error = new GossipError({ reason: new MisplacedLayer({ layer: name }) })
      const offer: Offer = { key, error, built: Latch.makeUnsafe(), taken: Latch.makeUnsafe() }
      const [own, whole] = [buildOf(memoMap), yield* wholeBuild]
      const below = Option.getOrUndefined(yield* Effect.serviceOption(NodeBuild))
      if (isTooLate(own, offer, below === own)) return yield* Effect.die(error)
      // a layer that has failed or closed is no mistake, so nobody may wait for it
      yield* Effect.addFinalizer(() => Effect.andThen(offer.built.open, offer.taken.open))
      for (const { offers } of [own, whole]) yield* addScoped(offers, offer)
      const services = yield* buildPart(layer, memoMap, scope)
      offer.service = serviceIn(services, offer)
      yield* offer.built.open
      yield* Effect.forkScoped(reportIfOpen(offer, below ?? whole))
      return Context.add(services, offerKey(offer), offer)
    }).pipe(Scope.provide(scope))
  )

/** Builds a layer as a part of the current build. */
export const buildPart = <A, E, R>(layer: Layer.Layer<A, E, R>, memoMap: Layer.MemoMap, scope: Scope.Scope) =>
  Effect.map(Layer.buildWithMemoMap(layer, memoMap, scope), Context.omit(Layer.CurrentMemoMap)) as Effect.Effect<
    Context.Context<A>,
    E,
    R
  >

/** Like `Layer.effect`, for an optional service. */
export const optionalService = <I, S, E, R>(
  key: Context.Key<I, S>,
  name: string,
  make: Effect.Effect<NoInfer<S>, E, R>
): Layer.Layer<I, E, Exclude<R, Scope.Scope>> => optional(key, name, Layer.effect(key, make))
