/**
 * Tests that `pnpm check` rejects Node.js and browser globals in core and testkit, and reports Effect's diagnostics.
 */
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, describe, it } from "vitest"
import { root, runSync } from "../support/processes.ts"

const check = (packageName: string, code: string): string => {
  const directory = path.join(root, "build/check", packageName)
  fs.rmSync(directory, { recursive: true, force: true })
  fs.mkdirSync(directory, { recursive: true })
  fs.writeFileSync(path.join(directory, "Fixture.ts"), code)
  fs.writeFileSync(
    path.join(directory, "tsconfig.json"),
    JSON.stringify({
      extends: `../../../packages/${packageName}/tsconfig.src.json`,
      include: [".", "../../../packages/core/web.d.ts"],
      references: [],
      compilerOptions: { rootDir: ".", outDir: "out", tsBuildInfoFile: "out/tsbuildinfo" }
    })
  )
  return runSync("node", ["scripts/tsc.ts", "-p", directory]).stdout
}

describe("pnpm check", () => {
  for (const name of ["core", "testkit"]) {
    it(`rejects Node.js and browser globals in ${name}`, () => {
      const globals = ["process", "Buffer", "setTimeout", "performance", "console", "document", "fetch", "crypto"]
      const report = check(name, globals.map((name) => `export const ${name}_ = ${name}`).join("\n"))
      for (const [index, global] of globals.entries()) {
        assert.match(
          report,
          new RegExp(`Fixture\\.ts\\(${index + 1},\\d+\\): error TS\\d+: Cannot find name '${global}'`)
        )
      }
    })

    it(`accepts the globals that every host provides in ${name}`, () => {
      assert.strictEqual(check(name, "export const bytes: Uint8Array = new TextEncoder().encode(\"x\")\n"), "")
    })
  }

  it("reports Effect's diagnostics", () => {
    const report = check(
      "core",
      `import * as Effect from "effect/Effect"
export const f = Effect.gen(function*() {
  yield* Effect.void
  Effect.log("never run")
  yield Effect.void
})
`
    )
    assert.include(report, "effect(floatingEffect)")
    assert.include(report, "effect(missingStarInYieldEffectGen)")
  })
})
