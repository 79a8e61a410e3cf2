/** Checks the JavaScript that `scripts/release/bundle.ts` writes for the published packages. */
import * as Core from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, layer } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { build as bundle } from "rolldown"
import { resultOf } from "../../lab/src/bench/costs/experiment.ts"
import * as Builds from "../../lab/src/shared/builds.ts"
import { root } from "../support/processes.ts"

class Built extends Context.Service<Built, Builds.Build>()("Built") {}

const write = (name: string, code: string) =>
  Built.useSync(({ folder }) => {
    const file = Path.join(folder, name)
    Fs.writeFileSync(file, code)
    return file
  })

const Installed = Layer.provideMerge(Layer.effect(Built, Builds.ofWorkingTree), NodeServices.layer)

layer(Installed, { excludeTestServices: true, timeout: "1 minute" })("the built packages", (it) => {
  it.effect("give the same values through the index and through the path of a module", () =>
    Effect.gen(function*() {
      const index = Fs.readFileSync(Path.join(root, "packages/core/src/index.ts"), "utf8")
      const modules = Array.from(index.matchAll(/as (\w+) from "\.\/.*\.ts"/g), ([, name]) => name)
      const program = `import * as Core from "@effect-gossip/core"
        const different = []
        for (const name of ${JSON.stringify(modules)}) {
          const module = await import("@effect-gossip/core/" + name)
          for (const key in { ...module, ...Core[name] }) if (module[key] !== Core[name][key]) different.push(key)
        }
        console.log(JSON.stringify(different))`
      assert.sameMembers(modules, Object.keys(Core))
      assert.deepStrictEqual(yield* resultOf([yield* write("same.mjs", program)]), [])
    }))

  it.effect("load few files, and neither TLS nor HTTP nor RPC before they are needed", () =>
    Effect.gen(function*() {
      const program = `const loaded = []
        const { registerHooks } = await import("node:module")
        registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) })
        await import("@effect-gossip/core")
        await import("@effect-gossip/node")
        console.log(JSON.stringify(loaded))`
      const loaded = yield* resultOf<ReadonlyArray<string>>([yield* write("lazy.mjs", program)])
      assert.isBelow(loaded.filter((url) => url.includes("/@effect-gossip/")).length, 40)
      // `Schema` itself imports a few small modules of `http`
      const lazy =
        /^node:(tls|http|sqlite)$|\/effect\/dist\/(http\/Http|rpc\/)|@noble\/(curves|ciphers)|sql-sqlite-node/
      assert.deepStrictEqual(loaded.filter((url) => lazy.test(url)), [])
    }))

  it.effect("let a bundler drop the features that a program does not use", () =>
    Effect.gen(function*() {
      const input = yield* write("topic.mjs", `import { Topic } from "@effect-gossip/core"\nconsole.log(Topic.Service)`)
      const { output } = yield* Effect.promise(() =>
        bundle({ input, external: /^(effect|@noble)(\/|$)/, write: false })
      )
      const folders = new Set(output[0].code.match(/(?<="@effect-gossip\/core\/)[a-z]+(?=\/)/g))
      assert.containsAllKeys(folders, ["broadcast"])
      assert.doesNotHaveAnyKeys(folders, ["replication", "observability"])
    }))

  it.effect("have source maps that lead from a stack trace to the line in the sources", () =>
    Effect.gen(function*() {
      const program = `import { Names } from "@effect-gossip/core/internal"
        try { Names.slug(null) } catch ({ stack }) { console.log(JSON.stringify(stack)) }`
      const stack = yield* resultOf<string>(["--enable-source-maps", yield* write("stack.mjs", program)])
      const [, line] = /\/src\/internal\/encoding\/slug\.ts:(\d+)/.exec(stack)!
      const source = Fs.readFileSync(Path.join(root, "packages/core/src/internal/encoding/slug.ts"), "utf8").split("\n")
      assert.include(source[Number(line) - 1], "name.")
    }))
})
