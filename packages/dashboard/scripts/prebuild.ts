/** A step of `pnpm build`: replaces the module that builds the page with the built page. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { load } from "../src/internal/page.ts"

const inPackage = (path: string) => new URL(`../${path}`, import.meta.url)

const licenses = ["@effect/atom-react", "effect", "react", "react-dom", "scheduler", "uplot"]
  .map((name) => `${name}:\n\n${readFileSync(inPackage(`node_modules/${name}/LICENSE`), "utf8")}`)

writeFileSync(
  inPackage("dist/internal/page.js"),
  `/*! The page contains these packages.\n\n${licenses.join("\n")}*/\n` +
    `export const load = async () => (${JSON.stringify(await load())})\n`
)
rmSync(inPackage("dist/internal/page.js.map"), { force: true })
