/**
 * An oxlint plugin that checks imports by folder: `imports/direction` and `imports/pure-state-machines`. `import()`,
 * `export ... from` and `import type` count as imports. All paths are relative to the repository.
 */
import * as fs from "node:fs"
import * as path from "node:path"

const protocols = ["membership", "broadcast", "replication", "presence", "lease", "propagation"]

/** The folders that run the protocols. A protocol may not import them. */
const runtime = ["node", "link"]

/** The folders of `core/src/internal`. A folder may import only from the lines below its own. */
const levels: ReadonlyArray<ReadonlyArray<string>> = [
  ["services"],
  protocols,
  ["node"],
  ["link"],
  ["reconciliation", "crdt", "store", "security", "comparison"],
  ["base"]
]

/** The folders with state machines. Their modules and all imports of these modules must be pure. */
const pureFolders = [...protocols, "reconciliation", "crdt"]

const core = ["effect", "@effect-gossip/core"]

/** The packages that a file may import. The first pattern that matches its path applies. */
const dependencies: ReadonlyArray<readonly [files: RegExp, packages: ReadonlyArray<string>]> = [
  [/^packages\/core\/src\//, ["effect", "@noble"]],
  [/^packages\/testkit\/src\/Vitest\.ts/, [...core, "@effect/vitest", "vitest", "@effect/platform-node"]],
  [/^packages\/testkit\/src\/(internal\/)?(\w+Suite|conformance)\b/, [...core, "@effect/vitest"]],
  [/^packages\/(testkit|services)\/src\//, core],
  [/^packages\/node\/src\//, [
    ...core,
    "@effect-gossip/transport-udp",
    "@effect/platform-node",
    "@effect/sql-sqlite-node",
    "node"
  ]],
  [/^packages\/cli\/src\//, [
    ...core,
    "@effect-gossip/dashboard",
    "@effect-gossip/node",
    "@effect/platform-node",
    "node"
  ]],
  [/^packages\/transport-udp\/src\//, [...core, "@effect/platform-node", "node"]],
  // only a clone runs the bundler: see `packages/dashboard/src/internal/page.ts`
  [/^packages\/dashboard\/src\//, [...core, "rolldown", "node:crypto", "node:fs", "node:url"]],
  [/^packages\/cluster\/src\//, [...core, "@effect-gossip/testkit"]],
  // these tests run on every platform of core
  [
    /^packages\/(core|testkit)\/test\/(?!.*(\.system\.test\.ts|fixtures\/))/,
    [...core, "@noble", "@effect-gossip/testkit", "@effect/vitest", "vitest"]
  ]
]

const anyImport = /^(?:import|export)\s(?:[^"';]*?\sfrom\s)?\s*"([^"]+)"/gm
const valueImport = /^(?:import|export)\s(?!\s*type\s)(?:[^"';]*?\sfrom\s)?\s*"([^"]+)"/gm

const importsOf = (cwd: string, file: string, pattern: RegExp): ReadonlyArray<string> =>
  fs.existsSync(path.join(cwd, file))
    ? Array.from(fs.readFileSync(path.join(cwd, file), "utf8").matchAll(pattern), ([, specifier]) => specifier!)
    : []

const resolve = (file: string, specifier: string): string => path.posix.join(path.posix.dirname(file), specifier)

const folderOf = (file: string): string | undefined => /^packages\/core\/src\/internal\/([^/]+)/.exec(file)?.[1]

const levelOf = (folder: string): number => levels.findIndex((level) => level.includes(folder))

const packagesOf = (file: string) => dependencies.find(([files]) => files.test(file))?.[1]

const mayImport = (from: string, to: string): boolean =>
  from === to || (levelOf(to) > levelOf(from) && !(protocols.includes(from) && runtime.includes(to)))

/**
 * Returns the folder of an internal module. A public module counts as all folders that it imports, so every folder may
 * import a basic module such as `Address`.
 */
const foldersOf = (cwd: string, file: string, seen = new Set<string>()): ReadonlyArray<string> => {
  const folder = folderOf(file)
  if (folder !== undefined) return [folder]
  if (seen.has(file)) return []
  seen.add(file)
  return importsOf(cwd, file, anyImport)
    .filter((specifier) => specifier.startsWith("."))
    .flatMap((specifier) => foldersOf(cwd, resolve(file, specifier), seen))
}

const checkFolders = (cwd: string, file: string, target: string): string | undefined => {
  const from = folderOf(file)
  if (from === undefined) return undefined
  if (levelOf(from) === -1) return `internal/${from} has no level: see scripts/lint/imports.ts`
  const wrong = foldersOf(cwd, target).find((to) => !mayImport(from, to))
  return wrong && `${from}/ may not depend on ${wrong}/: see "Folders" in docs/architecture.md`
}

const direction: Check = (file, specifier, _, cwd) => {
  const packages = packagesOf(file)
  if (packages === undefined) return undefined
  const isSource = file.includes("/src/")
  if (!specifier.startsWith(".")) {
    if (specifier === "effect" && isSource) return `Import the module itself: import * as Effect from "effect/Effect"`
    return packages.some((name) => new RegExp(`^${name}([/:]|$)`).test(specifier))
      ? undefined
      : `"${specifier}" may not be imported here. This file may use ${packages.join(", ")}`
  }
  const target = resolve(file, specifier)
  const home = file.split("/", isSource ? 3 : 2).join("/")
  if (!target.startsWith(`${home}/`)) return `"${specifier}" is outside of ${home}`
  const extra = isSource ? packagesOf(target)?.find((name) => !packages.includes(name)) : undefined
  if (extra !== undefined) return `"${specifier}" can load ${extra}, which this file may not use`
  return checkFolders(cwd, file, target)
}

const isStateMachine = (file: string): boolean => pureFolders.includes(folderOf(file) ?? "")

/**
 * Effect's modules for plain values. State machines may import no other modules of Effect, so that they cannot run
 * effects, read the time, draw random numbers or wait.
 */
const plainValues = new Set([
  "Array BigDecimal BigInt Boolean Brand Bytes ByteSize Chunk Combiner Data Duration Equal Equivalence Filter",
  "Formatter Function Graph Hash HashMap HashRing HashSet Inspectable Iterable Match MutableHashMap MutableHashSet",
  "MutableList MutableRef Newtype NonEmptyIterable Number Optic Option Order Ordering Pipeable Predicate PrimaryKey",
  "Record Reducer RegExp Result Schema SchemaGetter SchemaIssue SchemaTransformation String Struct Symbol Trie Tuple",
  "Types UndefinedOr Unify Utils encoding/Base64 encoding/Hex encoding/SchemaBinary net/Host net/NetAddress"
].flatMap((names) => names.split(" ").map((name) => `effect/${name}`)))

/** Returns the chain of imports from `file` to a module that is not pure, or `undefined`. */
const impurity = (cwd: string, file: string, specifier: string, seen: Set<string>): string | undefined => {
  if (specifier.startsWith("@noble/hashes/")) return undefined
  if (!specifier.startsWith(".")) return plainValues.has(specifier) ? undefined : specifier
  const to = resolve(file, specifier)
  if (seen.has(to)) return undefined
  seen.add(to)
  if (isStateMachine(to)) return undefined // that module is checked separately
  for (const next of importsOf(cwd, to, valueImport)) {
    const found = impurity(cwd, to, next, seen)
    if (found !== undefined) return `${path.posix.relative("packages/core/src", to)} → ${found}`
  }
  return undefined
}

interface Node {
  readonly source?: { readonly type: string; readonly value?: unknown } | null
  readonly importKind?: "type" | "value"
  readonly exportKind?: "type" | "value"
  readonly type: string
}

interface Context {
  readonly filename: string
  readonly cwd: string
  report(options: { readonly node: unknown; readonly message: string }): void
}

type Check = (file: string, specifier: string, node: Node, cwd: string) => string | undefined

const rule = (check: Check) => ({
  create: (context: Context) => {
    const file = path.relative(context.cwd, context.filename).split(path.sep).join("/")
    const visit = (node: Node): void => {
      if (typeof node.source?.value !== "string") return
      const message = check(file, node.source.value, node, context.cwd)
      if (message !== undefined) context.report({ node, message })
    }
    return {
      ImportDeclaration: visit,
      ImportExpression: visit,
      ExportNamedDeclaration: visit,
      ExportAllDeclaration: visit,
      TSImportType: visit
    }
  }
})

const plugin = {
  meta: { name: "imports" },
  rules: {
    direction: rule(direction),
    "pure-state-machines": rule((file, specifier, node, cwd) => {
      if (!isStateMachine(file)) return undefined
      if (node.importKind === "type" || node.exportKind === "type" || node.type === "TSImportType") return undefined
      const found = impurity(cwd, file, specifier, new Set())
      return found === undefined
        ? undefined
        : `A state machine may import plain values only: time and chance come in as arguments (imports ${found})`
    })
  }
}

export default plugin
