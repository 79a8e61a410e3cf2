import { assert, it } from "@effect/vitest"
import { Effect, Redacted } from "effect"
import * as SecureRandom from "effect/crypto/SecureRandom"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { open } from "../../src/internal/localFolder.ts"
import { temporaryDirectory } from "../nodes.ts"

/** Windows has no modes, and its ordinary users cannot make symbolic links. */
const hasModes = process.platform !== "win32"

/** Opens a folder in a directory that all users share, like `/tmp`. */
const openShared = Effect.gen(function*() {
  const parent = yield* temporaryDirectory
  Fs.chmodSync(parent, 0o1777)
  const { folder, key } = yield* open("chat", parent)
  return { parent, folder, key, keyFile: Path.join(folder, "key") }
})

it.effect("processes share one key in a file that only their user can read", () =>
  Effect.gen(function*() {
    const { folder, key, keyFile, parent } = yield* openShared
    assert.strictEqual(Redacted.value((yield* open("chat", parent)).key), Redacted.value(key))
    if (!hasModes) return
    assert.deepStrictEqual([folder, keyFile].map((path) => Fs.statSync(path).mode & 0o777), [0o700, 0o600])
  }))

it.effect("a seeded random source does not decide the key", () =>
  Effect.gen(function*() {
    const [first, second] = yield* Effect.all([openShared, openShared])
    assert.notStrictEqual(Redacted.value(first.key), Redacted.value(second.key))
  }).pipe(Effect.provideService(SecureRandom.SecureRandom, SecureRandom.make((size) => new Uint8Array(size)))))

const ignores = (title: string, create: (path: string) => void) =>
  it.effect(`${title} does not choose the name of the folder`, () =>
    Effect.gen(function*() {
      const { folder, parent } = yield* openShared
      create(folder.replace(/[^.]+$/, "planted.data"))
      assert.strictEqual((yield* open("chat", parent)).folder, folder)
    }))

// The owner of a file proves nothing, because some systems let another user make a hard link to a file of this user.
ignores("a file", (path) => Fs.writeFileSync(path, ""))

it.effect("a new host name hides no data", () =>
  Effect.gen(function*() {
    const parent = yield* temporaryDirectory
    const findData = Effect.flatMap(open("chat", parent), ({ makeDataFolder }) => makeDataFolder)
    const own = yield* findData
    const ofHost = (host: string) => own.replace(/[^.]+\.data$/, `${host}.data`)
    Fs.renameSync(own, ofHost("former"))
    assert.strictEqual(yield* findData, ofHost("former"))
    // a process with the former name can still run, so both need the same leases
    assert.strictEqual(`${(yield* open("chat", parent)).folder}.data`, ofHost("former"))

    Fs.mkdirSync(ofHost("other"))
    assert.include((yield* Effect.flip(findData)).message, "has data only for other host names")
    Fs.renameSync(ofHost("former"), own)
    assert.strictEqual(yield* findData, own)
  }))

it.effect("without a data folder, a new host name takes the private folder whose database was written last", () =>
  Effect.gen(function*() {
    const parent = yield* temporaryDirectory
    const findFolder = Effect.map(open("chat", parent), ({ folder }) => folder)
    const own = yield* findFolder
    const ofHost = (host: string) => own.replace(/[^.]+$/, host)
    for (const [host, time] of [["a", 1000], ["b", 3000], ["c", 2000]] as const) {
      Fs.mkdirSync(ofHost(host), { mode: 0o700 })
      Fs.writeFileSync(Path.join(ofHost(host), "leases.sqlite"), "")
      Fs.utimesSync(Path.join(ofHost(host), "leases.sqlite"), time, time)
    }
    // running processes may use the folder of the current name
    assert.strictEqual(yield* findFolder, own)
    Fs.rmSync(own, { recursive: true })
    assert.strictEqual(yield* findFolder, ofHost("b"))
    Fs.utimesSync(Path.join(ofHost("a"), "leases.sqlite"), 4000, 4000)
    assert.strictEqual(yield* findFolder, ofHost("b"))
  }))

/** Creates a private folder whose files were last written at the given times. */
const writeFolder = (folder: string, times: Record<string, number>): void => {
  Fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
  for (const [file, time] of Object.entries(times)) {
    Fs.writeFileSync(Path.join(folder, file), "")
    Fs.utimesSync(Path.join(folder, file), time, time)
  }
}

it.effect("a write that is only in the write-ahead log counts for the choice of a former host name", () =>
  Effect.gen(function*() {
    const parent = yield* temporaryDirectory
    const { folder: own } = yield* open("chat", parent)
    const ofHost = (host: string) => own.replace(/[^.]+$/, host)
    Fs.rmSync(own, { recursive: true })
    writeFolder(ofHost("server"), { "leases.sqlite": 1000, "leases.sqlite-wal": 3000 })
    writeFolder(ofHost("script"), { "leases.sqlite": 2000 })
    assert.strictEqual((yield* open("chat", parent)).folder, ofHost("server"))
  }))

it.effect("a host keeps its own database after a new host name has taken another folder", () =>
  Effect.gen(function*() {
    const parent = yield* temporaryDirectory
    const { folder: own } = yield* open("chat", parent)
    const other = own.replace(/[^.]+$/, "script")
    writeFolder(own, { "leases.sqlite": 1000 })
    writeFolder(other, { "leases.sqlite": 2000 })
    writeFolder(`${other}.data`, {})
    assert.strictEqual((yield* open("chat", parent)).folder, own)
    // the host follows the data of entities, as in version 0.1.0
    writeFolder(`${other}.data`, { "entities.sqlite": 3000 })
    assert.strictEqual((yield* open("chat", parent)).folder, other)
  }))

const replaceByLink = (path: string) => {
  Fs.renameSync(path, `${path}.target`)
  Fs.symlinkSync(`${path}.target`, path)
}

const refuses = (title: string, expected: string, change: (paths: Effect.Success<typeof openShared>) => void) =>
  it.effect(`refuses ${title}`, () =>
    Effect.gen(function*() {
      const paths = yield* openShared
      change(paths)
      assert.include((yield* Effect.flip(open("chat", paths.parent))).message, expected)
    }))

if (hasModes) {
  refuses("a link in place of the folder", "not a regular directory", ({ folder }) => replaceByLink(folder))
  refuses("a link in place of the key", "not a regular file", ({ keyFile }) => replaceByLink(keyFile))
  refuses("a folder that others can write", "other users have access", ({ folder }) => Fs.chmodSync(folder, 0o777))
  refuses("a key that others can read", "other users have access", ({ keyFile }) => Fs.chmodSync(keyFile, 0o644))
  refuses("a parent in which others can rename", "other users can replace", ({ parent }) => Fs.chmodSync(parent, 0o777))
}
refuses("an empty key", "contains no key", ({ keyFile }) => Fs.truncateSync(keyFile))

// only root can act for another user
if (process.geteuid?.() === 0) {
  const other = 12_345
  refuses("a folder of another user", "belongs to another user", ({ folder }) => Fs.chownSync(folder, other, other))
  refuses("a parent of another user", "other users can replace", ({ parent }) => Fs.chownSync(parent, other, other))

  ignores("a folder of another user", (path) => {
    Fs.mkdirSync(path)
    Fs.chownSync(path, other, other)
  })

  it.effect("two users have their own keys", () =>
    Effect.gen(function*() {
      const { key, parent } = yield* openShared
      const actAs = (user: number) => Effect.sync(() => process.seteuid!(user))
      const second = yield* Effect.acquireUseRelease(actAs(other), () => open("chat", parent), () => actAs(0))
      assert.notStrictEqual(Redacted.value(second.key), Redacted.value(key))
    }))
}
