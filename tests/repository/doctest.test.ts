import * as Option from "effect/Option"
import { assert, describe, expect, it } from "vitest"
import { extract, toModule, variablesOf } from "../support/doctest.ts"
import { assertEqual } from "../support/doctestAssert.ts"

const fence = "```"

describe("doctest", () => {
  it("extracts marked blocks from doc comments and Markdown", () => {
    const source = [
      "const fence = 1",
      "/**",
      " * Adds.",
      " *",
      ` * ${fence}ts import.meta.vitest name="adds"`,
      " * const x = {",
      " *   a: 1 }",
      ` * ${fence}`,
      " *",
      ` * ${fence}ts`,
      " * unmarked()",
      ` * ${fence}`,
      " */",
      `// ${fence}ts import.meta.vitest`
    ].join("\n")
    assert.deepStrictEqual(extract("x.ts", source), [
      {
        line: 5,
        name: "adds",
        code: "const x = {\n  a: 1 }\n",
        use: "run",
        section: source.slice(source.indexOf("/**"), source.indexOf("*/") + 2)
      }
    ])
    const markdown = `# Title\n\n${fence}ts import.meta.vitest check\nserve()\n${fence}\n\n${fence}sh\nls\n${fence}\n
${fence}ts import.meta.vitest tests name="a check"\nit()\n${fence}\n`
    assert.deepStrictEqual(extract("x.md", markdown), [
      { line: 3, name: "line 3", code: "serve()\n", use: "check", section: markdown },
      { line: 11, name: "a check", code: "it()\n", use: "tests", section: markdown }
    ])
  })

  it("gives a sample NODE_ENV only if its own section names it", () => {
    const sample = `${fence}ts import.meta.vitest\nrun()\n${fence}\n`
    const page = `# Title\n${sample}## Maps\n${sample}Run it with NODE_ENV=development.\n### Topics\n${sample}`
    const modes = extract("x.md", page).map((example) => variablesOf(example).NODE_ENV)
    assert.deepStrictEqual(modes, [undefined, "development", undefined])
  })

  it("turns `// =>` into assertions", () => {
    const code = "const a = f(1) // => 1\ng({\n  a\n}) // => [a, \"// no\"]\n// a comment"
    assert.strictEqual(
      toModule(code, "./assert.ts"),
      [
        "import { assertEqual } from \"./assert.ts\"",
        "const a = f(1) ;assertEqual(a,  1)",
        ";assertEqual(g({",
        "  a",
        "}),  [a, \"// no\"])",
        "// a comment"
      ].join("\n")
    )
  })

  it("refuses `// =>` if no expression precedes it", () => {
    expect(() => toModule("// => 1", "")).toThrow("must follow")
    expect(() => toModule("const x = 1\n// => 1", "")).toThrow("must follow")
    expect(() => toModule("const { x } = y // => 1", "")).toThrow("must follow")
    expect(() => toModule("f(() => {\n  g() // => 1\n})", "")).toThrow("must follow")
  })

  it("compares arrays, objects and Effect's data types by value", () => {
    assertEqual(Option.some([1, { a: 2 }]), Option.some([1, { a: 2 }]))
    expect(() => assertEqual(Option.some(1), Option.some(2))).toThrow()
    expect(() => assertEqual(1, "1")).toThrow()
    expect(() => assertEqual(Option.none(), undefined)).toThrow()
  })
})
