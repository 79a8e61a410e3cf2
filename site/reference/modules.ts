/** Finds the public modules of the packages, and divides them into the two parts of the reference. */
import * as fs from "node:fs"
import * as path from "node:path"

const root = path.join(import.meta.dirname, "../..")

export interface PublicModule {
  readonly name: string
  /** Name of the package, such as `@effect-gossip/core`. */
  readonly packageName: string
  /** Path of the source file, relative to the repository. */
  readonly file: string
  /** The import statement that users write. */
  readonly statement: string
}

export interface ModuleGroup {
  readonly title: string
  readonly modules: ReadonlyArray<PublicModule>
}

const readPackage = (directory: string): ReadonlyArray<PublicModule> => {
  const source = path.join(root, "packages", directory, "src")
  const packageName: string = JSON.parse(fs.readFileSync(path.join(source, "../package.json"), "utf8")).name
  const index = fs.readFileSync(path.join(source, "index.ts"), "utf8")
  // the names of modules start with a capital letter, unlike `index.ts` and `testing.ts`
  const files = fs.readdirSync(source, { recursive: true, encoding: "utf8" }).map((file) => file.replaceAll("\\", "/"))
  return files.filter((file) => /^(?!internal\/)([a-z]+\/)?[A-Z]\w*\.ts$/.test(file)).toSorted().map((file) => {
    const name = path.basename(file, ".ts")
    const statement = index.includes(`"./${file}"`)
      ? `import { ${name} } from "${packageName}"`
      : `import * as ${name} from "${packageName}/${file.replace(/\.ts$/, "")}"`
    return { name, packageName, file: path.posix.join("packages", directory, "src", file), statement }
  })
}

/** The package `promises` exports names instead of modules, so each page shows the name that users import first. */
const promises: ReadonlyArray<PublicModule> = [
  { name: "Join", file: "Join", imported: "{ join }", subpath: "" },
  { name: "GossipNode", file: "GossipNode", imported: "type { GossipNode }", subpath: "" },
  { name: "GossipError", file: "GossipError", imported: "{ GossipError }", subpath: "" },
  { name: "SocketIo", file: "socket.io", imported: "{ createAdapter }", subpath: "/socket.io" },
  { name: "FastifyRateLimit", file: "fastify-rate-limit", imported: "{ createStore }", subpath: "/fastify-rate-limit" },
  { name: "Simulate", file: "testing", imported: "{ simulate }", subpath: "/testing" }
].map(({ file, imported, name, subpath }) => ({
  name,
  packageName: "@effect-gossip/promises",
  file: `add-ons/promises/src/${file}.ts`,
  statement: `import ${imported} from "@effect-gossip/promises${subpath}"`
}))

export const modules: ReadonlyArray<PublicModule> = [
  "core",
  "lease",
  "node",
  "transport-udp",
  "cluster",
  "services",
  "dashboard",
  "testkit"
].flatMap(readPackage).concat(promises)

const named = (...names: ReadonlyArray<string>): ReadonlyArray<PublicModule> =>
  names.map((name) => {
    const module = modules.find((module) => module.name === name)
    if (module === undefined) throw new Error(`The reference lists the module ${name}, which does not exist`)
    return module
  })

/** The first part: the modules that most applications need. */
export const forApplications: ReadonlyArray<ModuleGroup> = [
  { title: "Run a node", modules: named("NodeGossip", "Membership", "Metadata") },
  { title: "Send and share", modules: named("Topic", "ReplicatedMap", "ReplicatedCrdt", "Crdt", "Presence") },
  { title: "Divide the work", modules: named("Lease", "LeaseNode", "MemberRpc") },
  { title: "Run actors", modules: named("DurableEntity", "EntityStore", "GossipCluster") },
  { title: "Test", modules: named("Simulation", "Vitest", "TestNodes", "ClusterTest", "EntityTest") },
  {
    title: "Effect's services",
    modules: modules.filter(({ packageName }) => packageName === "@effect-gossip/services")
  },
  { title: "Without Effect", modules: promises }
]

/** Returns the package of a module, and in `core` also its folder: `node`, `core`, `core/broadcast`. */
const folderOf = ({ file }: PublicModule): string => path.posix.dirname(file).replace(/^packages\/|\/src/g, "")

const others = modules.filter((module) => !forApplications.some((group) => group.modules.includes(module)))

/** The second part: all other modules, by folder. */
export const forExtensions: ReadonlyArray<ModuleGroup> = [...Map.groupBy(others, folderOf)]
  .map(([title, modules]) => ({ title, modules }))
