/**
 * An oxlint plugin that checks the direction of imports: `rooms/direction` and `rooms/pure-state-machines`.
 *
 * The source files are divided into groups called rooms. A file belongs to the first room below whose pattern matches
 * its path. A file may import only from the rooms and packages that are listed for its room. `import()`,
 * `export ... from` and `import type` count as imports.
 */
import * as fs from "node:fs"
import * as path from "node:path"

interface Room {
  readonly name: string
  /** Matches the paths of files, relative to the repository. */
  readonly files: RegExp
  /** Names of other rooms from which files of this room may import. */
  readonly rooms: ReadonlyArray<string>
  /** Matches the packages that files of this room may import. */
  readonly packages: RegExp
  readonly why: string
}

const effect = /^effect(\/|$)/
const effectAndCore = /^(effect|@effect-gossip\/core)(\/|$)/

/**
 * The files of the application layer, which is above the protocols. These files are the public services in `core/src`
 * and in its folders, and the internal modules of these services. All other modules directly in `core/src`, such as
 * `Transport`, belong to the room `core/edge`.
 */
const application = new RegExp(
  "^packages/core/src/(" + [
    "(index|testing|Gossip|GossipHttp|MemberRpc|Topic|ReplicatedMap|ReplicatedCrdt|Presence)\\.ts$",
    "membership/(index|Membership|MembershipProtocol|Metadata|KeyValues|PhiDetector|Quorum)\\.ts$",
    "membership/(Swim|Heartbeat|ClusterBus)\\.ts$",
    "channel/Channels\\.ts$",
    "broadcast/(index|Broadcast|GossipError)\\.ts$",
    "security/Keyring\\.ts$",
    "lease/Lease\\.ts$",
    "replication/(index|ReplicaStore|Replica|GossipError)\\.ts$",
    "(membership|broadcast|replication)/internal/(service|store)/"
  ].join("|") + ")"
)

const edge = ["core/edge", "core/wire", "core/transport"]

const protocolNames = ["membership", "broadcast", "replication", "lease", "channel"]

const protocols: ReadonlyArray<Room> = protocolNames.map((name) => ({
  name: `core/${name}`,
  files: new RegExp(`^packages/core/src/${name}/`),
  rooms: [...edge, "core/node/Protocol"],
  packages: effect,
  why: "a protocol may use the edge and node/Protocol.ts, and no other protocol"
}))

export const rooms: ReadonlyArray<Room> = [
  {
    name: "core/application",
    files: application,
    rooms: [...edge, "core/node/Protocol", ...protocols.map((room) => room.name), "core/node"],
    packages: effect,
    why: "core depends only on effect"
  },
  {
    name: "core/wire",
    files: /^packages\/core\/src\/wire\//,
    rooms: ["core/edge"],
    packages: effect,
    why: "the edge does not depend on the code that uses it"
  },
  ...protocols,
  {
    name: "core/node/Protocol",
    files: /^packages\/core\/src\/node\/Protocol\.ts$/,
    rooms: ["core/edge", "core/wire"],
    packages: effect,
    why: "the interface between node and protocols depends on neither"
  },
  {
    name: "core/node",
    files: /^packages\/core\/src\/node\//,
    rooms: [...edge, "core/node/Protocol"],
    packages: effect,
    why: "the node runs any Protocol, and depends on none of them"
  },
  {
    name: "core/transport",
    files: /^packages\/core\/src\/Transport\.ts$/,
    rooms: ["core/edge", "core/wire"],
    packages: effect,
    why: "the edge does not depend on the code that uses it"
  },
  {
    name: "core/edge",
    files: /^packages\/core\/src\//,
    rooms: ["core/wire", "core/transport"],
    packages: effect,
    why: "the file belongs to the edge, because scripts/lint/rooms.ts does not list it as application"
  },
  {
    name: "testkit's edge to vitest",
    files: /^packages\/testkit\/src\/Vitest\.ts$/,
    rooms: ["testkit"],
    packages: /^(effect|@effect-gossip\/core|@effect\/vitest|vitest|@effect\/platform-node)(\/|$)/,
    why: "this module may use core, effect, vitest and, for files, @effect/platform-node"
  },
  {
    name: "testkit's conformance suites",
    files: /^packages\/testkit\/src\/(?:\w+Suite\.ts|internal\/(?:\w+Suite\/|conformance\.ts$))/,
    rooms: ["testkit"],
    packages: /^(effect|@effect-gossip\/core|@effect\/vitest)(\/|$)/,
    why: "a conformance suite may use core, effect and @effect/vitest"
  },
  {
    name: "testkit",
    files: /^packages\/testkit\/src\//,
    rooms: [],
    packages: effectAndCore,
    why: "testkit depends on core's public modules and effect"
  },
  {
    name: "transport-udp",
    files: /^packages\/transport-udp\/src\//,
    rooms: [],
    packages: /^(effect|@effect-gossip\/core|@effect\/platform-node)(\/|$)|^node:/,
    why: "transport-udp depends on core's public modules, effect and @effect/platform-node"
  },
  {
    name: "cluster",
    files: /^packages\/cluster\/src\//,
    rooms: [],
    packages: /^(effect|@effect-gossip\/(core|testkit))(\/|$)/,
    why: "cluster depends on the public modules of core and testkit, and on effect"
  },
  {
    name: "core's tests",
    files: /^packages\/core\/test\//,
    rooms: [...edge, "core/node", "core/node/Protocol", "core/application", ...protocols.map((room) => room.name)],
    packages: /^(effect|@effect-gossip\/(core|testkit)|@effect\/vitest|vitest)(\/|$)/,
    why: "core's tests run on every platform of core"
  },
  {
    name: "testkit's tests",
    files: /^packages\/testkit\/test\//,
    rooms: ["testkit", "testkit's conformance suites", "testkit's edge to vitest"],
    packages: /^(effect|@effect-gossip\/(core|testkit)|@effect\/vitest|vitest)(\/|$)/,
    why: "testkit's tests run on every platform of core"
  }
]

const roomOf = (file: string): Room | undefined => rooms.find((room) => room.files.test(file))

const resolve = (file: string, specifier: string): string => path.posix.join(path.posix.dirname(file), specifier)

/** Returns why `file` may not import `specifier`, or `undefined` if it may. Paths are relative to the repository. */
export const objection = (file: string, specifier: string): string | undefined => {
  const from = roomOf(file)
  if (from === undefined) return undefined
  if (!specifier.startsWith(".")) {
    if (from.packages.test(specifier)) {
      return specifier === "effect" && file.includes("/src/")
        ? `Import the module itself, as in: import * as Effect from "effect/Effect"`
        : undefined
    }
    return `"${specifier}" may not be imported here (${from.why})`
  }
  const room = roomOf(resolve(file, specifier))
  if (room === undefined) return `"${specifier}" is outside of this package (${from.why})`
  if (room.name === from.name || from.rooms.includes(room.name)) return undefined
  return `${room.name} may not be imported from ${from.name} (${from.why})`
}

/** The state machines. These modules and all their imports must be pure. */
const stateMachines = new RegExp(`^packages/core/src/(${protocolNames.join("|")})/internal/(?!service/|store/)`)

/**
 * Effect's modules for plain values. State machines may import no other modules of Effect, so that they cannot run
 * effects, read the time, draw random numbers or wait.
 */
const plainValues = new Set([
  "Array BigDecimal BigInt Boolean Brand Bytes ByteSize Chunk Combiner Data Duration Equal Equivalence Filter",
  "Formatter Function Graph Hash HashMap HashRing HashSet Inspectable Iterable Match MutableHashMap MutableHashSet",
  "MutableList MutableRef Newtype NonEmptyIterable Number Optic Option Order Ordering Pipeable Predicate PrimaryKey",
  "Record Reducer RegExp Result Schema SchemaGetter SchemaIssue SchemaTransformation String Struct Symbol Trie Tuple",
  "Types UndefinedOr Unify Utils encoding/Base64 encoding/SchemaBinary net/Host net/NetAddress"
].flatMap((names) => names.split(" ").map((name) => `effect/${name}`)))

const valueImport = /^(?:import|export)\s(?!\s*type\s)(?:[^"';]*?\sfrom\s)?\s*"([^"]+)"/gm

/** Returns the chain of imports from `file` to a module that is not pure, or `undefined`. */
const impurity = (cwd: string, file: string, specifier: string, seen: Set<string>): string | undefined => {
  if (!specifier.startsWith(".")) return plainValues.has(specifier) ? undefined : specifier
  const to = resolve(file, specifier)
  if (seen.has(to) || !fs.existsSync(path.join(cwd, to))) return undefined
  seen.add(to)
  if (stateMachines.test(to)) return undefined // that module is checked separately
  for (const [, next = ""] of fs.readFileSync(path.join(cwd, to), "utf8").matchAll(valueImport)) {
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
  meta: { name: "rooms" },
  rules: {
    direction: rule(objection),
    "pure-state-machines": rule((file, specifier, node, cwd) => {
      if (!stateMachines.test(file)) return undefined
      if (node.importKind === "type" || node.exportKind === "type" || node.type === "TSImportType") return undefined
      const found = impurity(cwd, file, specifier, new Set())
      return found === undefined
        ? undefined
        : `A state machine may import plain values only: time and chance come in as arguments (imports ${found})`
    })
  }
}

export default plugin
