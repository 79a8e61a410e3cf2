/**
 * `pnpm build`: writes the folder `dist` of each package. TypeScript writes the typings, and `bundle.ts` the JavaScript.
 * A package that needs another kind of bundle writes it with its own program `scripts/bundle.ts`.
 */
import { execFileSync } from "node:child_process"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { packageFolders } from "../../tests/support/layout.ts"
import { root } from "../../tests/support/processes.ts"
import { bundlePackage, ownBundler } from "./bundle.ts"

const run = (program: string, ...args: Array<string>) => execFileSync(program, args, { cwd: root, stdio: "inherit" })

const folders = packageFolders.map((folder) => Path.join(root, folder))

for (const folder of folders) {
  Fs.rmSync(Path.join(folder, "dist"), { recursive: true, force: true })
  Fs.rmSync(Path.join(folder, "build/dist.tsbuildinfo"), { force: true })
}

run(Path.join(root, "node_modules/.bin/tsc"), "-b", "tsconfig.build.json")

for (const folder of folders) {
  const program = Path.join(folder, ownBundler)
  if (Fs.existsSync(program)) run(process.execPath, program)
  else await bundlePackage(folder, Path.join(folder, "dist"))
}
