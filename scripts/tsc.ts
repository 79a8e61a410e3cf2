/**
 * TypeScript with Effect's diagnostics: `node scripts/tsc.ts [options of tsc]`.
 *
 * `@effect/tsgo` provides a build of the TypeScript compiler that contains Effect's diagnostics. `tsconfig.base.json`
 * selects the diagnostics. On a platform without such a build, this script fails. `pnpm tsc -b` checks only the types.
 */
import { execFileSync, spawnSync } from "node:child_process"
import { fromTool } from "./tools/fromTool.ts"

const compiler = execFileSync(fromTool("check", ".bin/effect-tsgo"), ["get-exe-path"], { encoding: "utf8" }).trim()

process.exitCode = spawnSync(compiler, process.argv.slice(2), { stdio: "inherit" }).status ?? 1
