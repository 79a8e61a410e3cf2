import { Address } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { RecordFiles } from "../../src/internal/recordFiles.ts"
import { temporaryDirectory } from "../nodes.ts"

/** Returns an effect that renews the record of a node, and returns the addresses of the others. */
const makeRound = (folder: string, address: string, members: ReadonlyArray<string> = []) => {
  const files = new RecordFiles(folder)
  return Effect.tryPromise(async () => {
    await files.write({ address: Address.fromStringUnsafe(address) })
    await files.renew()
    const records = await files.readOthers((address) => members.includes(address))
    return records.map((record): string => record.address)
  })
}

const recordOf = (address: string) => JSON.stringify({ address })

it.effect("finds the other nodes in spite of drafts and of unreadable records", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    Fs.writeFileSync(Path.join(folder, "node-a.draft.json"), recordOf("127.0.0.1:3"))
    Fs.writeFileSync(Path.join(folder, "node-torn.json"), `{"address":"127.`)
    Fs.mkdirSync(Path.join(folder, "node-folder.json"))
    yield* makeRound(folder, "127.0.0.1:2")
    assert.deepStrictEqual(yield* makeRound(folder, "127.0.0.1:1"), ["127.0.0.1:2"])
  }))

it.effect("deletes the files that killed processes have left", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    const leftovers = { "node-a.json": recordOf("127.0.0.1:3"), "node-b.draft.json": "{", "node-empty.json": "" }
    for (const [name, text] of Object.entries(leftovers)) Fs.writeFileSync(Path.join(folder, name), text)
    const round = Effect.andThen(makeRound(folder, "127.0.0.1:2"), makeRound(folder, "127.0.0.1:1"))
    for (let count = 0; count < 4; count++) assert.sameMembers(yield* round, ["127.0.0.1:2", "127.0.0.1:3"])
    assert.deepStrictEqual(yield* round, ["127.0.0.1:2"])
    assert.lengthOf(Fs.readdirSync(folder), 2)
  }))

it.effect("deletes the old record of a member that has restarted at the same address", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    Fs.writeFileSync(Path.join(folder, "node-crashed.json"), recordOf("127.0.0.1:2"))
    // The new process only writes its record. In a crash loop, it does not live long enough to delete the old one.
    const restarted = new RecordFiles(folder)
    yield* Effect.promise(() => restarted.write({ address: Address.fromStringUnsafe("127.0.0.1:2") }))
    const renew = Effect.promise(() => restarted.renew())
    const round = Effect.andThen(renew, makeRound(folder, "127.0.0.1:1", ["127.0.0.1:2"]))
    for (let count = 0; count < 4; count++) yield* round
    assert.deepStrictEqual(yield* round, ["127.0.0.1:2"])
    assert.notInclude(Fs.readdirSync(folder), "node-crashed.json")
  }))

it.effect("writes its record again after a peer has deleted it", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    const round = makeRound(folder, "127.0.0.1:2")
    yield* round
    Fs.rmSync(Path.join(folder, Fs.readdirSync(folder)[0]!))
    yield* round
    yield* round
    assert.deepStrictEqual(yield* makeRound(folder, "127.0.0.1:1"), ["127.0.0.1:2"])
  }))

// Windows has no file modes
it.effect.skipIf(process.platform === "win32")(
  "writes no record into a folder that other users can now change",
  () =>
    Effect.gen(function*() {
      const folder = yield* temporaryDirectory
      const round = makeRound(folder, "127.0.0.1:1")
      Fs.chmodSync(folder, 0o777)
      assert.include(String((yield* Effect.flip(round)).cause), "other users have access")
      assert.isEmpty(Fs.readdirSync(folder))
    })
)
