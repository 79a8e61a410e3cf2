/** Each runtime has its own `AbortSignal` and `fetch`, and a job must not depend on their details. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { fromTool } from "../../../scripts/tools/fromTool.ts"
import { run } from "../../../tests/support/processes.ts"

it.live.each([
  { name: "the newest Node.js", tool: "determinism", file: "node26/bin/node", args: [] },
  { name: "Bun", tool: "consumer", file: ".bin/bun", args: [] },
  { name: "Deno", tool: "consumer", file: "deno/deno", args: ["run", "-A"] }
])("a deploy loses no invoice of a job on $name", ({ args, file, tool }) =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const env = { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
    const program = `${import.meta.dirname}/fixtures/deployDuringRun.ts`
    assert.include(yield* run(fromTool(tool, file), [...args, program], { env }), "sent 20 invoices")
  }).pipe(Effect.provide(NodeServices.layer)))
