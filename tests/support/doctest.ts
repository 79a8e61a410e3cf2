/**
 * Turns examples in the documentation into modules, so that tests can type-check and run them.
 *
 * An example is a fenced block in a doc comment or a Markdown file. The first line of an example contains "ts
 * import.meta.vitest". Each example is run as a test. If the fence also contains the word `check`, the example is only
 * type-checked, for example because it runs forever. With the word `tests`, the example defines tests itself.
 * `name="..."` sets the name of the test. As in Effect's own documentation, `// =>` is an assertion:
 *
 *     Option.map(Option.some(1), (n) => n + 1) // => Option.some(2)
 *     const n = await Effect.runPromise(Effect.succeed(1)) // => 1
 *
 * The value before the comment must equal the expression after it.
 */
import { parseAst } from "vitest/node"

export interface Example {
  /** Line number of the opening fence, from 1. */
  readonly line: number
  readonly name: string
  readonly code: string
  /** `run`: run as a test. `tests`: defines tests itself. `check`: only type-checked. */
  readonly use: "run" | "tests" | "check"
  /** The text that tells a reader how to run the example: its section of a page, or its doc comment. */
  readonly section: string
}

/** Returns whether an example starts a node on real sockets, which reads the variables of its process. */
export const hasRealNode = ({ code }: Example): boolean => /\b(NodeGossip|LeaseNode)\.layer\(|\bawait join\(/.test(code)

/** Returns the `NODE_ENV` with which a reader runs an example. Vitest's own value would hide a missing instruction. */
export const variablesOf = ({ section }: Example): { readonly NODE_ENV: string | undefined } => ({
  NODE_ENV: section.includes("NODE_ENV=development") ? "development" : undefined
})

const docComment = /\/\*\*[\s\S]*?\*\//g
const fence = /^[ \t]*(?:\* ?)?```ts[ \t]+(import\.meta\.vitest.*)\n([\s\S]*?)^[ \t]*(?:\* ?)?```/gm

const lineAt = (text: string, index: number): number => text.slice(0, index).split("\n").length

const sectionAt = (page: string, index: number): string => {
  const headings = Array.from(page.matchAll(/^#{2,} /gm), (heading) => heading.index)
  return page.slice(headings.findLast((start) => start <= index), headings.find((start) => start > index))
}

export const extract = (file: string, text: string): ReadonlyArray<Example> => {
  const isMarkdown = file.endsWith(".md")
  const comments = isMarkdown ? [{ 0: text, index: 0 }] : [...text.matchAll(docComment)]
  return comments.flatMap((comment) =>
    [...comment[0].matchAll(fence)].map(({ 1: opening = "", 2: body = "", index }) => {
      const line = lineAt(text, comment.index + index)
      const name = /name="([^"]*)"/.exec(opening)
      const info = opening.replace(name?.[0] ?? "", "")
      return {
        line,
        name: name?.[1] ?? `line ${line}`,
        code: isMarkdown ? body : body.replace(/^[ \t]*\* ?/gm, ""),
        use: / check\b/.test(info) ? "check" : / tests\b/.test(info) ? "tests" : "run",
        section: isMarkdown ? sectionAt(text, index) : comment[0]
      }
    })
  )
}

interface Statement {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly expression?: { readonly start: number; readonly end: number }
  readonly declarations?: ReadonlyArray<{ readonly id: { readonly name?: string } }>
}

/**
 * Returns the source of a module with the code of an example, in which each `// =>` is replaced by an assertion. Throws
 * for a `// =>` that does not follow an expression.
 */
export const toModule = (code: string, assertions: string): string => {
  const statements = parseAst(code, { lang: "ts" }).body as ReadonlyArray<unknown> as ReadonlyArray<Statement>
  const markers = [...code.matchAll(/\/\/ =>(.*)$/gm)]
  let module = code
  // Replace the last marker first, so that the positions of the other markers stay valid.
  for (const { 0: marker, 1: expected = "", index } of markers.toReversed()) {
    const statement = statements.findLast(({ end }) => end <= index)
    const isBehind = statement !== undefined && /^;?[ \t]*$/.test(code.slice(statement.end, index))
    const name = statement?.declarations?.length === 1 ? statement.declarations[0]?.id.name : undefined
    const after = module.slice(index + marker.length)
    if (isBehind && statement.expression !== undefined) {
      const actual = code.slice(statement.expression.start, statement.expression.end)
      module = `${module.slice(0, statement.start)};assertEqual(${actual}, ${expected})${after}`
    } else if (isBehind && name !== undefined) {
      module = `${module.slice(0, index)};assertEqual(${name}, ${expected})${after}`
    } else {
      throw new Error(`"${marker}" must follow an expression or the declaration of one constant, on the same line`)
    }
  }
  return `import { assertEqual } from "${assertions}"\n${module}`
}
