/** `pnpm bench prefix`: measures a read of 10 entries by their prefix, in small and large maps of one real node. */
import { ReplicatedMap } from "@effect-gossip/core"
import * as NodeGossip from "@effect-gossip/node/NodeGossip"
import { Array, Effect, Layer, References, Schema } from "effect"
import { Command } from "effect/cli"
import { allHold, type Check, checksTable, progress, report, verdict } from "../shared/checks.ts"
import { json, several, wholeNumbers } from "../shared/flags.ts"
import { format, median } from "../shared/statistics.ts"

const routesPerTenant = 10
const rounds = 15
const readsPerRound = 1000
const target = { atMost: 50 }

/** One kind of key. The routes of a tenant share a prefix. */
interface Keys<K> {
  readonly schema: Schema.Codec<K>
  readonly keyOf: (tenant: string, path: string) => K
  readonly prefixOf: (tenant: string) => ReplicatedMap.Prefix<K>
}

const tuples: Keys<readonly [string, string]> = {
  schema: Schema.Tuple([Schema.String, Schema.String]),
  keyOf: (tenant, path) => [tenant, path],
  prefixOf: (tenant) => [tenant]
}

const strings: Keys<string> = {
  schema: Schema.String,
  keyOf: (tenant, path) => tenant + path,
  prefixOf: (tenant) => `${tenant}/`
}

const Route = Schema.Struct({ upstream: Schema.String, weight: Schema.Int })
const route: typeof Route.Type = { upstream: "http://10.0.0.1:8080", weight: 1 }

/** Scatters the names, so that consecutive tenants are no neighbours in the index. */
const tenantAt = (index: number): string => `tenant-${(Math.imul(index + 1, 2654435761) >>> 0).toString(36)}`

/** The paths have 30 different lengths, because the length is a part of an encoded key. */
const pathAt = (index: number, tenant: number): string => `/api/${index}`.padEnd(6 + (index + tenant) % 30, "x")

/** The CPU time of this thread. Unlike the elapsed time, it does not count the work of other processes. */
const threadMillis = (): number => {
  const { system, user } = process.threadCpuUsage()
  return (system + user) / 1000
}

interface Result {
  /** The time of the read that builds the index. */
  readonly firstReadMillis: number
  /** The median of the rounds. */
  readonly readMicros: number
}

const measure = <K>({ keyOf, prefixOf, schema }: Keys<K>, size: number): Effect.Effect<Result> => {
  class Routes extends ReplicatedMap.Service<Routes>()("bench/Routes", { key: schema, value: Route }) {}
  const tenants = Math.floor(size / routesPerTenant)

  const program = Effect.gen(function*() {
    const routes = yield* Routes
    for (let index = 0; index < routesPerTenant; index++) {
      for (const chunk of Array.chunksOf(Array.range(0, tenants - 1), 1000)) {
        yield* routes.setAll(chunk.map((tenant) => [keyOf(tenantAt(tenant), pathAt(index, tenant)), route]))
      }
    }
    yield* routes.awaitSynced

    let reads = 0
    const timeReads = Effect.fnUntraced(function*(count: number) {
      const prefixes = Array.makeBy(count, (index) => prefixOf(tenantAt((reads + index) * 7919 % tenants)))
      reads += count
      const startedAt = threadMillis()
      for (const prefix of prefixes) {
        const { length } = yield* routes.entriesWithPrefix(prefix)
        if (length !== routesPerTenant) return yield* Effect.die(`a read has returned ${length} entries`)
      }
      return (threadMillis() - startedAt) / count
    })
    const firstReadMillis = yield* timeReads(1)
    const millis = yield* Effect.replicateEffect(timeReads(readsPerRound), rounds)
    return { firstReadMillis, readMicros: 1000 * median(millis) }
  })

  const node = NodeGossip.layer({ host: "127.0.0.1", port: 0, socket: false })
  return program.pipe(
    Effect.provide(Layer.provide(Routes.layer, node)),
    Effect.provideService(References.MinimumLogLevel, "Error"),
    Effect.orDie
  )
}

export const prefixCommand = Command.make(
  "prefix",
  {
    keys: several("keys", "Keys in the map", wholeNumbers({ min: 10, max: 1_000_000 }), [20_000, 100_000, 1_000_000]),
    json
  },
  Effect.fnUntraced(function*({ json, keys }) {
    const rows: Array<Result & { readonly kind: string; readonly keys: number }> = []
    for (const size of keys) {
      yield* progress(`Reading from ${size} keys`)
      rows.push({ kind: "tuples", keys: size, ...yield* measure(tuples, size) })
      rows.push({ kind: "strings", keys: size, ...yield* measure(strings, size) })
    }

    const checks = rows.map(({ firstReadMillis, keys, kind, readMicros }): Check => ({
      ...target,
      title: `${keys} ${kind}`,
      value: readMicros,
      unit: "µs",
      note: `${format(firstReadMillis)} ms for the first read`
    }))
    const reads = rows.map((row) => ({ ...row, holds: verdict(row.readMicros, target) }))
    const tables = [checksTable(`The CPU time for a read of ${routesPerTenant} entries by their prefix`, checks)]
    yield* report({ tables, figures: { limitMicros: target.atMost, reads }, holds: allHold(checks) }, json)
  })
).pipe(
  Command.withDescription("Measure a read of 10 entries by their prefix, among up to a million keys: about a minute")
)
