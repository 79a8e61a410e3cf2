/**
 * An immutable map that is sorted by its keys: a B+ tree. A change copies one path, and shares all other nodes.
 * Effect's `HashMap` would need a sort for each encoding, and a pass over a binary tree is slower.
 *
 * A removal drops a node only when it is empty. The height is then logarithmic in the number of past insertions.
 */

/** The empty map is `undefined`. */
export type SortedMap<K, V> = Node<K, V> | undefined

/** A leaf is one entry. The `key` of a branch is the lowest key below it. */
type Node<K, V> = Leaf<K, V> | Branch<K, V>

interface Leaf<K, V> {
  readonly key: K
  readonly value: V
}

interface Branch<K, V> {
  readonly key: K
  readonly nodes: ReadonlyArray<Node<K, V>>
  readonly size: number
}

type Key = string | number

const maxNodes = 32

export const size = (map: SortedMap<unknown, unknown>): number => {
  if (map === undefined) return 0
  return "nodes" in map ? map.size : 1
}

const branch = <K, V>(nodes: ReadonlyArray<Node<K, V>>): Branch<K, V> => ({
  key: nodes[0]!.key,
  nodes,
  size: nodes.reduce((sum, node) => sum + size(node), 0)
})

/** Divides nodes evenly among as few branches as possible. */
const group = <K, V>(nodes: ReadonlyArray<Node<K, V>>): ReadonlyArray<Node<K, V>> => {
  if (nodes.length <= maxNodes) return nodes.length === 0 ? nodes : [branch(nodes)]
  const half = nodes.length >>> 1
  return group(nodes.slice(0, half)).concat(group(nodes.slice(half)))
}

const root = <K, V>(nodes: ReadonlyArray<Node<K, V>>): SortedMap<K, V> =>
  nodes.length > 1 ? root(group(nodes)) : nodes[0]

export const fromSorted = <K, V>(entries: ReadonlyArray<readonly [K, V]>): SortedMap<K, V> =>
  root(entries.map(([key, value]) => ({ key, value })))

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
  if (map === undefined) return undefined
  if ("nodes" in map) return get(map.nodes[search(map.nodes, key)], key)
  return map.key === key ? map.value : undefined
}

/** Replaces the leaf that is nearest to a key. Returns the nodes that take the place of `node`. */
const replace = <K extends Key, V>(
  node: Node<K, V>,
  key: K,
  change: (leaf: Leaf<K, V>) => ReadonlyArray<Leaf<K, V>>
): ReadonlyArray<Node<K, V>> => {
  if (!("nodes" in node)) return change(node)
  const at = search(node.nodes, key)
  return group(node.nodes.toSpliced(at, 1, ...replace(node.nodes[at]!, key, change)))
}

export const set = <K extends Key, V>(map: SortedMap<K, V>, key: K, value: V): SortedMap<K, V> => {
  const added = { key, value }
  if (map === undefined) return added
  return root(replace(map, key, (leaf) => {
    if (leaf.key === key) return [added]
    return leaf.key < key ? [leaf, added] : [added, leaf]
  }))
}

export const remove = <K extends Key, V>(map: SortedMap<K, V>, key: K): SortedMap<K, V> =>
  map && root(replace(map, key, (leaf) => leaf.key === key ? [] : [leaf]))

/** Visits the entries in the order of their keys. */
export const forEach = <K, V>(map: SortedMap<K, V>, visit: (value: V, key: K) => void): void => {
  if (map === undefined) return
  if ("nodes" in map) map.nodes.forEach((node) => forEach(node, visit))
  else visit(map.value, map.key)
}

/** Returns an item for each entry, in the order of the keys. */
export const toArray = <K, V, A>(map: SortedMap<K, V>, toItem: (value: V, key: K) => A): Array<A> => {
  const items: Array<A> = []
  forEach(map, (value, key) => items.push(toItem(value, key)))
  return items
}
