/** Seeded histories with more keys than a delta has dots, so that a join finds the keys through its index. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as Crdt from "../../src/crdt/Crdt.ts"
import { mix } from "../../src/internal/numbers/hash.ts"

type State = Crdt.State<any>

/** Returns a random whole number below a bound. */
type Pick = (bound: number) => number

export interface Subject {
  readonly crdt: Crdt.Any
  readonly write: (state: State, writer: Crdt.Writer, pick: Pick) => Crdt.Delta<any>
}

const Names = Crdt.ORSet(Schema.String)
const Labels = Crdt.LWWRegister(Schema.String)

const set: Subject = {
  crdt: Names,
  write: (state, writer, pick) =>
    pick(4) === 0 ? Names.remove(state, `e${pick(30)}`) : Names.add(state, writer, `e${pick(30)}`)
}

const counter: Subject = {
  crdt: Crdt.PNCounter,
  write: (state, writer, pick) => Crdt.PNCounter.increment(state, writer, pick(20) === 0 ? 2 ** 52 : pick(200))
}

const register: Subject = { crdt: Labels, write: (state, writer, pick) => Labels.set(state, writer, `v${pick(30)}`) }

const mapOf = (keys: number, { crdt: value, write }: Subject): Subject => {
  const crdt = Crdt.ORMap({ key: Schema.String, value })
  return {
    crdt,
    write: (state, writer, pick) => {
      const key = `k${pick(keys)}`
      return pick(12) === 0 ? crdt.remove(state, key) : crdt.update(state, key, (inner) => write(inner, writer, pick))
    }
  }
}

export const subjects = {
  set,
  counters: mapOf(20, counter),
  registers: mapOf(20, register),
  sets: mapOf(5, set),
  nested: mapOf(4, mapOf(6, counter))
} satisfies Record<string, Subject>

/** Combines two deltas from one state so that both keep their data, which puts one dot under two keys. */
const withSameDots = (crdt: Crdt.Any, first: State, delta: Crdt.Delta<any>): State => {
  const second = Result.getOrElse(delta, () => crdt.empty)
  const { context } = crdt.empty
  return { ...crdt.merge(first, second), store: crdt.kind.store.join(first.store, context, second.store, context) }
}

/** Returns the state of the acting node after each step of three nodes. */
export const statesOfHistory = ({ crdt, write }: Subject, seed: number, steps: number): ReadonlyArray<State> => {
  let draws = 0
  const pick: Pick = (bound) => (mix(mix(seed, draws++), 1) >>> 8) % bound
  const nodes = ["a", "b", "c"].map((node) => ({ node, incarnation: 1, state: crdt.empty }))
  const deltas: Array<State> = [crdt.empty]
  return Array.from({ length: steps }, (_, step) => {
    const node = nodes[pick(3)]!
    const action = pick(100)
    let change = crdt.empty
    if (action < 55) {
      // Some writes use the id of another node, as two processes with one name would.
      const { incarnation, node: name } = action < 8 ? nodes[pick(3)]! : node
      const writer = { node: name, incarnation, time: { millis: pick(9), counter: 0 } }
      const mutations = Array.from({ length: 1 + pick(2) }, () => (state: State) => write(state, writer, pick))
      change = Result.getOrElse(Crdt.sequence(crdt, node.state, mutations), () => crdt.empty)
      if (pick(8) === 0) change = withSameDots(crdt, change, write(node.state, writer, pick))
      deltas.push(change)
    } else if (action < 88) change = deltas.at(-1 - pick(Math.min(deltas.length, 8)))!
    else if (action < 94) change = nodes[pick(3)]!.state
    else if (action < 99) node.incarnation = step + 2
    else change = crdt.retire(node.state, Math.min(...nodes.map(({ incarnation }) => incarnation)))
    const isFromPeer = action >= 55 && pick(2) === 0
    const merged = isFromPeer ? Schema.decodeSync(crdt.schema)(Schema.encodeSync(crdt.schema)(change)) : change
    node.state = crdt.merge(node.state, merged)
    return node.state
  })
}

/** Hashes the encodings, the values and the overflows of states, and which of them are the same object. */
export const hashOf = ({ crdt }: Subject, states: ReadonlyArray<State>): number =>
  states.reduce((hash, state) => {
    const facts = [crdt.value(state), crdt.kind.store.countOverflows(state.store), states.indexOf(state)]
    const ofBytes = Schema.encodeSync(crdt.schema)(state).reduce(mix, hash)
    return new TextEncoder().encode(JSON.stringify(facts)).reduce(mix, ofBytes)
  }, 0)
