import { IdMap } from "../base/idMap.ts"

/**
 * A causal context is the set of all writes that a replica has seen (Almeida, Shoker, Baquero 2018, §7.1).
 *
 * Each replica numbers its writes from 1. A dot consists of a replica and such a number, and identifies one write. The
 * dots of a replica are stored as runs of consecutive numbers. Usually there is only one run, like an entry of a
 * version vector. Writes that arrive out of order need more runs, which the paper calls the dot cloud.
 */

/** One incarnation of a node. */
export interface Replica {
  readonly node: string
  readonly incarnation: number
}

/** Identifies a write by its replica and its number. */
export interface Dot extends Replica {
  readonly counter: number
}

/**
 * A replica's write numbers as runs of consecutive values, each stored as its first and last number. Runs are in
 * ascending order, with gaps between them.
 */
export type Runs = ReadonlyArray<number>

/** The dots of all incarnations of one node. */
export interface Lives {
  /** Every dot from an incarnation below this number is implicitly in the set. */
  readonly floor: number
  /** The dots of each incarnation at or above `floor`. Incarnations without dots are left out. */
  readonly runs: IdMap<Runs>
}

/** A set of dots. The key is the name of a node. Nodes without dots are left out. */
export type Context = ReadonlyMap<string, Lives>

/** The highest sequence number that a write can have. JavaScript cannot represent larger integers exactly. */
export const maxCounter = Number.MAX_SAFE_INTEGER

export const empty: Context = new Map()

const noLives: Lives = { floor: 0, runs: new IdMap<Runs>() }

// -----------------------------------------------------------------------------
// runs
// -----------------------------------------------------------------------------

/** Returns the index of the first run that ends at `number` or later. */
const search = (runs: Runs, number: number): number => {
  let low = 0
  let high = runs.length / 2
  while (low < high) {
    const middle = (low + high) >>> 1
    if (runs[2 * middle + 1]! < number) low = middle + 1
    else high = middle
  }
  return 2 * low
}

const hasNumber = (runs: Runs, number: number): boolean => {
  const at = search(runs, number)
  return at < runs.length && runs[at]! <= number
}

const includes = (a: Runs, b: Runs): boolean => {
  for (let i = 0; i < b.length; i += 2) {
    const at = search(a, b[i]!)
    if (at === a.length || a[at]! > b[i]! || a[at + 1]! < b[i + 1]!) return false
  }
  return true
}

const uniteRuns = (a: Runs, b: Runs): Runs => {
  if (includes(a, b)) return a
  const united: Array<number> = []
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const first = j === b.length || i < a.length && a[i]! <= b[j]!
    const start = first ? a[i]! : b[j]!
    const end = first ? a[i + 1]! : b[j + 1]!
    if (first) i += 2
    else j += 2
    const last = united.length - 1
    if (last >= 0 && start <= united[last]! + 1) united[last] = Math.max(united[last]!, end)
    else united.push(start, end)
  }
  return united
}

/** Returns the numbers of `a` that are not in `b`. */
const subtractRuns = (a: Runs, b: Runs): Runs => {
  const rest: Array<number> = []
  for (let i = 0; i < a.length; i += 2) {
    let start = a[i]!
    const end = a[i + 1]!
    for (let at = search(b, start); at < b.length && b[at]! <= end; at += 2) {
      if (b[at]! > start) rest.push(start, b[at]! - 1)
      start = b[at + 1]! + 1
    }
    if (start <= end) rest.push(start, end)
  }
  return rest
}

const isSameRuns = (a: Runs, b: Runs): boolean => a.length === b.length && a.every((bound, i) => bound === b[i])

// -----------------------------------------------------------------------------
// dots
// -----------------------------------------------------------------------------

/** Orders dots by node, incarnation and number. */
export const compareDots = (a: Dot, b: Dot): number =>
  a.node === b.node
    ? a.incarnation - b.incarnation || a.counter - b.counter
    : a.node < b.node
    ? -1
    : 1

export const isSameReplica = (a: Replica, b: Replica): boolean => a.incarnation === b.incarnation && a.node === b.node

export const contains = (context: Context, dot: Dot): boolean => {
  const lives = context.get(dot.node)
  if (lives === undefined) return false
  if (dot.incarnation < lives.floor) return true
  const runs = lives.runs.get(dot.incarnation)
  return runs !== undefined && hasNumber(runs, dot.counter)
}

/**
 * Returns the highest write number that the set contains for a replica. Returns 0 if there is no write, and undefined
 * for an incarnation below the floor.
 */
export const lastCounter = (context: Context, replica: Replica): number | undefined => {
  const lives = context.get(replica.node) ?? noLives
  return replica.incarnation < lives.floor ? undefined : lives.runs.get(replica.incarnation)?.at(-1) ?? 0
}

/** Groups unsorted numbers into runs of consecutive values. */
const toRuns = (numbers: Array<number>): Runs => {
  const runs: Array<number> = []
  for (const number of numbers.sort((a, b) => a - b)) {
    if (runs.length > 0 && number <= runs.at(-1)! + 1) runs[runs.length - 1] = number
    else runs.push(number, number)
  }
  return runs
}

export const of = (dots: Iterable<Dot>): Context => {
  const nodes = new Map<string, IdMap<Array<number>>>()
  for (const { counter, incarnation, node } of dots) {
    let lives = nodes.get(node)
    if (lives === undefined) nodes.set(node, lives = new IdMap())
    const numbers = lives.get(incarnation)
    if (numbers === undefined) lives.set(incarnation, [counter])
    else numbers.push(counter)
  }
  const context = new Map<string, Lives>()
  for (const [node, lives] of nodes) {
    const runs = new IdMap<Runs>()
    for (const [incarnation, numbers] of lives) runs.set(incarnation, toRuns(numbers))
    context.set(node, { floor: 0, runs })
  }
  return context
}

/** Returns a node's incarnations below `incarnation` that the set still tracks individually, oldest first. */
export const livesBelow = (context: Context, node: string, incarnation: number): ReadonlyArray<number> =>
  [...context.get(node)?.runs.keys() ?? []].filter((life) => life < incarnation).sort((a, b) => a - b)

/**
 * Returns whether all of a node's incarnations below `incarnation` are retired, which means that the set does not track
 * them individually.
 */
export const isRetired = (context: Context, node: string, incarnation: number): boolean => {
  const lives = context.get(node)
  return lives === undefined || lives.floor >= incarnation
}

/** Returns the set of every possible dot from a node's incarnations below `incarnation`. */
export const below = (node: string, incarnation: number): Context =>
  new Map([[node, { floor: incarnation, runs: new IdMap<Runs>() }]])

const uniteLives = (a: Lives, b: Lives): Lives => {
  const floor = Math.max(a.floor, b.floor)
  let runs: IdMap<Runs> | undefined
  for (const incarnation of floor > a.floor ? a.runs.keys() : []) {
    if (incarnation < floor) (runs ??= a.runs.copy()).delete(incarnation)
  }
  for (const [incarnation, more] of b.runs) {
    if (incarnation < floor) continue
    const held = a.runs.get(incarnation)
    const united = held === undefined ? more : uniteRuns(held, more)
    if (united !== held) (runs ??= a.runs.copy()).set(incarnation, united)
  }
  return floor === a.floor && runs === undefined ? a : { floor, runs: runs ?? a.runs }
}

/** Returns the union of two sets, or `a` itself if `b` contains nothing new. */
export const unite = (a: Context, b: Context): Context => {
  let united: Map<string, Lives> | undefined
  for (const [node, more] of b) {
    const held = a.get(node)
    const lives = held === undefined ? more : uniteLives(held, more)
    if (lives !== held) (united ??= new Map(a)).set(node, lives)
  }
  return united ?? a
}

/** Returns the dots of `a` that are not in `b`. Ignores dots below the floors of `a`. */
export const subtract = (a: Context, b: Context): Context => {
  const rest = new Map<string, Lives>()
  for (const [node, { runs }] of a) {
    const { floor, runs: others } = b.get(node) ?? noLives
    const kept = new IdMap<Runs>()
    for (const [incarnation, numbers] of runs) {
      const more = incarnation < floor ? [] : subtractRuns(numbers, others.get(incarnation) ?? [])
      if (more.length > 0) kept.set(incarnation, more)
    }
    if (kept.size > 0) rest.set(node, { floor: 0, runs: kept })
  }
  return rest
}

const isSameLives = (a: Lives, b: Lives): boolean => {
  if (a === b) return true
  if (a.floor !== b.floor || a.runs.size !== b.runs.size) return false
  for (const [incarnation, runs] of a.runs) {
    const others = b.runs.get(incarnation)
    if (others === undefined || !isSameRuns(runs, others)) return false
  }
  return true
}

export const isEqual = (a: Context, b: Context): boolean => {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [node, lives] of a) {
    const others = b.get(node)
    if (others === undefined || !isSameLives(lives, others)) return false
  }
  return true
}
