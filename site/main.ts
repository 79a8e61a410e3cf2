/**
 * `pnpm site` serves the site, and shows changes of the documents at once. `pnpm site build` writes it to `build/site`.
 *
 * `--keep-reference` reuses the reference of the last run, which saves the time of TypeDoc.
 */
import { execFileSync } from "node:child_process"
import * as fs from "node:fs"
import * as path from "node:path"
import { parseArgs } from "node:util"
import { build, createServer } from "vitepress"
import { checkNavigation, collectPages, copyDocument, documents, referenceFolder, root, sourceFolder } from "./pages.ts"

const { positionals: [command = "serve"], values } = parseArgs({
  allowPositionals: true,
  options: { "keep-reference": { type: "boolean" } }
})
if (command !== "serve" && command !== "build") throw new Error(`Unknown command "${command}". Use serve or build`)

const run = (script: string, ...args: ReadonlyArray<string>) =>
  execFileSync(process.execPath, [script, ...args], { cwd: root, stdio: ["ignore", "ignore", "inherit"] })

checkNavigation()
if (!values["keep-reference"] || !fs.existsSync(referenceFolder)) {
  console.log("Writing the reference")
  run("site/reference/main.ts")
}
collectPages()
run("site/playground/scripts/main.ts", "--no-open", "--out", path.join(sourceFolder, "public/play/index.html"))

if (command === "build") {
  await build(import.meta.dirname)
  console.log(`The site is in ${path.join(root, "build/site")}`)
} else {
  for (const file of documents) fs.watchFile(path.join(root, file), { interval: 500 }, () => copyDocument(file))
  const server = await createServer(import.meta.dirname, { host: "127.0.0.1" })
  await server.listen()
  console.log(`The site is at ${server.resolvedUrls?.local[0]}`)
}
