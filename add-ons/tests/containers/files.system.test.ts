/** Runs programs in namespaces with their own host name, whose home folder is on tmpfs, as if in a container. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Fs from "node:fs"
import { temporaryDirectory } from "../../../packages/node/test/nodes.ts"
import { isInstalled, root, run, runSync } from "../../../tests/support/processes.ts"

const namespaces = ["--map-root-user", "--mount", "--uts"]
const hasNamespaces = isInstalled("unshare") && runSync("unshare", [...namespaces, "true"]).status === 0

/** The temporary folder can be on overlayfs or tmpfs itself, and then cannot stand for a volume. */
const isOnDisk = (path: string): boolean => ![0x794c7630, 0x01021994].includes(Fs.statfsSync(path).type)

type Env = Record<string, string>

/** Returns a function that runs a shell script in a new container. Its folder `data` is a volume. */
const makeHost = Effect.gen(function*() {
  const home = yield* temporaryDirectory
  const volume = yield* temporaryDirectory
  let deploys = 0
  const deploy = (script: string, env: Env = {}) => {
    deploys++
    const setUp = `hostname container-${deploys}; mount -t tmpfs -o mode=755 none "$HOME"; cd "$HOME"; mkdir data
      mount --bind "${volume}" data; app() { "${process.execPath}" "${root}/add-ons/tests/containers/program.ts" "$1"; }`
    const defaults = { HOME: home, NODE_ENV: "production", GOSSIP_LOCAL_DIRECTORY: undefined }
    const discovery = "GOSSIP_DATABASE_URL" in env ? {} : { GOSSIP_DISCOVERY: "local" }
    return run("unshare", [...namespaces, "sh", "-ec", `${setUp}; ${script}`], {
      env: { ...defaults, ...discovery, ...env }
    }).pipe(Effect.provide(NodeServices.layer))
  }
  return { deploy, volume }
})

const inContainer = (script: string, env?: Env) => Effect.flatMap(makeHost, ({ deploy }) => deploy(script, env))
const outcomes = (output: string): ReadonlyArray<string> => output.match(/^(result|refused)/gm) ?? []
const url = { GOSSIP_DATABASE_URL: "sqlite:shop.db" }

describe.skipIf(!hasNamespaces)("a deployed container", { timeout: 120_000 }, () => {
  it.live.each<readonly [string, Env, string]>([
    ["lease", {}, "GOSSIP_LOCAL_DIRECTORY"],
    ["entity", { GOSSIP_DIRECTORY: "data" }, "GOSSIP_LOCAL_DIRECTORY"],
    ["lease", { GOSSIP_LOCAL_DIRECTORY: "other", GOSSIP_IN_MEMORY: "true" }, "GOSSIP_LOCAL_DIRECTORY"],
    ["entity", url, "GOSSIP_DATABASE_URL"],
    ["lease", { ...url, GOSSIP_DISCOVERY: "seeds", GOSSIP_PORT: "0" }, "GOSSIP_DATABASE_URL"]
  ])("refuses a new file for a %s with %j, also after a restart", ([feature, env, variable]) =>
    Effect.gen(function*() {
      const output = yield* inContainer(`app ${feature}; app ${feature}`, env)
      assert.deepStrictEqual(outcomes(output), ["refused", "refused"])
      assert.match(output, new RegExp(`is on tmpfs.*Mount a volume.*${variable}.*GOSSIP_ALLOW_EPHEMERAL_FILES=true`))
    }))

  it.live.each<readonly [string, Env]>([
    ["none", {}],
    ["none", url],
    ["lease", { NODE_ENV: "" }],
    ["lease", { NODE_ENV: "test", KUBERNETES_SERVICE_HOST: "127.0.0.1" }]
  ])(
    "needs no volume for the feature %s with %j",
    ([feature, env]) =>
      Effect.map(inContainer(`app ${feature}`, env), (output) => assert.deepStrictEqual(outcomes(output), ["result"]))
  )

  it.live.each<Env>([{}, url])(
    "creates files if that is allowed, and always opens existing ones: %j",
    (env) =>
      Effect.gen(function*() {
        const script = `(export GOSSIP_ALLOW_EPHEMERAL_FILES=true; app entity); app entity
        rm -f .local/state/effect-gossip/*/leases.sqlite*; app entity`
        const output = yield* inContainer(script, env)
        assert.deepStrictEqual([...output.match(/^(result|refused).*/gm)!], ["result: 1", "result: 2", "result: 3"])
        assert.notInclude(output, "is unknown")
      })
  )

  it.live.each(["lease", "entity"])(
    "keeps the file of a %s on a volume under new host names",
    (feature) =>
      Effect.gen(function*() {
        const { deploy, volume } = yield* makeHost
        const env = { GOSSIP_LOCAL_DIRECTORY: "data", ...!isOnDisk(volume) && { GOSSIP_ALLOW_EPHEMERAL_FILES: "true" } }
        const outputs = yield* Effect.forEach([1, 2, 3], () => deploy(`app ${feature}`, env))
        assert.deepStrictEqual(outputs.flatMap(outcomes), ["result", "result", "result"])
        assert.deepStrictEqual(Fs.globSync("*/leases.sqlite", { cwd: volume }), ["shop.0.container-1/leases.sqlite"])
        if (feature === "entity") assert.include(outputs[2], "result: 3")
      })
  )

  it.live("with a read-only home folder asks for a folder that all processes share and that lasts", () =>
    Effect.gen(function*() {
      const output = yield* inContainer(`mount -o remount,bind,ro "$HOME"; app lease`)
      assert.match(output, /refused: .*read-only.*GOSSIP_LOCAL_DIRECTORY.*all processes share and that outlasts/)
      assert.notInclude(output, "private")
    }))
})
