/**
 * The state of the cluster as one node knows it: the current epoch, the epoch of its last vote, and which primary
 * claims each range of slots. Each election begins a new epoch. The node stores this state like Redis's `nodes.conf`,
 * and gossips the current epoch and the claims as `Metadata`.
 */
import { isLive, Membership } from "@effect-gossip/core/Membership"
import * as Metadata from "@effect-gossip/core/Metadata"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as SubscriptionRef from "effect/SubscriptionRef"
import { claimOfPair, Claims, Epoch, firstClaims, merge, Name } from "./slots.ts"

/** The highest epoch that a node has seen, and the latest claim that it knows for each range. */
const View = Schema.Struct({ currentEpoch: Epoch, claims: Claims })
class Views extends Metadata.Service<Views>()("slots", { value: View }) {}

const State = Schema.Struct({ ...View.fields, lastVoteEpoch: Epoch })
export type State = typeof State.Type

export const firstState: State = { currentEpoch: 3, claims: firstClaims, lastVoteEpoch: 0 }

/** The state file cannot be read. The node then refuses to start, because it could vote twice in an epoch. */
export class BrokenFile
  extends Schema.TaggedError<BrokenFile>()("BrokenFile", { file: Schema.String, problem: Schema.String })
{
  override get message() {
    return `cannot read ${this.file}: ${
      this.problem.replaceAll(/\n */g, " ")
    }. Repair the file, or remove it to start as a new node`
  }
}

const make = Effect.gen(function*() {
  const membership = yield* Membership
  const views = yield* Views
  const self = yield* Schema.decodeUnknownEffect(Name)((yield* membership.self).id)
  const files = KeyValueStore.toSchemaStore(yield* KeyValueStore.KeyValueStore, State)
  const file = `${self}.json`
  const stored = yield* Effect.mapError(files.get(file), ({ message }) => new BrokenFile({ file, problem: message }))
  const state = yield* SubscriptionRef.make(Option.getOrElse(stored, () => firstState))

  const store = (next: State) =>
    files.set(file, next).pipe(
      Effect.tapError(({ message }) => Effect.logError(`cannot store its state, and tries again: ${message}`)),
      Effect.retry(Schedule.spaced("1 second")),
      Effect.orDie
    )
  if (Option.isNone(stored)) yield* store(firstState)

  /**
   * Changes the state, one change at a time. Writes the file before other nodes can see the change, so that a crash
   * cannot undo what they have seen.
   */
  const modify = <A>(change: (state: State) => readonly [A, State]) =>
    SubscriptionRef.modifyEffect(state, (before) => {
      const [result, after] = change(before)
      return Effect.as(Equal.equals(before, after) ? Effect.void : store(after), [result, after] as const)
    })

  const learn = (view: typeof View.Type) =>
    modify((state) => [undefined, {
      ...state,
      currentEpoch: Math.max(state.currentEpoch, view.currentEpoch),
      claims: merge(state.claims, view.claims)
    }])

  // The gossip has two parts: publish this node's view, and merge the view of each member into this node's view.
  yield* SubscriptionRef.changes(state).pipe(Stream.changes, Stream.runForEach(views.set), Effect.forkScoped)
  yield* membership.changes.pipe(
    Stream.map((event) => event._tag === "Conflict" ? Option.none() : views.of(event.member)),
    Stream.runForEach((view) => view._tag === "Some" ? learn(view.value) : Effect.void),
    Effect.forkScoped
  )

  return {
    self,
    isRestarted: Option.isSome(stored),
    get: SubscriptionRef.get(state),
    /**
     * The claim to the slots of this node's pair. A pair is a primary and its replica, and the claim says which of the
     * two nodes is the primary.
     */
    ownClaim: Effect.map(SubscriptionRef.get(state), ({ claims }) => claimOfPair(claims, self)),
    /** Whether a node is FAIL (declared dead), has left, or is unknown. PFAIL (only suspected) does not count. */
    isDown: (name: Name) => !Option.exists(Option.fromUndefinedOr(membership.getUnsafe(name)), isLive),
    modify,
    learn
  }
})

export class ClusterState extends Context.Service<ClusterState>()("examples/slots/ClusterState", { make }) {
  static readonly layer = Layer.provide(Layer.effect(ClusterState, make), Views.layer)
}
