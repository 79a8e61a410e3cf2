/** Checks the commands of the lab that three pages recommend. It does not run the experiments. */
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import * as fs from "node:fs"
import { runCommand } from "./support/runCommand.ts"

for (const file of ["docs/performance.md", "docs/concepts.md", "lab/README.md"]) {
  it.live(`${file} uses only commands and flags that the lab has`, () =>
    Effect.gen(function*() {
      const text = fs.readFileSync(new URL(`../../${file}`, import.meta.url), "utf8")
      const commands = [...text.matchAll(/pnpm lab ([\w-]+)([^`\n]*)/g)]
      assert.isNotEmpty(commands)
      for (const [line, name = "", rest = ""] of commands) {
        const { stdout } = yield* runCommand(name, "--help")
        assert.include(stdout, `lab ${name} [flags]`, line)
        for (const [flag] of rest.matchAll(/--(?!help)\w+/g)) assert.include(stdout, `  ${flag} `, line)
      }
    }))
}
