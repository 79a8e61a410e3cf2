/** Each runtime has its own `AbortSignal` and `fetch`, and a job must not depend on their details. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { fromTool } from "../../../scripts/tools/fromTool.ts"
import { run } from "../../../tests/support/processes.ts"

it.live.each([
  { name: "Node.js", command: process.execPath, args: [] },
  { name: "Bun", command: fromTool("consumer", ".bin/bun"), args: [] },
  { name: "Deno", command: fromTool("consumer", "deno/deno"), args: ["run", "-A"] }
])("a deploy loses no invoice of a job on $name", ({ args, command }) =>
  Effect.gen(function*() {
    const fs = yield* FileSystem.FileSystem
    const env = { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
    const program = `${import.meta.dirname}/fixtures/deployDuringRun.ts`
    assert.include(yield* run(command, [...args, program], { env }), "sent 20 invoices")
  }).pipe(Effect.provide(NodeServices.layer)))
