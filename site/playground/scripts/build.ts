/** Builds the playground as one HTML document, with its script, its worker and its style. */
import { fileURLToPath } from "node:url"
import { assemble, bundle } from "../../../packages/dashboard/src/internal/page.ts"

const source = (file: string): string => fileURLToPath(new URL(`../src/${file}`, import.meta.url))

export const build = async (): Promise<string> => {
  // a page from a file cannot start a module as its worker, and only modules have `import.meta`
  const worker = await bundle(source("worker.ts"), { "import.meta": "{}" })
  const script = await bundle(source("main.tsx"), { WORKER_SOURCE: JSON.stringify(worker) })
  const { html, policy } = assemble(script, [source("style.css")])
  // A static host sends no policy, so the document contains it. The page may start its worker, and request nothing.
  const rules = [
    ...policy.split("; ").filter((rule) => /^(default|script|style|img)-src /.test(rule)),
    "worker-src blob:"
  ]
  const head = `<meta http-equiv="Content-Security-Policy" content="${rules.join("; ")}">`
  return html
    .replace(/<title>.*?<\/title>/, `${head}<title>Playground · effect-gossip</title>`)
    .replace(/<noscript>[^<]*<\/noscript>/, "<noscript>The playground needs JavaScript.</noscript>")
}
