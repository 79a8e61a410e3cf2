/** Finds the public modules of the packages. A module is public if the `exports` of the `package.json` contain it. */
import * as fs from "node:fs"
import * as path from "node:path"

const root = path.join(import.meta.dirname, "../..")

/** Modules that are imported from the same place, for example from `@effect-gossip/core`. */
export interface ModuleGroup {
  readonly name: string
  readonly description: string | undefined
  readonly modules: ReadonlyArray<PublicModule>
}

export interface PublicModule {
  readonly name: string
  /** Path of the source file, relative to the repository. */
  readonly file: string
  /** The import statement that users write. */
  readonly statement: string
}

const isPublic = (specifier: string): boolean => {
  try {
    import.meta.resolve(specifier)
    return true
  } catch {
    return false
  }
}

const readPackage = (directory: string): ReadonlyArray<ModuleGroup> => {
  const source = path.join(root, "packages", directory, "src")
  const manifest = JSON.parse(fs.readFileSync(path.join(source, "../package.json"), "utf8"))
  const files = fs.globSync("**/*.ts", { cwd: source }).toSorted()

  // maps each module to the import path of the `index.ts` that exports it; `src/index.ts` takes precedence
  const barrels = new Map<string, string>()
  for (const barrel of ["index.ts", ...files.filter((file) => file.endsWith("/index.ts"))]) {
    const folder = path.dirname(barrel)
    const text = fs.readFileSync(path.join(source, barrel), "utf8")
    for (const [, target = ""] of text.matchAll(/^export \* as .*"(.*)"/gm)) {
      const file = path.join(folder, target)
      if (!barrels.has(file)) barrels.set(file, path.posix.join(manifest.name, folder))
    }
  }

  // the names of modules for applications start with a capital letter, unlike `index.ts` and `testing.ts`
  const modules = files.filter((file) => /(^|\/)[A-Z]\w*\.ts$/.test(file)).flatMap((file) => {
    const specifier = `${manifest.name}/${file.replace(/\.ts$/, "")}`
    if (!isPublic(specifier)) return []
    const name = path.basename(file, ".ts")
    const barrel = barrels.get(file)
    const statement = barrel === undefined
      ? `import * as ${name} from "${specifier}"`
      : `import { ${name} } from "${barrel}"`
    return [{
      name,
      file: path.posix.join("packages", directory, "src", file),
      statement,
      group: barrel ?? manifest.name
    }]
  }).toSorted((a, b) => a.name < b.name ? -1 : 1)

  return [...new Set([manifest.name, ...barrels.values()])].map((name) => ({
    name,
    description: name === manifest.name ? manifest.description : undefined,
    modules: modules.filter(({ group }) => group === name)
  }))
}

export const groups: ReadonlyArray<ModuleGroup> = ["core", "transport-udp", "cluster", "services", "testkit"].flatMap(
  readPackage
)
