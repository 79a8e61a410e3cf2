/**
 * Finds memory leaks by counting objects. Under a steady load, an old node must keep as many objects as a young one.
 *
 * A _round_ uses some features once, and cleans up as an application would. A _window_ is a fixed number of rounds.
 * After each window, this module counts the live objects of the process by their class. It also counts the elements of
 * all maps, sets and arrays, because a table can leak strings or numbers, which are not objects.
 *
 * A count can also rise without a leak, for example when a schema builds its parser, or when a timer of another test file
 * fires in the same process. But only a leak raises the same count in every window. So the check ends after two windows
 * if nothing has grown, and otherwise runs further windows to see whether the growth continues.
 */
import { assert } from "@effect/vitest"
import { Effect } from "effect"
// oxlint-disable-next-line imports/packages -- only the inspector of Node can list the live objects
import { Session } from "node:inspector"

const roundsPerWindow = 40
const maxWindows = 8

/** A leak keeps at least one object in each round. Half of that leaves a margin for objects that others release. */
const suspiciousGrowth = roundsPerWindow / 2

/** For example, `{ "Function": 81250, "Map": 930, "elements of Map": 4711 }`. */
type Counts = Record<string, number>

/** The inspector receives this function as text, so the function must use nothing else from this module. */
const countByClass = (objects: ReadonlyArray<object>): Counts => {
  const instances = new Map<object, number>()
  const elements = { "elements of Array": 0, "elements of Map": 0, "elements of Set": 0 }
  for (const object of objects) {
    const prototype = Object.getPrototypeOf(object)
    instances.set(prototype, (instances.get(prototype) ?? 0) + 1)
    try {
      if (Array.isArray(object)) elements["elements of Array"] += object.length
      else if (prototype === Map.prototype) elements["elements of Map"] += (object as Map<unknown, unknown>).size
      else if (prototype === Set.prototype) elements["elements of Set"] += (object as Set<unknown>).size
    } catch {
      // The prototype of a subclass inherits from `Map` or `Set` too, but it has no size.
    }
  }

  const counts: Counts = { ...elements }
  for (const [prototype, count] of instances) {
    const name = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value?.name || "objects without a class"
    counts[name] = (counts[name] ?? 0) + count
    if (name !== "DuplicateFilter") continue

    // Leave out the ids in duplicate filters. These filters have a limit, but a short test cannot fill them.
    const filters = objects.filter((object) => Object.getPrototypeOf(object) === prototype)
    for (const filter of filters) counts["elements of Set"]! -= (filter as { readonly size: number }).size
  }
  return counts
}

/** Calls the inspector of this thread. It answers synchronously, so this function also works in a simulation. */
const callInspector = <Reply>(session: Session, method: string, parameters: object): Reply => {
  let outcome: { readonly error: Error | null; readonly reply: object | undefined } | undefined
  session.post(method, parameters, (error, reply) => {
    outcome = { error, reply }
  })
  if (outcome?.reply === undefined || "exceptionDetails" in outcome.reply) {
    throw new Error(`the inspector could not run ${method}`, { cause: outcome })
  }
  return outcome.reply as Reply
}

/**
 * Collects the garbage, and counts what remains. The simpler `v8.queryObjects` cannot read the size of a map, and would
 * need one slow pass through the heap for each class.
 */
const countLiveObjects = (): Counts => {
  type Reference = { readonly objectId: string }
  const session = new Session()
  session.connect()
  try {
    const prototype = callInspector<{ result: Reference }>(session, "Runtime.evaluate", {
      expression: "Object.prototype"
    })
    const { objects } = callInspector<{ objects: Reference }>(session, "Runtime.queryObjects", {
      prototypeObjectId: prototype.result.objectId
    })
    const counts = callInspector<{ result: { value: Counts } }>(session, "Runtime.callFunctionOn", {
      objectId: objects.objectId,
      functionDeclaration: countByClass.toString(),
      arguments: [{ objectId: objects.objectId }],
      returnByValue: true
    })
    return counts.result.value
  } finally {
    // The session keeps all counted objects alive until it disconnects.
    session.disconnect()
  }
}

export interface SteadyUse<E, E2> {
  /** Runs one round. The rounds are numbered from 0, so that each one can use new keys and names. */
  readonly runRound: (round: number) => Effect.Effect<unknown, E>
  /** Runs before each count. It must wait until the nodes have dropped what they keep for a while, such as tombstones. */
  readonly afterWindow: Effect.Effect<unknown, E2>
  /**
   * What each round keeps on purpose, in a table whose limit a short test cannot reach. For example,
   * `{ "elements of Set": 1 }`. Give exact numbers, because a higher number would hide a leak.
   */
  readonly keptPerRound?: Counts
}

/** Runs rounds, and fails if they leave something in memory. The failure names the classes of the leaked objects. */
export const assertNoLeak = Effect.fnUntraced(function*<E, E2>(use: SteadyUse<E, E2>) {
  const { afterWindow, keptPerRound = {}, runRound } = use
  const runWindow = Effect.fnUntraced(function*(window: number) {
    const firstRound = window * roundsPerWindow
    for (let round = firstRound; round < firstRound + roundsPerWindow; round++) yield* runRound(round)
    yield* afterWindow
    return countLiveObjects()
  })

  // The counts that have grown in every window so far. The first comparison considers all counts.
  let growing: Counts | undefined
  let earlier = yield* runWindow(0)
  for (let window = 1; window < maxWindows; window++) {
    const later = yield* runWindow(window)
    const names = Object.keys(growing ?? later)
    growing = {}
    for (const name of names) {
      const expected = (earlier[name] ?? 0) + (keptPerRound[name] ?? 0) * roundsPerWindow
      const growth = (later[name] ?? 0) - expected
      if (growth >= suspiciousGrowth) growing[name] = growth
    }
    if (Object.keys(growing).length === 0) return
    earlier = later
  }
  assert.fail(
    `the memory grows in every window. The last ${roundsPerWindow} rounds have kept ${JSON.stringify(growing)}`
  )
})
