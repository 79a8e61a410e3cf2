/** Projects into which the tests install. */
import { Effect, FileSystem } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"

/** pnpm runs the tests, and a new project would otherwise get that package manager. */
export const env = { npm_config_user_agent: "npm/" }

export const makeProject = Effect.fnUntraced(function*(files: Readonly<Record<string, string>> = {}) {
  const folder = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  for (const [name, text] of Object.entries(files)) {
    Fs.mkdirSync(Path.dirname(Path.join(folder, name)), { recursive: true })
    Fs.writeFileSync(Path.join(folder, name), text)
  }
  return folder
})

export const contentsOf = (folder: string): Record<string, string> =>
  Object.fromEntries(
    Fs.readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => Fs.statSync(Path.join(folder, name)).isFile())
      .map((name) => [name, Fs.readFileSync(Path.join(folder, name), "utf8")])
  )
