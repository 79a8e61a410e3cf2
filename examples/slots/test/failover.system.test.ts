import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { logTo } from "../../../packages/core/test/support/logs.ts"
import { maxKeys } from "../commands.ts"
import { Election, endpoint } from "../election.ts"
import { firstClaims, names } from "../slots.ts"
import { awaitKeys, cluster, entriesOf, send, type Sim, stateOf } from "./cluster.ts"

const tea = "$3\r\ntea\r\n"
const nil = "$-1\r\n"

/** Waits for the cluster, and writes a key that belongs to a1 and a2. */
const begin = Effect.fnUntraced(function*(sim: Sim) {
  for (const name of names) yield* awaitKeys(sim, name)
  yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
  assert.strictEqual(yield* send(sim, "a1", "SET drink tea"), "+OK\r\n")
  yield* awaitKeys(sim, "a2", "drink")
})

/** Waits until a node answers with a value, and returns this first answer. */
const read = Effect.fnUntraced(function*(sim: Sim, name: string, key = "drink") {
  const get = send(sim, name, `GET ${key}`)
  yield* sim.until(Effect.map(get, (reply) => reply.startsWith("$")), { atMost: "20 seconds" })
  return yield* get
})

it.simulation("asynchronous replication loses an acknowledged write", cluster, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    yield* sim.partition(["a1"])
    // a1 has not noticed the partition yet
    assert.strictEqual(yield* send(sim, "a1", "SET drink coffee"), "+OK\r\n")
    assert.strictEqual(yield* read(sim, "a2"), tea)
    assert.match(yield* send(sim, "a1", "SET drink milk"), /^-CLUSTERDOWN a1 does not reach a majority/)

    yield* sim.heal
    yield* sim.advance("10 seconds")
    assert.match(yield* send(sim, "a1", "GET drink"), /^-MOVED \d+ 127.0.0.1:7004/)
    assert.deepStrictEqual(yield* entriesOf(sim, "a1"), new Map([["drink", "tea"]]))
  }))

it.simulation(
  "CLUSTER SLOTS names the promoted replica, and leaves out the crashed primary",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      const range = ":0\r\n:5460\r\n"
      const a1 = "*3\r\n$9\r\n127.0.0.1\r\n:7001\r\n$2\r\na1\r\n"
      const a2 = "*3\r\n$9\r\n127.0.0.1\r\n:7004\r\n$2\r\na2\r\n"
      yield* begin(sim)
      assert.include(yield* send(sim, "a2", "CLUSTER SLOTS"), `*4\r\n${range}${a1}${a2}`)
      yield* sim.crash("a1")
      yield* read(sim, "a2")
      assert.include(yield* send(sim, "a2", "CLUSTER SLOTS"), `*3\r\n${range}${a2}`)
    })
)

it.simulation(
  "answers the ready checks of ioredis, and reports a failed cluster in the minority",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      yield* begin(sim)
      assert.include(yield* send(sim, "a1", "INFO"), "\r\nloading:0\r\n")
      assert.include(yield* send(sim, "a1", "CLUSTER INFO"), "\r\ncluster_state:ok\r\n")
      yield* sim.partition(["a1"])
      yield* sim.advance("10 seconds")
      assert.include(yield* send(sim, "a1", "CLUSTER INFO"), "\r\ncluster_state:fail\r\n")
    })
)

it.simulation("the keys survive if both nodes of a pair fail in turn", cluster, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    for (const [primary, replica] of [["a1", "a2"], ["a2", "a1"]] as const) {
      yield* sim.crash(primary)
      assert.strictEqual(yield* read(sim, replica), tea)
      yield* sim.start(primary)
      yield* awaitKeys(sim, primary, "drink")
    }
  }))

it.simulation(
  "a primary that restarts before its FAIL gives way to its replica",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      yield* begin(sim)
      yield* sim.kill("a1")
      yield* sim.start("a1")
      assert.strictEqual(yield* read(sim, "a2"), tea)
      yield* awaitKeys(sim, "a1", "drink")
    })
)

it.simulation(
  "a node without keys serves nothing while its partner may have them",
  cluster,
  (sim) =>
    Effect.gen(function*() {
      yield* begin(sim)
      // first the replica is empty, and then the primary
      for (const [absent, empty, reply] of [["a1", "a2", /a1, .* is down/], ["a2", "a1", /a1 has no keys/]] as const) {
        yield* sim.partition([absent])
        yield* sim.kill(empty)
        yield* sim.start(empty)
        yield* sim.advance("10 seconds")
        assert.match(yield* send(sim, empty, "GET drink"), reply)
        yield* sim.heal
        yield* awaitKeys(sim, empty, "drink")
      }
    })
)

const errors: Array<string> = []

it.simulation("a pair that has lost all its keys starts empty, and logs an error", {
  ...cluster,
  layer: Layer.provide(cluster.layer, logTo(errors)),
  minimumLogLevel: "Error"
}, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    assert.deepStrictEqual(errors, [])
    for (const name of ["a1", "a2"]) yield* sim.kill(name)
    for (const name of ["a1", "a2"]) yield* sim.start(name)
    assert.strictEqual(yield* read(sim, "a1"), nil)
    assert.deepStrictEqual(errors, ["starts empty: both nodes of its pair have lost their keys"])
  }))

it.simulation("a former primary without its file learns the claims again", cluster, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    yield* sim.kill("a1")
    yield* (yield* sim.disk("a1")).wipe
    assert.strictEqual(yield* read(sim, "a2"), tea)
    yield* sim.start("a1")
    yield* awaitKeys(sim, "a1", "drink")
    assert.deepStrictEqual((yield* stateOf(sim, "a1")).claims, (yield* stateOf(sim, "a2")).claims)
  }))

it.simulation("no replica takes over without a majority of the primaries", cluster, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    for (const name of ["a1", "b1"]) yield* sim.crash(name)
    yield* sim.advance("15 seconds")
    assert.deepStrictEqual((yield* stateOf(sim, "a2")).claims, firstClaims)
    yield* sim.start("b1")
    assert.strictEqual(yield* read(sim, "a2"), tea)
  }))

it.simulation("a primary answers with a vote only after it has stored it", cluster, (sim) =>
  Effect.gen(function*() {
    // with its replica away, b1 is still a primary after a restart
    yield* begin(sim)
    yield* sim.crash("b2")
    const ask = (epoch: number) =>
      sim.on(
        "a2",
        Effect.flatMap(
          MemberRpc.client(Election, { endpoint }),
          (voters) =>
            voters.to("b1").Vote({ epoch, claim: firstClaims[0]!, reason: "has lost its keys" }).pipe(
              Effect.timeoutOrElse({ duration: "1 second", orElse: () => Effect.succeed("no answer") })
            )
        )
      )
    const restart = Effect.gen(function*() {
      yield* sim.kill("b1")
      yield* sim.start("b1")
      yield* sim.advance("3 seconds")
    })

    const disk = yield* sim.disk("b1")
    yield* disk.setFaults({ full: true })
    assert.strictEqual(yield* ask(4), "no answer")
    yield* restart
    yield* disk.resetFaults
    assert.strictEqual(yield* ask(4), true)
    yield* restart
    assert.deepStrictEqual([yield* ask(4), yield* ask(5)], [false, true])
  }))

it.simulation("a replica catches up after a burst that fills its primary", cluster, (sim) =>
  Effect.gen(function*() {
    yield* begin(sim)
    for (let key = 1; key < maxKeys; key++) yield* send(sim, "a1", `SET {drink}${key} tea`)
    assert.match(yield* send(sim, "a1", "SET {drink}more tea"), /^-OOM/)
    yield* awaitKeys(sim, "a2", `{drink}${maxKeys - 1}`)
    assert.strictEqual(yield* send(sim, "a2", "DBSIZE"), `:${maxKeys}\r\n`)
  }))
