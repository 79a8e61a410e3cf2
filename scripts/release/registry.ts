/** A package registry on this machine, to install packages before they are published. */
import { Effect, FileSystem } from "effect"
import { run, startCommand } from "../../tests/support/processes.ts"
import { freePort } from "../../tests/support/servers/freePort.ts"
import { fromTool } from "../tools/fromTool.ts"
import { type Tarball, writeList } from "./packages.ts"

const scope = "@effect-gossip"

/**
 * Starts a registry for the packages of `@effect-gossip` on a free loopback port. When the scope closes, the registry
 * stops and deletes its packages.
 *
 * To install packages from this registry, write `npmrc` to the file `.npmrc` of a folder. npm then gets these packages
 * from here, and all others from its usual registry.
 */
export const start = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-registry-" })
  const host = `127.0.0.1:${yield* freePort}`
  const url = `http://${host}/`
  const config = {
    listen: host,
    storage: `${folder}/storage`,
    uplinks: {},
    packages: { [`${scope}/*`]: { access: "$all", publish: "$all" } },
    web: { enable: false },
    log: { type: "stdout", level: "warn" }
  }
  yield* fs.writeFileString(`${folder}/config.yaml`, JSON.stringify(config))
  const server = yield* startCommand(fromTool("release", ".bin/verdaccio"), ["--config", `${folder}/config.yaml`])
  yield* server.wrote(/http address/)

  return {
    /** The content of an `.npmrc`, for folders that use the registry. */
    npmrc: `${scope}:registry=${url}\n`,
    /** Publishes tarballs with the script of the workflow, and returns its output. The last version is `latest`. */
    publish: (tarballs: ReadonlyArray<Tarball>) =>
      Effect.andThen(
        writeList(folder, tarballs),
        // these arguments override the configuration of npm. npm needs a token, and this registry accepts any token
        run("scripts/release/publish.sh", [folder, `--${scope}:registry=${url}`, `--//${host}/:_authToken=none`])
      )
  }
})
