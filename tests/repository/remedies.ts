/**
 * Checks that a user of `NodeGossip.layer` can use each option, command or export that the remedy of a problem names.
 *
 * The checked names are those in backticks. An option of `NodeGossip.layer` must appear with its full path, such as
 * `broadcast.maxBytes`. For any other option, the text must also name its owner, such as `Topic.Service`.
 */
import { Variables } from "@effect-gossip/core/AddOn"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema, SchemaAST } from "effect"
import { allFields, knownVariables as nodeVariables } from "../../packages/node/src/internal/settings.ts"
import { findFiles, read } from "../support/layout.ts"

const matches = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, name = ""]) => name)

/** Returns the code of each source file in these folders, without its comments. */
const sourcesIn = (folders: string) =>
  findFiles(`${folders}/src/**/*.ts`)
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
export const exportsIn = (list: string) =>
  Array.from(read(list).matchAll(/(\w+): (\w+)/g))
    .flatMap(([, module = "", name = ""]) => [module, `${module}.${name}`])

const cli = sourcesIn("packages/cli").map(({ code }) => code).join("\n")
const commands = matches(cli, /Command\.make\(\s*"(\w+)"/g).map((command) => `effect-gossip ${command}`)
const flags = matches(cli, /Flag\.[A-Z]\w+\("([\w-]+)"/g).map((flag) => `--${flag}`)
const routes = matches(read("packages/core/src/observability/GossipHttp.ts"), /"(\/\w+)"/g)

const namesOfLibrary = [
  ...namesIn(Schema.Struct(allFields).ast),
  ...exportsIn("tests/repository/exports.txt"),
  ...commands,
  ...flags,
  ...routes,
  "NODE_ENV",
  ...Object.keys(Effect).map((name) => `Effect.${name}`),
  ...Object.keys(Layer).map((name) => `Layer.${name}`)
]

export const fieldsIn = (file: string) => matches(read(file), /^ {2}(?:readonly )?(\w+)\??:/gm)

/** The options and methods that a remedy may name together with their owner. */
const ownedInLibrary: Record<string, ReadonlyArray<string>> = {
  "Topic.Service": fieldsIn("packages/core/src/topic/Topic.ts"),
  "ReplicatedMap.Service": fieldsIn("packages/core/src/replication/ReplicatedMap.ts"),
  "Presence.Service": fieldsIn("packages/core/src/presence/internal/options.ts")
}

interface Subject {
  /** A pattern for the folders of the packages. */
  readonly folders: string
  /** The text that has the table of their problems. */
  readonly table: string
  /** The rules for Prometheus that apply to these packages. */
  readonly alerts: string
  readonly minimumRows: number
  /** The options of a node, the names and the owned names that these packages add to those of the library. */
  readonly options?: ReadonlyArray<string>
  readonly names?: ReadonlyArray<string>
  readonly owned?: typeof ownedInLibrary
}

/** Defines the tests for the remedies of some packages. */
export const testRemedies = (
  { alerts, folders, minimumRows, names = [], options = [], owned = {}, table }: Subject
) => {
  const sources = sourcesIn(folders)
  const knownVariables = [...nodeVariables, ...options.map((option) => Variables.nameOf(option))]
  const reachable = new Set([...namesOfLibrary, ...knownVariables, ...options, ...names])

  /** Returns the names in backticks that the reader of this text cannot reach. A template literal escapes its backticks. */
  const unreachableIn = (text: string): Array<string> => {
    const withPlaceholders = text.replaceAll(/(?<=`effect-gossip \w+ )\$\{\w+\}/g, "NAME")
    const names = matches(withPlaceholders, /`(effect-gossip \w+|[\w./-]+)(?: NAME)?\\?`/g)
    const ofOwners = names.flatMap((name) => owned[name] ?? ownedInLibrary[name] ?? [])
    return names.filter((name) => !reachable.has(name) && !ofOwners.includes(name))
  }

  const rows = Array.from(
    table.matchAll(/^\| `([A-Z]\w+)` +\|(.*)$/gm),
    ([, kind = "", text = ""]) => ({ kind, text })
  )

  /** Returns the source files that report a problem of this kind. */
  const reportersOf = (kind: string) => {
    const report = new RegExp(`(kind: |(error|badPath)\\(\\s*)"${kind}"|  ${kind}: \\{`)
    return sources.filter(({ code }) => code.includes(kind) && report.test(code))
  }

  it("the table of problems has only kinds that the sources report", () => {
    assert.isAtLeast(rows.length, minimumRows)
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
    const remedies = matches(alerts, /remedy: ([^]*?)(?:\n\n|$)/g)
    assert.isNotEmpty(remedies)
    assert.deepStrictEqual(remedies.flatMap(unreachableIn), [])
  })

  it("the messages of all packages name only variables that the node reads", () => {
    const variables = sources.flatMap(({ code }) => matches(code, /\b(GOSSIP_[A-Z_]*[A-Z])\b/g))
    // One warning is about the common misspelling `GOSSIP_KEY`.
    assert.deepStrictEqual(variables.filter((name) => !knownVariables.includes(name)), ["GOSSIP_KEY"])
  })
}
