/** Installs several releases of the packages, each into a folder with the same application. */
import { Effect, FileSystem } from "effect"
import * as Path from "node:path"
import { packPackages, type Tarball } from "../../scripts/release/packages.ts"
import * as Registry from "../../scripts/release/registry.ts"
import { root, run } from "../support/processes.ts"

/** The versions of a format that a release can read and write: see `packages/core/src/internal/encoding/formatVersion.ts`. */
export interface FormatVersion {
  readonly written: number
  readonly oldest: number
  readonly newest: number
}

/** A release that the test makes from the current source. */
export interface Release {
  readonly version: string
  /**
   * Derives the format versions of this release from those of the current source. This function is called for the wire
   * protocol and for the stored data.
   */
  readonly formats: (format: FormatVersion) => FormatVersion
}

/** A folder that contains the application `main.ts` and one installed release. */
export interface Installed {
  readonly version: string
  readonly main: string
}

const application = Path.join(import.meta.dirname, "application.ts")

/** The packages that the application imports. */
const names = ["@effect-gossip/core", "@effect-gossip/transport-udp"]

const minorOf = (version: string) => version.split(".", 2).join(".")

/**
 * Downloads the latest release from npm. Returns undefined unless it has the minor version of the source, because another
 * minor version can have another wire format.
 */
const published = Effect.fnUntraced(function*(to: string, source: string) {
  // a release publishes this package after the other one
  const version = yield* Effect.option(run("npm", ["view", names.at(-1)!, "version"]))
  if (version._tag === "None" || minorOf(version.value) !== minorOf(source)) return undefined
  return yield* Effect.forEach(names, (name) =>
    Effect.map(
      run("npm", ["pack", `${name}@${version.value.trim()}`, "--silent", "--pack-destination", to]),
      (file): Tarball => ({ name, version: version.value.trim(), file: Path.join(to, file.trim()) })
    ))
})

/** Changes the format versions in the files of an installed release. */
const setFormats = Effect.fnUntraced(function*(folder: string, { formats }: Release) {
  const fs = yield* FileSystem.FileSystem
  const internal = Path.join(folder, "node_modules/@effect-gossip/core/dist/internal")
  const file = Path.join(internal, (yield* fs.readDirectory(internal)).find((name) => /^shared-.*\.js$/.test(name))!)
  const text = yield* fs.readFileString(file)
  const pattern = /\{\s+written: (\d+),\s+oldest: (\d+),\s+newest: (\d+)\s+\}/g
  if (text.match(pattern)?.length !== 2) return yield* Effect.die(`${file} does not contain the two format versions`)
  const changed = text.replaceAll(
    pattern,
    (_, written, oldest, newest) =>
      JSON.stringify(formats({ written: Number(written), oldest: Number(oldest), newest: Number(newest) }))
  )
  yield* fs.writeFileString(file, changed)
})

/**
 * Packs the current source once for each release, and installs it with npm. If npm has a release of the same minor
 * version, the first folder gets this release instead.
 */
export const install = Effect.fnUntraced(function*(releases: ReadonlyArray<Release>) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-upgrade-" })
  const registry = yield* Registry.start
  const manifest = JSON.parse(yield* fs.readFileString(Path.join(root, "packages/core/package.json")))
  const latest = yield* published(folder, manifest.version)
  return yield* Effect.forEach(releases, (release, index) =>
    Effect.gen(function*() {
      const isPublished = index === 0 && latest !== undefined
      const tarballs = isPublished ? latest : yield* packPackages({ to: folder, version: release.version, names })
      yield* registry.publish(tarballs)
      const version = tarballs[0]!.version
      const home = Path.join(folder, version)
      yield* fs.makeDirectory(home)
      yield* fs.writeFileString(Path.join(home, ".npmrc"), registry.npmrc)
      yield* fs.writeFileString(
        Path.join(home, "package.json"),
        JSON.stringify({
          type: "module",
          dependencies: {
            "@effect-gossip/core": version,
            "@effect-gossip/transport-udp": version,
            "@effect/platform-node": manifest.peerDependencies.effect,
            effect: manifest.peerDependencies.effect
          }
        })
      )
      yield* run("npm", ["install", "--no-audit", "--no-fund"], { cwd: home })
      if (!isPublished) yield* setFormats(home, release)
      const main = Path.join(home, "main.ts")
      yield* fs.copyFile(application, main)
      return { version, main } satisfies Installed
    }))
})
