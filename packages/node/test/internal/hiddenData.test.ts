import { ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import * as LocalFolder from "../../src/internal/localFolder.ts"
import { refusal, start, temporaryDirectory } from "../nodes.ts"

class Flags extends ReplicatedMap.Service<Flags>()("flags", { key: Schema.String, value: Schema.Boolean }) {}

const App = (options?: NodeGossip.Options) =>
  Layer.provideMerge(Flags.layer, NodeGossip.layer({ host: "127.0.0.1", port: 0, socket: false, ...options }))

/** Stores a map in a folder, even if this release refuses the name of that folder. */
const storeMap = Effect.fnUntraced(function*(directory: string) {
  const clean = yield* temporaryDirectory
  const { context, stop } = yield* start(App({ directory: clean }))
  yield* Context.get(context, Flags).set("sale", true)
  yield* stop
  Fs.cpSync(clean, directory, { recursive: true })
})

const assertFindsMap = Effect.fnUntraced(function*(env: Record<string, string>) {
  const { context } = yield* start(App(), env)
  assert.deepStrictEqual(yield* Context.get(context, Flags).entries, [["sale", true]])
})

/** Stores a file as an add-on does, and returns its folder. */
const storeLocalFile = Effect.fnUntraced(function*(localDirectory: string, kind: "private" | "data") {
  const local = yield* LocalFolder.open("default", localDirectory)
  const folder = kind === "private" ? local.folder : yield* local.makeDataFolder
  Fs.writeFileSync(Path.join(folder, "some.sqlite"), "rows")
  return folder
})

const realDirectory = Effect.map(temporaryDirectory, (path) => Fs.realpathSync(path))

// Windows has no folders whose name ends with a space.
describe.skipIf(process.platform === "win32")("a folder with a trailing space", () => {
  it.live.each(["%s ", `"%s "`])("prevents the start until its maps are moved: %j", (form) =>
    Effect.gen(function*() {
      const data = `${yield* temporaryDirectory}/data`
      const env = { GOSSIP_DIRECTORY: form.replace("%s", data) }
      yield* storeMap(`${data} `)
      const message = yield* refusal(App(), env)
      assert.include(message, "GOSSIP_DIRECTORY has white space around its value")
      assert.include(message, `"${data} /default" has data that belongs in "${data}/default"`)

      Fs.renameSync(`${data} `, data)
      yield* assertFindsMap(env)
    }))

  it.live("is refused in an option, with both folders", () =>
    Effect.gen(function*() {
      const data = `${yield* temporaryDirectory}/data`
      yield* storeMap(`${data} `)
      const message = yield* refusal(App({ directory: `${data} ` }))
      assert.include(message, `"${data} /default" has data that belongs in "${data}/default"`)
    }))

  it.live("prevents the start although the other folder has data too", () =>
    Effect.gen(function*() {
      const data = `${yield* temporaryDirectory}/data`
      for (const directory of [data, `${data} `]) yield* storeMap(directory)
      assert.include(yield* refusal(App(), { GOSSIP_DIRECTORY: `${data} ` }), "has data that belongs in")
    }))

  it.live("is harmless if it is a link to the other folder", () =>
    Effect.gen(function*() {
      const data = `${yield* temporaryDirectory}/data`
      yield* storeMap(data)
      Fs.symlinkSync(data, `${data} `)
      yield* assertFindsMap({ GOSSIP_DIRECTORY: `${data} ` })
    }))

  it.live("is harmless if the program overrides the variable, or if the data belongs to another cluster", () =>
    Effect.gen(function*() {
      const data = `${yield* temporaryDirectory}/data`
      yield* storeMap(`${data} `)
      yield* start(App({ directory: data }), { GOSSIP_DIRECTORY: `${data} ` })
      yield* start(App({ cluster: "shop" }), { GOSSIP_DIRECTORY: `${data} ` })
    }))

  it.live.each(["private", "data"] as const)(
    "prevents the start if its %s folder has a SQLite file",
    (kind) =>
      Effect.gen(function*() {
        const local = `${yield* realDirectory}/local`
        const env = { GOSSIP_LOCAL_DIRECTORY: `${local} ` }
        yield* LocalFolder.open("default", `${local} `)
        yield* (yield* start(App(), env)).stop

        const folder = yield* storeLocalFile(`${local} `, kind)
        const expected = `"${folder}" has data that belongs in "${local}/${Path.basename(folder)}"`
        assert.include(yield* refusal(App(), env), expected)
        yield* start(App({ discovery: "seeds" }), env)
      })
  )
})

describe("a mistyped folder", () => {
  it.live("is refused with the folder that has the data, and the intended one", () =>
    Effect.gen(function*() {
      const data = Path.join(yield* temporaryDirectory, "data")
      yield* storeMap(data)
      Fs.renameSync(data, `${data} # volume`)
      const message = yield* refusal(App(), { GOSSIP_DIRECTORY: `${data} # volume` })
      const [from, to] = [`${data} # volume`, data].map((folder) => Path.join(folder, "default"))
      assert.include(message, `"${from}" has data that belongs in "${to}"`)
    }))

  it.live("is refused with the folder that has the data, even if the intended one is unknown", () =>
    Effect.gen(function*() {
      const parent = yield* temporaryDirectory
      const mistyped = Path.join(parent, "${APP}")
      yield* storeMap(Path.join(parent, "data"))
      Fs.renameSync(Path.join(parent, "data"), mistyped)
      assert.include(yield* refusal(App({ directory: mistyped })), `"${Path.join(mistyped, "default")}" has data`)
    }))
})

describe("a variable after a byte order mark", () => {
  it.live("does not hide the maps of the cluster default", () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      const env = { "\ufeffGOSSIP_CLUSTER": "shop", GOSSIP_DIRECTORY: directory }
      yield* (yield* start(App(), env)).stop
      yield* storeMap(directory)
      const message = yield* refusal(App(), env)
      assert.include(message, "GOSSIP_CLUSTER follows a byte order mark")
      assert.include(
        message,
        `"${Path.join(directory, "default")}" has data that belongs in "${Path.join(directory, "shop")}"`
      )
    }))

  it.live.each([["GOSSIP_CLUSTER", "shop"], ["GOSSIP_SEEDS", "127.0.0.1:1"], ["GOSSIP_DISCOVERY", "seeds"]] as const)(
    "does not hide the files of a local cluster: %s",
    ([name, value]) =>
      Effect.gen(function*() {
        const localDirectory = yield* realDirectory
        const folder = yield* storeLocalFile(localDirectory, "data")
        assert.include(yield* refusal(App({ localDirectory }), { [`\ufeff${name}`]: value }), `"${folder}" has data`)
      })
  )

  it.live("finds the same data if it names only the node", () =>
    Effect.gen(function*() {
      const directory = yield* temporaryDirectory
      yield* storeMap(directory)
      yield* assertFindsMap({ "\ufeffGOSSIP_NAME": "a", GOSSIP_DIRECTORY: directory })
    }))
})

it.live("a byte order mark does not move a deployed node with maps in memory to another cluster", () =>
  Effect.gen(function*() {
    const env = { "\ufeffGOSSIP_CLUSTER": "shop", GOSSIP_DISCOVERY: "seeds", GOSSIP_IN_MEMORY: "true" }
    assert.match(yield* refusal(App(), { ...env, NODE_ENV: "production" }), /byte order mark.*"default".*"shop"/)
    assert.include((yield* start(App(), env)).lines[0], "cluster: shop")
  }))
