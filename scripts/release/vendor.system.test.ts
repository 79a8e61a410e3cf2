/** Runs the last step of the install with two empty packages, which need no build. `install.system.test.ts` has the real ones. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { root, run } from "../../tests/support/processes.ts"
import { env, makeProject } from "./testProject.ts"

const timeout = 300_000

const readJson = (...path: ReadonlyArray<string>) => JSON.parse(Fs.readFileSync(Path.join(...path), "utf8"))

const tested: string = readJson(root, "node_modules/effect/package.json").version

const program = `
  import { findManager, Snapshot } from "${new URL("project.js", import.meta.url)}"
  import { install } from "${new URL("vendor.js", import.meta.url)}"
  const snapshot = new Snapshot()
  await install(JSON.parse(process.argv[1]), findManager(process.cwd()), snapshot).catch((error) => {
    snapshot.restore()
    throw error
  })`

/** Installs the packages `core` and `node` of a version, of which the second is a peer of the first. */
const install = Effect.fnUntraced(function*(cwd: string, version: string, peers: Record<string, string> = {}) {
  const folder = yield* makeProject({
    "core/package.json": JSON.stringify({
      name: "@effect-gossip/core",
      version,
      peerDependencies: { effect: peers["effect"] }
    }),
    "node/package.json": JSON.stringify({
      name: "@effect-gossip/node",
      version,
      peerDependencies: { "@effect-gossip/core": version }
    })
  })
  yield* run("npm", ["pack", "./core", "./node"], { cwd: folder })
  const packages = ["core", "node"].map((name) => ({
    name: `@effect-gossip/${name}`,
    file: `effect-gossip-${name}-${version}.tgz`
  }))
  const list = JSON.stringify({ folder, packages, peers })
  // A project with a catalog needs pnpm, which the machine may lack.
  const withPnpm = ["--yes", "--package", readJson(root, "package.json").packageManager, "--"]
  return yield* run("npx", [...withPnpm, "node", "--input-type=module", "--eval", program, list], { cwd, env })
})

describe("the install from vendor", () => {
  it.live("updates each member of an npm workspace, one after another", () =>
    Effect.gen(function*() {
      const workspace = yield* makeProject({
        "package.json": `{ "workspaces": ["apps/*"] }`,
        "apps/a/package.json": `{ "name": "a" }`,
        "apps/b/package.json": `{ "name": "b" }`
      })
      const members = ["apps/a", "apps/b"].map((member) => Path.join(workspace, member))
      for (const version of ["1.0.0", "2.0.0"]) {
        for (const member of members) yield* install(member, version)
      }
      yield* run("npm", ["ci"], { cwd: workspace, env })
      for (const cwd of members) {
        const version = yield* run(process.execPath, ["-p", `require("@effect-gossip/core/package.json").version`], {
          cwd
        })
        assert.strictEqual(version.trim(), "2.0.0")
      }
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live.each([
    { file: "package.json", text: `{ "workspaces": ["apps/*"] }` },
    { file: "pnpm-workspace.yaml", text: "packages: [apps/*]" }
  ])("stays inside a project that is no member of the workspace in $file", ({ file, text }) =>
    Effect.gen(function*() {
      const workspace = yield* makeProject({ [file]: text, "tool/package.json": "{}", "tool/package-lock.json": "{}" })
      yield* install(Path.join(workspace, "tool"), "1.0.0")
      assert.sameMembers(Fs.readdirSync(workspace), [file, "tool"])
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live("says how to commit a folder vendor that git ignores", () =>
    Effect.gen(function*() {
      const cwd = yield* makeProject({ ".gitignore": "vendor/\n", "yarn.lock": "" })
      yield* run("git", ["init"], { cwd })
      assert.include(yield* install(cwd, "1.0.0"), "git add --force ./vendor/effect-gossip-*.tgz")
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live("removes the packages again if the installed version of a peer does not fit", () =>
    Effect.gen(function*() {
      const cwd = yield* makeProject({
        "package.json": `{ "dependencies": { "peer": "file:peer" } }`,
        "peer/package.json": `{ "name": "peer", "version": "1.0.0" }`,
        "package-lock.json": `{ "lockfileVersion": 3, "packages": { "": {} } }`,
        "node_modules/.keep": ""
      })
      const { message } = yield* Effect.flip(install(cwd, "1.0.0", { peer: "~2.0.0" }))
      assert.include(message, "This project uses peer 1.0.0")
      assert.isFalse(Fs.existsSync(Path.join(cwd, "node_modules/@effect-gossip/core")))
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  const catalog = (range: string) => ({
    "package.json": `{ "dependencies": { "effect": "catalog:" } }`,
    "pnpm-workspace.yaml": `catalog:\n  effect: ${range}\n`
  })
  const npm = (manifest: object) => ({ "package.json": JSON.stringify(manifest) })

  it.live.each([
    { project: "a catalog", files: catalog(tested), range: "catalog:" },
    { project: "an exact version", files: npm({ dependencies: { effect: tested } }), range: tested },
    {
      project: "an override",
      files: npm({ dependencies: { effect: tested }, overrides: { effect: tested } }),
      range: tested
    },
    { project: "only an override", files: npm({ overrides: { effect: tested } }), range: tested },
    { project: "a nested override", files: npm({ overrides: { effect: { ".": tested } } }), range: tested },
    { project: "an older version", files: npm({ dependencies: { effect: "4.0.0" } }), range: `~${tested}` }
  ])("leaves a project with $project of Effect with the range $range", ({ files, range }) =>
    Effect.gen(function*() {
      const cwd = yield* makeProject(files)
      yield* install(cwd, "1.0.0", { effect: `~${tested}` })
      assert.strictEqual(readJson(cwd, "package.json").dependencies.effect, range)
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live("fails if the catalog has a version of Effect that does not fit", () =>
    Effect.gen(function*() {
      const cwd = yield* makeProject(catalog(tested))
      const { message } = yield* Effect.flip(install(cwd, "1.0.0", { effect: "~9.0.0" }))
      assert.include(message, `This project uses effect ${tested}, but the library needs ~9.0.0`)
    }).pipe(Effect.provide(NodeServices.layer)), timeout)
})
