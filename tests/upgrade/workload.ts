/** Uses each feature of `application.ts`, remembers what the nodes have acknowledged, and checks that they keep it. */
import { Effect, Schedule } from "effect"
import { isDeepStrictEqual } from "node:util"
import { type Cluster, type Node, request, UpgradeFailed } from "./cluster.ts"

const read = <A>(node: Node, path: string) => Effect.map(request(node, "GET", path), (text): A => JSON.parse(text))

/** Fails with the node's log unless `actual` returns the expected value. */
const expect = Effect.fnUntraced(
  function*<E, R>(node: Node, what: string, actual: Effect.Effect<unknown, E, R>, expected: unknown) {
    const value = yield* actual
    if (isDeepStrictEqual(value, expected)) return
    const problem = `${what} at ${node.name}: expected ${JSON.stringify(expected)}, but got ${JSON.stringify(value)}`
    return yield* new UpgradeFailed({ message: `${problem}\n${yield* node.output}` })
  }
)

const eventually = <E, R>(check: Effect.Effect<void, E, R>): Effect.Effect<void, E, R> =>
  Effect.retry(check, { schedule: Schedule.spaced("200 millis"), times: 100 })

export const make = (cluster: Cluster) => {
  const written = new Set<string>()
  const deleted = new Set<string>()
  let visits = 0
  let rounds = 0
  let turns = 0

  const write = Effect.fnUntraced(function*(node: Node, key: string) {
    yield* request(node, "POST", `/settings/${key}`)
    written.add(key)
  })

  /** Writes and calls the pool at the next node. Only a node that stops meanwhile may fail. */
  const takeTurn = Effect.gen(function*() {
    const nodes = cluster.running()
    turns++
    const node = nodes[turns % nodes.length]
    if (node === undefined) return
    yield* write(node, `load-${turns}`).pipe(
      Effect.andThen(request(node, "POST", "/pool")),
      Effect.catch((error) => cluster.running().includes(node) ? Effect.fail(error) : Effect.void)
    )
  })

  /** Waits until the node has each acknowledged write, delete and increment. */
  const checkData = Effect.fnUntraced(function*(node: Node) {
    const expected = [...written]
    const wrongKeys = Effect.map(read<Array<[string, string]>>(node, "/settings"), (entries) => {
      const map = new Map(entries)
      return {
        lost: expected.filter((key) => map.get(key) !== `value of ${key}`),
        undeleted: [...deleted].filter((key) => map.has(key))
      }
    })
    yield* eventually(expect(node, "the map", wrongKeys, { lost: [], undeleted: [] }))
    yield* eventually(expect(node, "the counter", read(node, "/visits"), visits))
  })

  const checkMembers = Effect.fnUntraced(function*(node: Node, names: ReadonlyArray<string>) {
    const alive = Effect.map(
      read<Array<{ readonly id: string; readonly status: string }>>(node, "/members"),
      (members) => members.filter(({ status }) => status === "Alive").map(({ id }) => id).toSorted()
    )
    const pool = Effect.map(read<Array<string>>(node, "/pool"), (members) => members.toSorted())
    yield* eventually(expect(node, "the live members", alive, names))
    yield* eventually(expect(node, "the pool", pool, names))
  })

  const checkCalls = Effect.fnUntraced(function*(node: Node, names: ReadonlyArray<string>) {
    for (const name of names) {
      yield* expect(node, "a call", request(node, "POST", `/call/${name}`), `"call by ${name}"`)
      yield* expect(node, "a call to the pool", request(node, "POST", `/pool/${name}`), `"job by ${name}"`)
    }
  })

  const checkTopic = (node: Node, names: ReadonlyArray<string>) => {
    const prefix = `round-${rounds}-`
    const received = Effect.map(
      read<Array<string>>(node, "/news"),
      (messages) => messages.filter((text) => text.startsWith(prefix)).toSorted()
    )
    return eventually(expect(node, "the topic", received, names.map((name) => `${prefix}${name}`)))
  }

  /** Writes a key, deletes the node's key of the last round, increments the counter, and publishes. */
  const change = Effect.fnUntraced(function*(node: Node) {
    const key = `round-${rounds}-${node.name}`
    const lastKey = `round-${rounds - 1}-${node.name}`
    yield* write(node, key)
    yield* request(node, "DELETE", `/settings/${lastKey}`)
    written.delete(lastKey)
    deleted.add(lastKey)
    yield* request(node, "POST", "/visits")
    visits++
    yield* request(node, "POST", `/news/${key}`)
  })

  return {
    /** Keeps writing, and calling the pool, until that fails. */
    load: Effect.forever(Effect.delay(takeTurn, "20 millis")),
    /** Lets each running node use each feature, and waits until each other node has the result. Returns a summary. */
    check: Effect.gen(function*() {
      const nodes = cluster.running()
      const names = nodes.map(({ name }) => name).toSorted()
      rounds++
      for (const node of nodes) yield* checkMembers(node, names)
      for (const node of nodes) yield* change(node)
      for (const node of nodes) {
        yield* checkCalls(node, names)
        yield* checkTopic(node, names)
        yield* checkData(node)
      }
      return `${written.size} keys, ${deleted.size} deletes and ${visits} increments, none is lost`
    })
  }
}
