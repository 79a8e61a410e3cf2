/**
 * Builds the page from the folder `page`, so that a clone needs no build step.
 *
 * `pnpm build` replaces the compiled form of this module with its result. So the published package needs neither React
 * nor a bundler, and it reads no file.
 */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { build } from "rolldown"

export interface Page {
  /** One document that contains its script and its style. */
  readonly html: string
  /** A Content-Security-Policy that allows only this script, this style, and requests to the same origin. */
  readonly policy: string
}

const source = (file: string): string => fileURLToPath(new URL(`../../page/${file}`, import.meta.url))

const hash = (text: string): string => `'sha256-${createHash("sha256").update(text).digest("base64")}'`

export const load = async (): Promise<Page> => {
  const { output: [{ code }] } = await build({
    input: source("main.tsx"),
    platform: "browser",
    transform: { define: { "process.env.NODE_ENV": `"production"` }, jsx: "react-jsx" },
    checks: { moduleLevelDirective: false },
    output: { minify: true, codeSplitting: false, comments: { legal: true, annotation: false, jsdoc: false } },
    write: false
  })
  // the HTML parser would end the element at these sequences, or replace them
  const script = code.replaceAll(/<(?=\/script|!--)/gi, "\\x3c").replaceAll("\0", "\\x00")
  const style = [fileURLToPath(import.meta.resolve("uplot/dist/uPlot.min.css")), source("style.css")]
    .map((file) => readFileSync(file, "utf8").replaceAll("\r", "")).join("\n")
  return {
    html: readFileSync(source("index.html"), "utf8")
      .replace("<!-- style -->", () => `<style>${style}</style>`)
      .replace("<!-- script -->", () => `<script type="module">${script}</script>`),
    policy: [
      "default-src 'none'",
      `script-src ${hash(script)}`,
      `style-src ${hash(style)}`,
      "img-src data:",
      "connect-src 'self'",
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
      "require-trusted-types-for 'script'"
    ].join("; ")
  }
}
