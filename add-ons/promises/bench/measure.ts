/** `pnpm add-ons bench promises`: measures the built package `@effect-gossip/promises`, and its adapter for socket.io. */
import { Effect } from "effect"
import * as Path from "node:path"
import * as Builds from "../../../lab/src/shared/builds.ts"
import { allHold, type Check, checksTable, progress } from "../../../lab/src/shared/checks.ts"
import { bundleLibrary } from "../scripts/bundle.ts"
import * as broadcasts from "./broadcasts.ts"
import * as kill from "./kill.ts"
import * as memory from "./memory.ts"

export const rows = ["broadcasts", "kill", "memory"] as const

export interface Options extends broadcasts.Options {
  readonly only: ReadonlyArray<typeof rows[number]>
  readonly kills: number
  readonly idleSeconds: number
}

export const measure = Effect.fnUntraced(function*(options: Options) {
  const build = yield* Builds.ofWorkingTree
  const installed = Path.join(build.folder, "node_modules/@effect-gossip/promises")
  yield* Effect.promise(() => bundleLibrary(Path.join(installed, "dist")))
  Builds.writeManifest(Path.join(import.meta.dirname, ".."), installed)
  const all = {
    broadcasts: broadcasts.measure(build, options),
    kill: kill.measure(build, options.kills),
    memory: memory.measure(build, options.idleSeconds)
  }
  const figures: Record<string, { readonly holds: boolean }> = {}
  const allChecks: Array<Check> = []
  for (const name of options.only) {
    yield* progress(name)
    const { checks, ...row } = yield* all[name]
    figures[name] = { ...row, holds: allHold(checks) }
    allChecks.push(...checks)
  }
  return {
    tables: [checksTable("The package for promises, on three processes", allChecks)],
    figures,
    holds: allHold(allChecks)
  }
}, Effect.scoped)
