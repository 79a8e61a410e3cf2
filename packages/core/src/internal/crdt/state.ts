/**
 * Defines CRDT states and their encoding. A state consists of a dot store and its causal context.
 *
 * ```text
 *  kinds · number of nodes · nodes · store
 *  node:         name · floor · number of incarnations · incarnations
 *  incarnation:  difference from the one before · number of runs · runs
 *  run:          gap before it · its length less one
 * ```
 *
 * The encoded store refers to a replica by its position among the incarnations listed above. This index usually needs
 * only one byte.
 */
import * as Schema from "effect/Schema"
import { Malformed } from "../base/bytes.ts"
import { NodeId } from "../base/fields.ts"
import { IdMap, IdSet } from "../base/idMap.ts"
import {
  contains,
  type Context,
  type Dot,
  empty,
  isEqual as isEqualContext,
  type Lives,
  maxCounter,
  of,
  type Replica,
  type Runs,
  unite
} from "./causalContext.ts"
import { maxStateSize, StateReader, StateWriter } from "./codec.ts"
import { invalidArgument } from "./crdtError.ts"
import type { DotStore } from "./dotStore.ts"

/** A state or a delta. */
export interface State<S> {
  readonly store: S
  /** All writes that the state has seen, including removed and replaced ones. */
  readonly context: Context
}

/** The highest valid incarnation. Messages between nodes have the same limit. */
const maxIncarnation = 0xffff_ffff_ffff

const isNodeId = Schema.is(NodeId)

export const isIncarnation = (incarnation: number): boolean =>
  Number.isInteger(incarnation) && incarnation >= 0 && incarnation <= maxIncarnation

/** Merges two states. Returns `a` itself if `b` contains nothing new. */
export const merge = <S>(kind: DotStore<S>, a: State<S>, b: State<S>): State<S> => {
  if (a === b) return a
  const store = kind.join(a.store, a.context, b.store, b.context)
  const context = unite(a.context, b.context)
  return store === a.store && context === a.context ? a : { store, context }
}

export const isEqual = <S>(kind: DotStore<S>, a: State<S>, b: State<S>): boolean =>
  a === b || isEqualContext(a.context, b.context) && kind.isEqual(a.store, b.store)

/** Returns all dots of a store. */
export const dotsOf = <S>(kind: DotStore<S>, store: S): ReadonlyArray<Dot> => {
  const dots: Array<Dot> = []
  kind.forEachDot(store, (dot) => dots.push(dot))
  return dots
}

/** Returns the delta that removes all data in a store. */
export const removal = <S, T>(kind: DotStore<S>, held: S, empty: State<T>): State<T> => {
  const dots = dotsOf(kind, held)
  return dots.length === 0 ? empty : { store: empty.store, context: of(dots) }
}

/**
 * Returns the dot for the next write of a replica. Throws `CrdtError` if the replica is invalid or cannot write any
 * more.
 */
export const nextDot = (context: Context, { incarnation, node }: Replica): Dot => {
  if (!isNodeId(node)) throw invalidArgument(`${JSON.stringify(node)} is not the name of a node`)
  if (!isIncarnation(incarnation)) {
    throw invalidArgument(`${incarnation} is not an incarnation: a whole number from 0 to ${maxIncarnation}`)
  }
  const lives = context.get(node)
  if (lives !== undefined && incarnation < lives.floor) {
    throw invalidArgument(`the incarnations of ${node} below ${lives.floor} are retired: ${incarnation} cannot write`)
  }
  const last = lives?.runs.get(incarnation)?.at(-1) ?? 0
  if (last >= maxCounter) throw invalidArgument(`${node} has used all numbers for writes`)
  return { node, incarnation, counter: last + 1 }
}

// -----------------------------------------------------------------------------
// encoding
// -----------------------------------------------------------------------------

/**
 * For each node, returns all incarnations that occur in a state. Retired incarnations occur only in the store, and the
 * others in the context.
 */
const incarnationsOf = <S>(
  kind: DotStore<S>,
  { context, store }: State<S>
): ReadonlyMap<string, ReadonlyArray<number>> => {
  const named = new Map<string, IdSet>()
  let hasFloors = false
  for (const [node, lives] of context) {
    named.set(node, new IdSet(lives.runs.keys()))
    hasFloors ||= lives.floor > 0
  }
  if (hasFloors) kind.forEachDot(store, ({ incarnation, node }) => named.get(node)!.add(incarnation))
  return new Map(
    [...named.keys()].sort().map((node) => [node, [...named.get(node)!].sort((a, b) => a - b)])
  )
}

const writeRuns = (writer: StateWriter, runs: Runs): void => {
  writer.number(runs.length / 2)
  for (let i = 0, next = 1; i < runs.length; i += 2) {
    writer.number(runs[i]! - next)
    writer.number(runs[i + 1]! - runs[i]!)
    next = runs[i + 1]! + 2
  }
}

const none: Runs = []

export const encode = <S>(kind: DotStore<S>, kinds: ReadonlyArray<number>, state: State<S>): Uint8Array => {
  const writer = new StateWriter()
  kinds.forEach((number) => writer.number(number))
  const table = new Map<string, IdMap<number>>()
  let index = 0
  const named = incarnationsOf(kind, state)
  writer.number(named.size)
  let before = ""
  for (const [node, incarnations] of named) {
    const { floor, runs } = state.context.get(node)!
    const indexes = new IdMap<number>()
    table.set(node, indexes)
    writer.name(node, before)
    before = node
    writer.number(floor)
    writer.number(incarnations.length)
    let last = 0
    for (const incarnation of incarnations) {
      writer.number(incarnation - last)
      writeRuns(writer, runs.get(incarnation) ?? none)
      indexes.set(last = incarnation, index++)
    }
  }
  kind.write(writer, state.store, { indexOf: ({ incarnation, node }) => table.get(node)!.get(incarnation)! })
  return writer.done().slice()
}

const readRuns = (reader: StateReader): Runs => {
  const runs: Array<number> = []
  for (let count = reader.number(), next = 1; count > 0; count--) {
    const start = next + reader.number()
    const end = start + reader.number()
    if (end > maxCounter) throw new Malformed(`numbers of writes of at most ${maxCounter}`)
    runs.push(start, end)
    next = end + 2
  }
  return runs
}

const readLives = (reader: StateReader, node: string, table: Array<Replica>): Lives => {
  const floor = reader.number()
  const runs = new IdMap<Runs>()
  let count = reader.number()
  if (count === 0 && floor === 0) throw new Malformed("no nodes without writes")
  for (let last = -1; count > 0; count--) {
    const gap = reader.number()
    const incarnation = Math.max(last, 0) + gap
    if (incarnation === last) throw new Malformed("incarnations in ascending order")
    if (incarnation > maxIncarnation) throw new Malformed(`incarnations of at most ${maxIncarnation}`)
    const written = readRuns(reader)
    if (incarnation < floor !== (written.length === 0)) {
      throw new Malformed("writes of the incarnations from the floor on")
    }
    if (written.length > 0) runs.set(incarnation, written)
    table.push({ node, incarnation })
    last = incarnation
  }
  if (floor > maxIncarnation) throw new Malformed(`incarnations of at most ${maxIncarnation}`)
  return { floor, runs }
}

const read = <S>(kind: DotStore<S>, kinds: ReadonlyArray<number>, reader: StateReader): State<S> => {
  for (const number of kinds) {
    if (reader.number() !== number) throw new Malformed("a state of this kind")
  }
  const table: Array<Replica> = []
  const context = new Map<string, Lives>()
  let last = ""
  for (let count = reader.number(); count > 0; count--) {
    const node = reader.name(last)
    if (node <= last) throw new Malformed("nodes in ascending order")
    if (!isNodeId(node)) throw new Malformed("names of nodes")
    context.set(last = node, readLives(reader, node, table))
  }
  const isNamed = table.map(() => false)
  const store = kind.read(reader, {
    at: (index, counter) => {
      const replica = table[index]
      if (replica === undefined) throw new Malformed("replicas of the table")
      isNamed[index] = true
      const dot = { node: replica.node, incarnation: replica.incarnation, counter }
      if (counter === 0 || !contains(context, dot)) throw new Malformed("dots of the context")
      return dot
    }
  })
  reader.end()
  table.forEach(({ incarnation, node }, index) => {
    if (!isNamed[index] && incarnation < context.get(node)!.floor) throw new Malformed("no incarnations without writes")
  })
  return { store, context: context.size === 0 ? empty : context }
}

/**
 * Decodes a state. Returns `Malformed` with the reason if the bytes are not a valid state.
 *
 * @param keepsUnreadable whether to accept values that the application's schema rejects
 */
export const decode = <S>(
  kind: DotStore<S>,
  kinds: ReadonlyArray<number>,
  bytes: Uint8Array,
  keepsUnreadable = false
): State<S> | Malformed => {
  if (bytes.length > maxStateSize) return new Malformed(`at most ${maxStateSize} bytes`)
  try {
    return read(kind, kinds, new StateReader(bytes, keepsUnreadable))
  } catch (error) {
    if (error instanceof Malformed) return error
    throw error
  }
}
