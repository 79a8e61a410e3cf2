/** Follows the procedures that stop nodes. Each title begins with the page and the section. */
import { ClusterBus, Heartbeat, ReplicaStore, SealedTransport } from "@effect-gossip/core"
import { GCounter } from "@effect-gossip/core/Crdt"
import { NodeGossip } from "@effect-gossip/node"
import { Fault } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Redacted, Schema } from "effect"
import { KeyValueStore } from "effect/persistence/KeyValueStore"
import * as Fs from "node:fs"
import { logTo } from "../../../packages/core/test/support/logs.ts"
import { start, temporaryDirectory } from "../../../packages/node/test/nodes.ts"
import { Accounts, firstForm, makeWorkload, optionsFor, readAll, release, User, Visits } from "./application.ts"
import { names, procedure } from "./cluster.ts"

const Disk = ReplicaStore.layerKeyValueStore()

const withKey = (byte: number) =>
  Layer.merge(Disk, SealedTransport.layer({ keys: Redacted.make(Buffer.alloc(32, byte).toString("base64")) }))

procedure("security.md, After a leak: disks keep the data", { parts: withKey(1) }, (cluster) =>
  Effect.gen(function*() {
    yield* cluster.stopAll
    cluster.setup.parts = withKey(2)
    yield* cluster.start(names)
  }))

procedure(
  "reference/membership.md, Choosing a protocol: disks keep the data",
  { parts: Disk },
  (cluster) =>
    Effect.gen(function*() {
      const protocols: Array<typeof cluster.setup.parts> = [Heartbeat.layer(), ClusterBus.layer()]
      for (const protocol of protocols) {
        yield* cluster.writeAtEachNode
        yield* cluster.stopAll
        cluster.setup.parts = Layer.merge(Disk, protocol)
        yield* cluster.start(names)
      }
    })
)

procedure(
  "operations.md, Backup and restore: the first read finds the backup",
  { parts: Disk },
  (cluster) =>
    Effect.gen(function*() {
      const { sim } = cluster
      yield* sim.stop("n2")
      const backup = new Map((yield* sim.disk("n2")).entries())
      yield* cluster.start(["n2"])
      // The restore must undo this mistake.
      yield* sim.on("n0", Accounts.use((accounts) => accounts.delete("kept 1")))
      yield* sim.advance("5 seconds")

      yield* cluster.stopAll
      yield* cluster.emptyDisks
      const diskOfSeed = Context.get(yield* (yield* sim.disk("n0")).open, KeyValueStore)
      for (const [key, value] of backup) yield* diskOfSeed.set(key, value)
      yield* cluster.start(["n0"])
      yield* cluster.start(["n1", "n2"])
      yield* cluster.check
    })
)

const Export = Schema.fromJsonString(Schema.toCodecJson(
  Schema.Struct({ users: Schema.ReadonlyMap(Schema.String, User), owner: User, visits: Schema.Int })
))

// `clusterTime.system.test.ts` of the core checks that these steps end the lead.
procedure(
  "reference/replication.md, Find a wrong clock, and end a lead: the import has all data",
  { parts: Disk },
  (cluster) =>
    Effect.gen(function*() {
      const { sim } = cluster
      const hour = 3_600_000
      yield* sim.inject(Fault.clockJump("n1", hour))
      yield* cluster.writeAtEachNode

      yield* sim.inject(Fault.clockJump("n1", -hour))
      const saved = yield* Schema.encodeEffect(Export)(yield* sim.on("n0", readAll))
      yield* cluster.stopAll
      yield* cluster.emptyDisks
      yield* cluster.start(names)

      const importAll = Effect.gen(function*() {
        const { owner, users, visits } = yield* Schema.decodeEffect(Export)(saved)
        const accounts = yield* Accounts
        for (const [name, user] of users) yield* accounts.set(name, user, optionsFor(name))
        yield* accounts.setOwner(owner)
        yield* Visits.use((counter) => counter.update((state, writer) => GCounter.increment(state, writer, visits)))
      })
      const renewedAt = sim.now()
      yield* sim.on("n0", importAll)
      return { renewedAt }
    })
)

it.live("operations.md, Backup and restore: a node of a shared directory starts without its damaged folder", () =>
  Effect.gen(function*() {
    const options = { directory: yield* temporaryDirectory, localDirectory: yield* temporaryDirectory }
    const Main = Layer.provideMerge(release(firstForm), NodeGossip.layer(options))
    const startReady = Effect.tap(start(Main), ({ readiness }) => readiness.await)
    const workload = makeWorkload()
    const healthy = yield* startReady
    const damaged = yield* startReady
    yield* Effect.provide(workload.writeOldData, damaged.context)
    yield* damaged.stop
    for (const file of Fs.globSync(`${options.directory}/default/users/1/*`)) {
      Fs.writeFileSync(file, Fs.readFileSync(file, "latin1").replace("guest", "wrong"), "latin1")
    }
    yield* Effect.provide(workload.write, healthy.context)

    const errors: Array<string> = []
    yield* Effect.flip(start(Layer.provide(Main, logTo(errors, "Error"))))
    const folder = /could not open the store (.+?)\. If/.exec(errors.join("\n"))?.[1]
    assert.isDefined(folder)
    Fs.renameSync(folder, `${yield* temporaryDirectory}/damaged`)
    const repaired = yield* startReady
    for (const { context } of [healthy, repaired]) yield* Effect.provide(workload.check, context)
  }))
