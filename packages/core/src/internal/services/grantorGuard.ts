/** Keeps a starting node away from leases while another grantor is active in its cluster. */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Address } from "../../Address.ts"
import { Readiness } from "../../Readiness.ts"
import type { Acquired, Grantor } from "../lease/grantor.ts"
import type { GrantorClaim } from "../link/handshakeMessages.ts"
import { type Answer, inquire, noAnswer } from "../link/inquiry.ts"
import { Node } from "../node/node.ts"
import { isActive, type Obstacle, Rivals } from "./rivals.ts"
import { Startup } from "./startup.ts"
import { shuffled, survey } from "./survey.ts"

/** Time that a node or a name service has to answer, in milliseconds. */
const answerTimeout = 2000

/** The time between two checks doubles within these bounds, in milliseconds. */
const minInterval = 50
const maxInterval = 1000

/** Maximum number of members that one check asks, and of seed addresses. */
const maxAddresses = 256

export interface Options {
  /** Describes the grantor. Nodes compare this text, so its wording is part of the protocol. */
  readonly source: Effect.Effect<string>
  readonly isVoter: boolean
  readonly duration: number
}

/** Asks former rivals, seeds and members. A voter also asks the addresses at which those nodes know its name. */
const askAround = Effect.fnUntraced(function*(rivals: ReadonlyArray<Address>, isVoter: boolean) {
  const node = yield* Node
  const answers = new Map<Address, Answer>()
  const ask = (address: Address) =>
    inquire(node.connections, address).pipe(
      Effect.timeout(answerTimeout),
      Effect.orElseSucceed(() => noAnswer),
      Effect.tap((answer) => Effect.sync(() => answers.set(address, answer)))
    )
  const askAll = (addresses: ReadonlyArray<Address>) => {
    const others = [...new Set(addresses)].filter((address) => address !== node.address && !answers.has(address))
    // an active node has made this check itself, but not for the name of this voter
    return isVoter
      ? Effect.forEach(others, ask, { concurrency: 16 })
      : survey(others, ask, isActive)
  }
  const hasActive = () => [...answers.values()].some(isActive)
  const members = Effect.suspend(() => shuffled(node.members)).pipe(
    Effect.map((peers) => peers.slice(0, maxAddresses).map(({ address }) => address))
  )

  yield* askAll(rivals)
  const seeds = yield* (yield* Startup).resolveSeeds(answerTimeout)
  yield* askAll([...yield* members, ...seeds.slice(0, maxAddresses)])
  // the join can add members in the meantime
  const hadMembers = node.members.size > 0
  if (!hasActive()) yield* askAll(yield* members)
  const namesakes = [...answers.values()].flatMap((answer) =>
    isVoter && answer._tag === "Accepted" ? answer.namesake ?? [] : []
  )
  yield* askAll(namesakes)
  return { answers, namesakes, hadMembers, hasActive: hasActive() }
})

const findObstacle = Effect.fnUntraced(function*(rivals: Rivals, isVoter: boolean) {
  const node = yield* Node
  const hadJoined = (yield* Startup).hasJoined()
  const { answers, hadMembers, hasActive, namesakes } = yield* askAround(rivals.known, isVoter)
  const mustAnswer = (address: Address) => namesakes.includes(address) || !hasActive && node.members.hasAddress(address)
  const obstacle = rivals.judge(answers, mustAnswer)
  if (obstacle !== undefined || hasActive || hadJoined) return obstacle
  const isOutside = [...answers.values()].some((answer) =>
    answer._tag === "Refused" ? answer.isReady : answer._tag === "Accepted" && answer.id !== node.id && !hadMembers
  )
  return isOutside ? notJoined : undefined
})

const notJoined: Obstacle = { state: "Waiting", reason: "this node has not joined the cluster yet" }
const refused: Acquired = { granted: [], holder: undefined }

/** Returns a grantor that takes no lease until the check has passed. `passed` waits for that moment. */
export const guard = Effect.fnUntraced(function*<G extends Grantor>(grantor: G, options: Options) {
  const node = yield* Node
  const startup = yield* Startup
  const condition = yield* (yield* Readiness).add("leases", "the lease store has not answered yet")
  const { address, connections, id } = node
  const { isVoter } = options
  const passed = Latch.makeUnsafe()

  const check = Effect.gen(function*() {
    const source = yield* options.source
    const rivals = new Rivals({ id, address, source, isVoter })
    const publish = (state: GrantorClaim["state"]) => connections.grantor = { source, address, state }
    yield* condition.missing("this node still asks the others where their leases come from")
    publish("Checking")
    for (let interval = minInterval;; interval = Math.min(maxInterval, 2 * interval)) {
      const obstacle = yield* findObstacle(rivals, isVoter)
      if (obstacle === undefined && connections.grantor?.state === "Waiting") {
        // rivals have ignored this node during that check, so it does not count
        publish("Checking")
        continue
      }
      publish(obstacle?.state ?? "Active")
      if (obstacle === undefined) return yield* Effect.andThen(condition.met, passed.open)
      yield* condition.missing(obstacle.reason)
      if (obstacle.isLasting) {
        node.warn(
          "grantor",
          `this node takes no lease and is not ready until the other one stops: ${obstacle.reason}`,
          {
            kind: "WrongLeases",
            severity: "Error",
            remedy: "Give all nodes the same voters or the same lease store, and each voter its own name",
            lasts: () => !passed.isOpen()
          }
        )
      }
      yield* Effect.timeoutOption(obstacle === notJoined ? startup.joined : Effect.never, interval)
    }
  })
  yield* Effect.addFinalizer(() => Effect.sync(() => connections.grantor = undefined))
  yield* Effect.forkScoped(Effect.ignore(Effect.raceFirst(check, node.failure)))

  const acquire: Grantor["acquire"] = Effect.fnUntraced(function*(names) {
    if (!passed.isOpen()) yield* Effect.timeoutOption(passed.await, options.duration / 3)
    return passed.isOpen() ? yield* grantor.acquire(names) : refused
  })
  const acquireInTurn: Grantor["acquireInTurn"] = (name) => passed.whenOpen(grantor.acquireInTurn(name))
  return { ...grantor, acquire, acquireInTurn, passed: passed.await }
})
