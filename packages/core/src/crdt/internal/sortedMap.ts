/**
 * An immutable map that is sorted by its keys: a B+ tree. A change copies one path, and shares all other nodes.
 * Effect's `HashMap` would need a sort for each encoding, and a pass over a binary tree is slower.
 *
 * A removal drops a node only when it is empty. The height is then logarithmic in the number of past insertions.
 */

/** The empty map is `undefined`. No value may be `undefined`. */
export type SortedMap<K, V> = Node<K, V> | undefined

/** A leaf is one entry. The `key` of a branch is the lowest key below it. */
type Node<K, V> =
  | { readonly key: K; readonly value: V; readonly nodes: undefined }
  | { readonly key: K; readonly value: undefined; readonly nodes: ReadonlyArray<Node<K, V>> }

type Key = string | number

const maxNodes = 16

const leaf = <K, V>(key: K, value: V): Node<K, V> => ({ key, value, nodes: undefined })

const branch = <K, V>(nodes: ReadonlyArray<Node<K, V>>): Node<K, V> => ({ key: nodes[0]!.key, value: undefined, nodes })

/** Divides nodes evenly among as few branches as possible. */
const group = <K, V>(nodes: ReadonlyArray<Node<K, V>>): ReadonlyArray<Node<K, V>> => {
  if (nodes.length <= maxNodes) return nodes.length === 0 ? nodes : [branch(nodes)]
  const half = nodes.length >>> 1
  return group(nodes.slice(0, half)).concat(group(nodes.slice(half)))
}

const root = <K, V>(nodes: ReadonlyArray<Node<K, V>>): SortedMap<K, V> => {
  if (nodes.length > maxNodes) return root(group(nodes))
  return nodes.length > 1 ? branch(nodes) : nodes[0]
}

export const fromSorted = <K, V>(entries: ReadonlyArray<readonly [K, V]>): SortedMap<K, V> =>
  root(entries.map(([key, value]) => leaf(key, value)))

/** Returns the position of the node to which a key belongs. */
const search = <K extends Key>(nodes: ReadonlyArray<Node<K, unknown>>, key: K): number => {
  let low = 0
  let high = nodes.length - 1
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if (key < nodes[middle]!.key) high = middle - 1
    else low = middle
  }
  return low
}

export const get = <K extends Key, V>(map: SortedMap<K, V>, key: K): V | undefined => {
  let node = map
  while (node?.nodes !== undefined) node = node.nodes[search(node.nodes, key)]
  return node?.key === key ? node.value : undefined
}

/** Receives the value of a key, and returns the new one. `undefined` stands for a missing key, as in `get`. */
type Change<V> = (value: V | undefined) => V | undefined

/** Changes a key below a list of siblings. The result can be empty, too long for a branch, or the same list. */
const updateBelow = <K extends Key, V>(
  nodes: ReadonlyArray<Node<K, V>>,
  key: K,
  change: Change<V>
): ReadonlyArray<Node<K, V>> => {
  const at = search(nodes, key)
  const node = nodes[at]!
  if (node.nodes !== undefined) {
    const below = updateBelow(node.nodes, key, change)
    if (below === node.nodes) return nodes
    const isOneBranch = below.length > 0 && below.length <= maxNodes
    return isOneBranch ? nodes.with(at, branch(below)) : nodes.toSpliced(at, 1, ...group(below))
  }
  const isFound = node.key === key
  const before = isFound ? node.value : undefined
  const value = change(before)
  if (value === before) return nodes
  if (value === undefined) return nodes.toSpliced(at, 1)
  if (isFound) return nodes.with(at, leaf(key, value))
  return nodes.toSpliced(node.key < key ? at + 1 : at, 0, leaf(key, value))
}

/** Adds, replaces or removes the entry of a key. Returns the same map if the value stays the same. */
export const update = <K extends Key, V>(map: SortedMap<K, V>, key: K, change: Change<V>): SortedMap<K, V> => {
  const hasNoOtherKey = map === undefined || (map.nodes === undefined && map.key === key)
  if (hasNoOtherKey) {
    const value = change(map?.value)
    if (value === map?.value) return map
    return value === undefined ? undefined : leaf(key, value)
  }
  const before = map.nodes ?? [map]
  const after = updateBelow(before, key, change)
  return after === before ? map : root(after)
}

const leavesOf = <K, V>(map: SortedMap<K, V>, leaves: Array<Node<K, V>> = []): ReadonlyArray<Node<K, V>> => {
  if (map === undefined) return leaves
  if (map.nodes === undefined) leaves.push(map)
  else for (const node of map.nodes) leavesOf(node, leaves)
  return leaves
}

/** Like {@link update} for each key of two maps, but in linear time. `change` also gets the key and its value in `b`. */
export const merge = <K extends Key, V>(
  a: SortedMap<K, V>,
  b: SortedMap<K, V>,
  change: (key: K, inA: V | undefined, inB: V | undefined) => V | undefined
): SortedMap<K, V> => {
  const ofA = leavesOf(a)
  const ofB = leavesOf(b)
  const merged: Array<Node<K, V>> = []
  let isChanged = false
  for (let i = 0, j = 0; i < ofA.length || j < ofB.length;) {
    const x = ofA[i]
    const y = ofB[j]
    const isNextFromA = y === undefined || (x !== undefined && x.key <= y.key)
    const { key } = isNextFromA ? x! : y
    const inA = x?.key === key ? x.value : undefined
    const inB = y?.key === key ? y.value : undefined
    if (inA !== undefined) i++
    if (inB !== undefined) j++
    const value = change(key, inA, inB)
    isChanged ||= value !== inA
    if (value !== undefined) merged.push(value === inA ? x! : leaf(key, value))
  }
  return isChanged ? root(merged) : a
}

/** Visits the entries in the order of their keys. */
export const forEach = <K, V>(map: SortedMap<K, V>, visit: (value: V, key: K) => void): void => {
  if (map === undefined) return
  if (map.nodes === undefined) visit(map.value, map.key)
  else for (const node of map.nodes) forEach(node, visit)
}

/** Returns an item for each entry, in the order of the keys. */
export const toArray = <K, V, A>(map: SortedMap<K, V>, toItem: (value: V, key: K) => A): Array<A> => {
  const items: Array<A> = []
  forEach(map, (value, key) => items.push(toItem(value, key)))
  return items
}
