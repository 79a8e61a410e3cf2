/** Checks that `test` mirrors `src` in each package. Otherwise tests stay behind when their sources move. */
import { assert, it } from "@effect/vitest"
import { posix as Path } from "node:path"
import { findInPackages } from "../support/layout.ts"

/** Folders with these names need no sources, because they test whole clusters, or several features together. */
const withoutSources = new Set([
  "bank",
  "cluster",
  "durableSearch",
  "fixtures",
  "formats",
  "originals",
  "plainModel",
  "planted",
  "schemas",
  "suite",
  "support",
  "wire"
])

const foldersOf = (pattern: string) => new Set(findInPackages(pattern).map(Path.dirname))

it("each folder of tests has a folder of sources", () => {
  const sourceFolders = [...foldersOf("src/**/*.ts")]
  const strayFolders = [...foldersOf("test/**/*.test.ts")].filter((folder) => {
    const mirror = `${folder}/`.replace("/test/", "/src/")
    const hasSources = sourceFolders.some((sources) => `${sources}/`.startsWith(mirror))
    return !hasSources && !withoutSources.has(Path.basename(folder))
  })
  assert.deepStrictEqual(strayFolders, [])
})
