/** Type-checks and runs the examples of the documentation: see `doctest.ts`. */
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, describe, it } from "vitest"
import { extract, toModule } from "../support/doctest.ts"
import { root, runSync } from "../support/processes.ts"

const output = path.join(root, "build/doctest")

const files = fs.globSync([
  "{packages/*,lab,playground}/src/**/*.ts",
  "{README,AGENTS}.md",
  "packages/*/README.md",
  "docs/**/*.md"
], {
  cwd: root,
  exclude: (file) => file.includes("node_modules")
}).toSorted()

fs.rmSync(output, { recursive: true, force: true })
fs.mkdirSync(output, { recursive: true })
fs.writeFileSync(
  path.join(output, "tsconfig.json"),
  JSON.stringify({
    extends: "../../tsconfig.base.json",
    include: ["."],
    compilerOptions: {
      composite: false,
      incremental: false,
      noEmit: true,
      noUnusedLocals: false,
      rootDir: "../..",
      types: ["node"],
      // the examples load the sources of `promises`, which use `Promise.withResolvers`
      lib: ["ES2024"]
    }
  })
)

for (const file of files) {
  const examples = extract(file, fs.readFileSync(path.join(root, file), "utf8"))
  const tests: Array<() => void> = []
  for (const example of examples) {
    const module = path.join(output, `${file.replaceAll(/[/.]/g, "_")}_${example.line}.ts`)
    try {
      fs.writeFileSync(module, toModule(example.code, "../support/doctestAssert.ts"))
    } catch (error) {
      tests.push(() => it(example.name, () => Promise.reject(error)))
      continue
    }
    const load = () => import(/* @vite-ignore */ module)
    // a sample shows the values that a reader gets with its seed
    if (example.use === "run") tests.push(() => it(example.name, { tags: "pinned-seed" }, load))
    if (example.use === "tests") tests.push(() => describe(example.name, load))
  }
  // leave out files whose examples are only type-checked, because vitest refuses a block without tests
  if (tests.length > 0) describe(file, () => tests.forEach((test) => test()))
}

describe("README.md", () => {
  it("the README contains the same code as the quickstart", () => {
    const shown = /```ts quickstart\n([^]*?)```/.exec(fs.readFileSync(path.join(root, "README.md"), "utf8"))
    assert.strictEqual(shown?.[1], fs.readFileSync(path.join(root, "examples/quickstart/main.ts"), "utf8"))
  })
})

describe("examples in documentation", () => {
  it("the examples pass the type check", () => {
    const tsc = runSync("node", ["scripts/tsc.ts", "-p", output])
    assert.strictEqual(tsc.output, "")
    assert.strictEqual(tsc.status, 0)
  })
})

describe("the reference of metrics", () => {
  const read = (file: string) => fs.readFileSync(path.join(root, file), "utf8")
  const source = fs.globSync("packages/{cluster,core,lease,node,services,transport-udp}/src/**/*.ts", { cwd: root })
    .map(read).join("\n")

  it("explains each metric, and only metrics that exist", () => {
    const named = (text: string, pattern: RegExp) => [
      ...new Set(Array.from(text.matchAll(pattern), ([, name]) => name!))
    ]
    const rows = read("docs/reference/metrics.md").split("\n").filter((line) => line.startsWith("|"))
    assert.deepStrictEqual(
      named(rows.join("\n"), /`(gossip_\w+)`/g).toSorted(),
      named(source, /Metric\.\w+\(\s*"(gossip_\w+)"/g).toSorted()
    )
  })
})
