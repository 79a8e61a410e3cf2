/** `pnpm release`: prepares a release, and does everything except the upload to npm. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem, Option } from "effect"
import { Command, Flag } from "effect/cli"
import * as Path from "node:path"
import { root } from "../../tests/support/processes.ts"
import { build, checkTag, release } from "./packages.ts"
import * as Registry from "./registry.ts"

const to = Path.join(root, "build/release")

const command = Command.make(
  "release",
  {
    tag: Flag.String("tag").pipe(
      Flag.withDescription("Fail unless this git tag names the version of the packages"),
      Flag.optional
    ),
    repository: Flag.String("repository").pipe(
      Flag.withDescription("The URL of the repository, for the manifests and the links in the tarballs"),
      Flag.optional
    ),
    serve: Flag.Boolean("serve").pipe(
      Flag.withDescription("Publish the packages to a registry on this machine, which runs until Ctrl-C"),
      Flag.withDefault(false)
    )
  },
  Effect.fn(function*({ repository, serve, tag }) {
    if (Option.isSome(tag)) yield* checkTag(tag.value)
    yield* Console.log("Building, packing and checking the packages")
    yield* FileSystem.FileSystem.use((fs) => fs.remove(to, { recursive: true, force: true }))
    yield* build
    const tarballs = yield* release({ to, repository: Option.getOrUndefined(repository) })
    for (const { file } of tarballs) yield* Console.log(`  ${Path.relative(root, file)}`)
    if (!serve) return

    const registry = yield* Registry.start
    yield* registry.publish(tarballs)
    yield* Console.log(
      `\nPublished on this machine. To install from there, add this line to .npmrc:\n  ${registry.npmrc}`
    )
    return yield* Effect.never
  }, Effect.scoped)
).pipe(Command.withDescription("Builds, packs and checks the packages"))

Command.run(command, { version: "0.1.0" }).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
