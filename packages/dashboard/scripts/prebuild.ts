/** The last step of `pnpm build`: replaces the module that builds the page with the built page. */
import { rmSync, writeFileSync } from "node:fs"
import { load } from "../src/internal/page.ts"

const compiled = (file: string) => new URL(`../dist/internal/${file}`, import.meta.url)

writeFileSync(compiled("page.js"), `export const load = async () => (${JSON.stringify(await load())})\n`)
rmSync(compiled("page.js.map"), { force: true })
