/**
 * Checks that a user of `NodeGossip.layer` can use each option, command or export that the remedy of a problem names.
 *
 * The checked names are those in backticks. An option of `NodeGossip.layer` must appear with its full path, such as
 * `broadcast.maxBytes`. For any other option, the text must also name its owner, such as `Topic.Service`.
 */
import { Variables } from "@effect-gossip/core/AddOn"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, SchemaAST } from "effect"
import { ShardingConfig } from "effect/cluster"
import * as fs from "node:fs"
import * as path from "node:path"
import { ownOptions as leaseOptions } from "../../add-ons/lease/src/internal/node/settings.ts"
import { allFields, knownVariables as nodeVariables } from "../../packages/node/src/internal/settings.ts"

const knownVariables = [...nodeVariables, ...leaseOptions.map((option) => Variables.nameOf(option))]

const root = path.join(import.meta.dirname, "../..")
const read = (file: string) => fs.readFileSync(path.join(root, file), "utf8")
const matches = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, name = ""]) => name)

/** The code of each source file, without its comments. */
const sources = fs.globSync("packages/*/src/**/*.ts", { cwd: root })
  .map((file) => ({ file, code: read(file).replaceAll(/^\s*(\/\*|\*|\/\/).*$/gm, "") }))

/** Returns the paths of all options, such as `broadcast.maxBytes`, and their fixed values, such as `local`. */
const namesIn = (schema: SchemaAST.AST, prefix = ""): Array<string> => {
  if (SchemaAST.isLiteral(schema)) return [String(schema.literal)]
  if (SchemaAST.isUnion(schema)) return schema.types.flatMap((type) => namesIn(type, prefix))
  if (!SchemaAST.isObjects(schema)) return []
  return schema.propertySignatures.flatMap(({ name, type }) => {
    const option = prefix + String(name)
    return [option, ...namesIn(type, `${option}.`)]
  })
}

/** Each module, such as `Topic`, and each of its exports, such as `Topic.Service`. */
const exported = Array.from(read("tests/repository/exports.txt").matchAll(/(\w+): (\w+)/g))
  .flatMap(([, module = "", name = ""]) => [module, `${module}.${name}`])

const cli = sources.filter(({ file }) => file.startsWith("packages/cli/")).map(({ code }) => code).join("\n")
const commands = matches(cli, /Command\.make\(\s*"(\w+)"/g).map((command) => `effect-gossip ${command}`)
const flags = matches(cli, /Flag\.[A-Z]\w+\("([\w-]+)"/g).map((flag) => `--${flag}`)
const routes = matches(read("packages/core/src/observability/GossipHttp.ts"), /"(\/\w+)"/g)

const reachable = new Set([
  ...namesIn(Schema.Struct(allFields).ast),
  ...leaseOptions,
  ...knownVariables,
  ...exported,
  ...commands,
  ...flags,
  ...routes,
  // the method of an entity
  "toLayer",
  ...Object.keys(Effect).map((name) => `Effect.${name}`),
  ...Object.keys(Layer).map((name) => `Layer.${name}`)
])

const fieldsIn = (file: string) => matches(read(`packages/${file}`), /^ {2}(?:readonly )?(\w+)\??:/gm)

/** The options and methods that a remedy may name together with their owner. */
const owned: Record<string, ReadonlyArray<string>> = {
  "Topic.Service": fieldsIn("core/src/topic/Topic.ts"),
  "ReplicatedMap.Service": fieldsIn("core/src/replication/ReplicatedMap.ts"),
  "Presence.Service": fieldsIn("core/src/presence/internal/options.ts"),
  "GossipCluster.layer": [
    ...fieldsIn("cluster/src/GossipCluster.ts"),
    ...Object.keys(ShardingConfig.defaults).map((option) => `shardingConfig.${option}`)
  ],
  toLayer: fieldsIn("cluster/src/internal/durable/models.ts")
}

/** Returns the names in backticks that the reader of this text cannot reach. A template literal escapes its backticks. */
const unreachableIn = (text: string): Array<string> => {
  const names = matches(text, /`(effect-gossip \w+|[\w./-]+)(?: NAME)?\\?`/g)
  const ofOwners = names.flatMap((name) => owned[name] ?? [])
  return names.filter((name) => !reachable.has(name) && !ofOwners.includes(name))
}

const rows = Array.from(
  read("docs/reference/problems.md").matchAll(/^\| `([A-Z]\w+)` +\|(.*)$/gm),
  ([, kind = "", text = ""]) => ({ kind, text })
)

/** Returns the source files that report a problem of this kind. */
const reportersOf = (kind: string) => {
  const report = new RegExp(`(kind: |(error|badPath)\\(\\s*)"${kind}"|  ${kind}: \\{`)
  return sources.filter(({ code }) => code.includes(kind) && report.test(code))
}

describe("remedies", () => {
  it("the table of problems has only kinds that the sources report", () => {
    assert.isAbove(rows.length, 40)
    assert.deepStrictEqual(rows.filter(({ kind }) => reportersOf(kind).length === 0), [])
  })

  it("the table of problems names only what a user can reach", () => {
    assert.deepStrictEqual(rows.flatMap(({ kind, text }) => unreachableIn(text).map((name) => `${kind}: ${name}`)), [])
  })

  it("the files that report problems name only what a user can reach", () => {
    const reporters = [...new Set(rows.flatMap(({ kind }) => reportersOf(kind)))]
    const wrong = reporters.flatMap(({ code, file }) => unreachableIn(code).map((name) => `${file}: ${name}`))
    assert.deepStrictEqual(wrong, [])
  })

  it("the alerts name only what a user can reach", () => {
    const remedies = matches(read("docs/alerts.yaml"), /remedy: ([^]*?)(?:\n\n|$)/g)
    assert.isNotEmpty(remedies)
    assert.deepStrictEqual(remedies.flatMap(unreachableIn), [])
  })

  it("the messages of all packages name only variables that the node reads", () => {
    const variables = sources.flatMap(({ code }) => matches(code, /\b(GOSSIP_[A-Z_]*[A-Z])\b/g))
    // One warning is about the common misspelling `GOSSIP_KEY`.
    assert.deepStrictEqual(variables.filter((name) => !knownVariables.includes(name)), ["GOSSIP_KEY"])
  })
})
