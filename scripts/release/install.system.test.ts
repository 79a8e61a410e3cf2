/** Installs from git, as the README says. git serves the last commit, so the tests do not see uncommitted changes. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Fs from "node:fs"
import * as Http from "node:http"
import type { AddressInfo } from "node:net"
import * as Path from "node:path"
import { pathToFileURL } from "node:url"
import { parseReadme } from "../../tests/consumer/readmes.ts"
import { root, run, start, startCommand } from "../../tests/support/processes.ts"
import { contentsOf, env, makeProject } from "./testProject.ts"

const readme = parseReadme("README.md")
const isClone = Fs.existsSync(Path.join(root, ".git"))
const installer = Path.join(import.meta.dirname, "install.js")
const timeout = 900_000

/** Runs the program without git, which suffices for its decisions. */
const install = Effect.fnUntraced(function*(cwd: string, ...args: ReadonlyArray<string>) {
  const child = yield* startCommand(process.execPath, [installer, ...args], {
    cwd,
    env
  })
  return { status: yield* child.ended, output: yield* child.output }
})

describe("the install from git", () => {
  it.live.runIf(isClone)(
    "fills an empty folder, in which the README's first program runs in two processes",
    () =>
      Effect.gen(function*() {
        const cwd = yield* makeProject()
        const command = readme.install.replace("URL", pathToFileURL(root).href)
        assert.match(yield* run("sh", ["-ec", command], { cwd, env }), /^1\/3 .*\n2\/3 .*\n3\/3 .* done\nInstalled/m)
        const { devDependencies } = JSON.parse(Fs.readFileSync(Path.join(cwd, "package.json"), "utf8"))
        assert.deepStrictEqual(Object.keys(devDependencies), ["@effect-gossip/testkit"])
        yield* run("npm", ["ci"], { cwd, env })

        const main = Path.join(cwd, "main.ts")
        Fs.writeFileSync(main, readme.programs.get("main.ts")!)
        const startAs = (name: string) =>
          start(main, [], { GOSSIP_LOCAL_DIRECTORY: Path.join(cwd, "local"), GOSSIP_NAME: name })
        const [a, b] = yield* Effect.all([startAs("a"), startAs("b")])
        yield* a.wrote(/^b says: I can see a, b$/m)
        yield* b.wrote(/^a says: I can see a, b$/m)
      }).pipe(Effect.provide(NodeServices.layer)),
    timeout
  )

  it.live(
    "works in a clone of a project that ignores tarballs, and has older versions of the optional peers",
    () =>
      Effect.gen(function*() {
        const manifest = { dependencies: { "socket.io": "~4.7.5" }, devDependencies: { vitest: "^4.0.0" } }
        const cwd = yield* makeProject({
          "package.json": JSON.stringify(manifest),
          ".gitignore": "node_modules\n*.tgz\n"
        })
        const { output, status } = yield* install(cwd, "all")
        assert.strictEqual(status, 0, output)

        const clone = yield* makeProject()
        yield* run("sh", ["-ec", `git init; git add .; git checkout-index --all --prefix="$0/"`, clone], { cwd })
        yield* run("npm", ["ci"], { cwd: clone, env })
      }).pipe(Effect.provide(NodeServices.layer)),
    timeout
  )

  it.live("builds with the registry and the token of the project's .npmrc", () =>
    Effect.gen(function*() {
      const upstream = (yield* run("npm", ["config", "get", "registry"])).trim()
      const tokens = new Map<string, string | undefined>()
      // npx gets pnpm from here. Each request of pnpm fails, which ends the build.
      const registry = Http.createServer(({ headers, url }, response) => {
        const client = headers["user-agent"]!.split("/")[0]!
        tokens.set(client, headers.authorization)
        if (client === "pnpm") response.writeHead(404).end()
        else response.writeHead(302, { location: new URL(`.${url}`, upstream).href }).end()
      })
      yield* Effect.acquireRelease(
        Effect.callback<void>((resume) => {
          registry.listen(0, "127.0.0.1", () => resume(Effect.void))
        }),
        () => Effect.sync(() => registry.close())
      )
      const { port } = registry.address() as AddressInfo
      const address = `//127.0.0.1:${port}/`
      const cwd = yield* makeProject({ ".npmrc": `registry=http:${address}\n${address}:_authToken=\${TOKEN}\n` })
      const empty = yield* makeProject()
      const child = yield* startCommand(process.execPath, [installer], {
        cwd,
        env: { pnpm_config_store_dir: empty, pnpm_config_cache_dir: empty, TOKEN: "secret" }
      })
      assert.strictEqual(yield* child.ended, 1)
      assert.strictEqual(tokens.get("pnpm"), "Bearer secret")
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live("restores a project whose install fails", () =>
    Effect.gen(function*() {
      const files = { "package.json": `{\r\n\t"dependencies": { "broken": "file:missing.tgz" }\r\n}` }
      const cwd = yield* makeProject(files)
      const { output, status } = yield* install(cwd)
      assert.match(output, /3\/3 Installing with npm .* failed[^]*missing\.tgz[^]*The project is unchanged/)
      assert.deepStrictEqual([status, contentsOf(cwd), Fs.readdirSync(cwd)], [1, files, ["package.json"]])
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  it.live("updates a project with Yarn and CommonJS, and says what to run", () =>
    Effect.gen(function*() {
      const old = "vendor/effect-gossip-core-0.1.0.tgz"
      const manifest = JSON.stringify({ dependencies: { "@effect-gossip/core": `file:${old}` } })
      const cwd = yield* makeProject({ "package.json": manifest, "yarn.lock": "", [old]: "" })
      const { output, status } = yield* install(cwd)
      assert.strictEqual(status, 0, output)
      assert.match(output, /run: yarn install\n[^]*npm pkg set type=module/)
      assert.include(output, "yarn add redis@6")
      const { dependencies } = JSON.parse(Fs.readFileSync(Path.join(cwd, "package.json"), "utf8"))
      assert.containsAllKeys(dependencies, ["effect", "@effect/platform-node"])
      const exists = (file: string) => Fs.existsSync(Path.join(cwd, file))
      assert.deepStrictEqual([dependencies["@effect-gossip/core"].slice("file:".length), old].map(exists), [
        true,
        false
      ])
      assert.sameMembers(Fs.readdirSync(cwd), ["package.json", "yarn.lock", "vendor"])
    }).pipe(Effect.provide(NodeServices.layer)), timeout)

  const withEffect = (range: string) => ({ "package.json": JSON.stringify({ dependencies: { effect: range } }) })
  const refusals: ReadonlyArray<{ problem: string; files: Record<string, string>; choice?: string; message: string }> =
    [
      { problem: "an unknown choice", files: {}, choice: "al", message: `Unknown choice "al"` },
      { problem: "Effect 3", files: withEffect("^3.19.0"), message: "Upgrade Effect" },
      {
        problem: "Effect 3 from a catalog",
        files: { ...withEffect("catalog:"), "node_modules/effect/package.json": `{ "version": "3.19.0" }` },
        message: "Upgrade Effect"
      },
      { problem: "a broken package.json", files: { "package.json": "{" }, message: "is not valid JSON" },
      { problem: "a folder of sources", files: { "index.js": "" }, message: "Go to the root of your project" }
    ]
  it.live.each(refusals)(
    "refuses $problem before it builds",
    ({ choice = "library", files, message }) =>
      Effect.gen(function*() {
        const cwd = yield* makeProject(files)
        const { output, status } = yield* install(cwd, choice)
        assert.include(output, message)
        assert.notInclude(output, "1/3")
        assert.deepStrictEqual([status, contentsOf(cwd)], [1, files])
      }).pipe(Effect.provide(NodeServices.layer))
  )

  it.live("refuses an old Node.js before it builds", () =>
    Effect.gen(function*() {
      const cwd = yield* makeProject()
      const pretend = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.18.1" })`
      const { message } = yield* Effect.flip(run(process.execPath, ["--import", pretend, installer], { cwd, env }))
      assert.include(message, "This is Node.js 24.18.1. Install Node.js 26 or later")
      assert.deepStrictEqual(contentsOf(cwd), {})
    }).pipe(Effect.provide(NodeServices.layer)))
})
