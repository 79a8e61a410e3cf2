/** The data and the rules of the link shortener. This file opens no port, so a test can run it on simulated nodes. */
import { ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { GCounter } from "@effect-gossip/core/Crdt"
import { Context, type Duration, Effect, Layer, Option, Random, Schema } from "effect"

/** Maps the code of each short link, such as `k3v9x0qa7mzt`, to its target. */
class Links extends ReplicatedMap.Service<Links>()("shortener/Links", {
  key: Schema.String,
  // The value is a struct, so that a later release can add optional fields.
  value: Schema.Struct({ url: Schema.String })
}) {}

/** Counts the visits of all links together. A number in a map would lose visits that two processes count at once. */
class Visits extends ReplicatedCrdt.Service<Visits>()("shortener/Visits", { crdt: GCounter }) {}

/**
 * Makes a code of 12 letters and digits. A map cannot reserve a key for one process, so the code must be long enough
 * that two links are very unlikely to get the same one.
 */
const randomCode = Effect.gen(function*() {
  const character = Effect.map(Random.nextIntBetween(0, 35), (digit) => digit.toString(36))
  const characters = yield* Effect.replicateEffect(character, 12)
  return characters.join("")
})

const make = Effect.gen(function*() {
  const links = yield* Links
  const visits = yield* Visits

  /**
   * Waits until the other processes have a write, because the client's next request can go to any of them. A timeout
   * does not fail the request, because the write has taken effect, and continues to spread.
   */
  const awaitOtherProcesses = (version: ReplicatedMap.Version) =>
    links.awaitStable(version, { timeout: "1 second" }).pipe(
      Effect.catchReason("ReplicationError", "NotStable", () => Effect.void)
    )

  /** Stores a link, and returns its code. */
  const create = Effect.fn(function*(url: string, timeToLive: Duration.Input) {
    const code = yield* randomCode
    const version = yield* links.set(code, { url }, { timeToLive })
    yield* awaitOtherProcesses(version)
    return code
  })

  const remove = Effect.fn(function*(code: string) {
    const version = yield* links.delete(code)
    yield* awaitOtherProcesses(version)
  })

  // An error is only logged, so that the links still work if the disk is full.
  const countVisit = visits.update((state, writer) => GCounter.increment(state, writer)).pipe(
    Effect.catch((error) => Effect.logWarning(`could not store a visit: ${error.message}`))
  )

  /** Returns the target of a link, and counts the visit if the link exists. */
  const visit = Effect.fn(function*(code: string) {
    const link = yield* links.get(code)
    if (Option.isSome(link)) yield* countVisit
    return Option.map(link, ({ url }) => url)
  })

  const stats = Effect.all({ links: links.size, visits: visits.value })

  return { create, remove, visit, stats }
})

export class Shortener extends Context.Service<Shortener>()("shortener/Shortener", { make }) {
  static readonly layer = Layer.effect(Shortener, make).pipe(Layer.provide([Links.layer, Visits.layer]))
}
