import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { run } from "../../tests/support/processes.ts"
import type { Tarball } from "./packages.ts"
import * as Registry from "./registry.ts"

/** Packs a package that contains only its manifest. */
const pack = Effect.fnUntraced(function*(name: string, description: string) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* fs.makeTempDirectoryScoped()
  const manifest = { name: `@effect-gossip/${name}`, version: "1.0.0", description }
  yield* fs.makeDirectory(Path.join(cwd, "package"))
  yield* fs.writeFileString(Path.join(cwd, "package/package.json"), JSON.stringify(manifest))
  yield* run("tar", ["-czf", "package.tgz", "package"], { cwd })
  return { ...manifest, file: Path.join(cwd, "package.tgz") } satisfies Tarball
})

it.live("a second run continues a partial release, but only with the same tarballs", () =>
  Effect.gen(function*() {
    const registry = yield* Registry.start
    const [a, changed, b] = yield* Effect.all([pack("a", "first"), pack("a", "changed"), pack("b", "second")])
    yield* registry.publish([a])

    const { message } = yield* Effect.flip(registry.publish([changed, b]))
    assert.include(message, "@effect-gossip/a@1.0.0 is already published with other content")

    const output = yield* registry.publish([a, b])
    assert.strictEqual(output, "= @effect-gossip/a@1.0.0 is already published\n+ @effect-gossip/b@1.0.0\n")
  }).pipe(Effect.provide(NodeServices.layer)), 120_000)
