/** Assigns each key to one node by consistent hashing, and sends the calls for a key to that node. */
import { Membership } from "@effect-gossip/core/Membership"
import * as Cache from "effect/Cache"
import * as Effect from "effect/Effect"
import * as HashRing from "effect/HashRing"
import * as PrimaryKey from "effect/PrimaryKey"
import * as Schedule from "effect/Schedule"

/** Maximum number of timeout periods that a call waits for a busy owner. */
const maxRounds = 4

/** A call tries the key's owner, and then the next owner. If both fail, this node is probably cut off. */
const maxAttempts = 2

/**
 * @param candidates the names of the nodes that can own keys
 * @param timeout how long an owner may be silent before this node probes it, in milliseconds
 */
export const make = Effect.fnUntraced(function*(candidates: Effect.Effect<ReadonlyArray<string>>, timeout: number) {
  const membership = yield* Membership
  const { id: self } = yield* membership.self
  const scope = yield* Effect.scope
  const skipped = new Set<string>()
  const makeOwner = (name: string) => ({ name, answers: 0, [PrimaryKey.symbol]: () => name })
  type Owner = ReturnType<typeof makeOwner>
  let current = { names: "", ring: HashRing.make<Owner>() }

  const ownerOf = (key: string) =>
    Effect.map(candidates, (all) => {
      const usable = all.filter((name) => !skipped.has(name)).toSorted()
      const names = usable.join(" ")
      if (names !== current.names) {
        current = { names, ring: HashRing.addMany(HashRing.make<Owner>(), usable.map(makeOwner)) }
      }
      return HashRing.get(current.ring, key)
    })

  /** All waiting calls share one probe of the owner. */
  const probes = yield* Cache.make({ lookup: membership.probe, capacity: 1024, timeToLive: timeout })

  // a busy owner keeps its keys, because otherwise a burst of requests could use up the limit once at each new owner
  const silence = Effect.fnUntraced(function*(owner: Owner) {
    for (let round = 0; round < maxRounds; round++) {
      const { answers } = owner
      yield* Effect.sleep(timeout)
      const isRunning = owner.answers > answers || (yield* Cache.get(probes, owner.name))
      if (!isRunning && owner.answers === answers) break
    }
    return yield* Effect.fail("it does not answer")
  })

  /** Skips an owner until it answers a probe, or is no longer a candidate. */
  const skip = Effect.fnUntraced(function*(name: string, problem: string) {
    skipped.add(name)
    yield* Effect.logWarning(`other nodes take over the rate limits of ${name}: ${problem}`)
    yield* Effect.flatMap(candidates, (all) => all.includes(name) ? membership.probe(name) : Effect.succeed(true)).pipe(
      Effect.repeat({ until: (isDone) => isDone, schedule: Schedule.spaced(timeout) }),
      Effect.delay(timeout),
      Effect.ignore,
      Effect.map(() => skipped.delete(name)),
      Effect.forkIn(scope)
    )
  }, Effect.uninterruptible)

  /** Runs `remote` with the owner of a key. Runs `local` if this node is the owner, or reaches no owner. */
  return Effect.fnUntraced(function*<A, E, E2>(
    key: string,
    local: Effect.Effect<A, E>,
    remote: (owner: string) => Effect.Effect<A, E2>
  ) {
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const owner = yield* ownerOf(key)
      if (owner === undefined || owner.name === self) break
      const result = yield* Effect.result(Effect.raceFirst(remote(owner.name), silence(owner)))
      if (result._tag === "Success") {
        owner.answers++
        return result.success
      }
      if (!skipped.has(owner.name)) yield* skip(owner.name, String(result.failure))
    }
    return yield* local
  })
})
