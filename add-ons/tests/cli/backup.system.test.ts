/** The backup of a cluster that has durable entities. */
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { backup, DatabaseSync } from "node:sqlite"
import { expect, it, onTestFinished } from "vitest"
import { makeMachine } from "../../../packages/cli/test/gateways.ts"

const program = Path.join(import.meta.dirname, "backupProgram.ts")

it("the command backup says that it does not save the durable entities", async () => {
  const { start, succeed } = makeMachine(program)
  await start()
  expect(await succeed("backup", "monday")).toContain("does not save the durable entities of Visits")
})

it("the guide's steps restore the SQLite file of the entities on a new machine", async () => {
  const old = makeMachine(program)
  expect((await old.start()).out()).toContain("visits: 1")
  const [file] = Fs.globSync(old.path("l/*.data/entities.sqlite"))
  using database = new DatabaseSync(file!)

  const parent = Fs.mkdtempSync(Path.join(Os.tmpdir(), "new-"))
  onTestFinished(() => Fs.rmSync(parent, { recursive: true, force: true }))
  const folder = Path.join(parent, `shop.${process.geteuid?.() ?? "user"}.old-host.data`)
  Fs.mkdirSync(folder, { mode: 0o700 })
  await backup(database, Path.join(folder, "entities.sqlite"))
  expect((await makeMachine(program).start({ GOSSIP_LOCAL_DIRECTORY: parent })).out()).toContain("visits: 2")
})
