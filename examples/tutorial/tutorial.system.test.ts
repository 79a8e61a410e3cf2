/** Compares `docs/tutorial.md` with the files of this folder, and with their output. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as NodeFS from "node:fs"
import * as Path from "node:path"
import { format } from "node:util"
import { onTestFinished, vi } from "vitest"
import { start } from "../../tests/support/processes.ts"

const pathOf = (file: string) => Path.join(import.meta.dirname, file)
const tutorial = NodeFS.readFileSync(pathOf("../../docs/tutorial.md"), "utf8")

/** Returns the output that the tutorial shows for a command. */
const outputOf = (command: string) => tutorial.split(`$ ${command}\n`)[1]!.split("\n```")[0]!

it("the tutorial shows each file completely", () => {
  for (const file of NodeFS.readdirSync(import.meta.dirname).filter((file) => !file.includes(".system."))) {
    assert.include(tutorial, `file=examples/tutorial/${file}\n${NodeFS.readFileSync(pathOf(file), "utf8")}\`\`\``, file)
  }
})

for (const file of ["join.ts", "spread.ts", "share.ts", "heal.ts", "crash.ts"]) {
  it(`${file} prints what the tutorial shows`, async () => {
    const log = vi.spyOn(console, "log").mockImplementation(() => {})
    onTestFinished(() => log.mockRestore())
    await import(/* @vite-ignore */ pathOf(file))
    assert.strictEqual(log.mock.calls.map((values) => format(...values)).join("\n"), outputOf(`node ${file}`))
  })
}

it.live("two processes of main.ts print what the tutorial shows", () =>
  Effect.gen(function*() {
    const folder = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const env = { GOSSIP_LOCAL_DIRECTORY: folder, NODE_ENV: "development" }
    const shown = outputOf(`NODE_ENV=${env.NODE_ENV} node main.ts tea`)
    const lines = shown.split("\n").map((line) => new RegExp(line.replaceAll(/[()]/g, "\\$&")))
    const tea = yield* start(pathOf("main.ts"), ["tea"], env)
    yield* tea.wrote(lines[0]!)
    yield* start(pathOf("main.ts"), ["cake"], env)
    for (const line of lines) yield* tea.wrote(line)
  }).pipe(Effect.provide(NodeServices.layer)))
