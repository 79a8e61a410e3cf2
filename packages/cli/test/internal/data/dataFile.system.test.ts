import * as Fs from "node:fs"
import * as Path from "node:path"
import { expect, it } from "vitest"
import { makeMachine, parseLines } from "../../gateways.ts"

/** The command `backup` wrote this file before it escaped the characters above ASCII. Never change it. */
const unescaped = Path.join(import.meta.dirname, "../../fixtures/backup.unescaped.jsonl")

it("restores a backup of an earlier release, with its text, tags, expiry and CRDT", { timeout: 120_000 }, async () => {
  const { path, start, succeed } = makeMachine()
  const node = await start()
  // Move the expiry, so that the entry never expires before the test.
  const text = Fs.readFileSync(unescaped, "utf8").replace("2036-", `${new Date().getUTCFullYear() + 2}-`)
  Fs.writeFileSync(path("old"), text)
  await succeed("map", "import", "old")

  const entriesOf = (backup: string): ReadonlyArray<object> =>
    parseLines(backup).filter((line) => "map" in line).map(({ expiresAt, ...entry }) => ({
      ...entry,
      expiryInMinutes: expiresAt && Math.round(Date.parse(String(expiresAt)) / 60_000)
    }))
  expect(new Set(entriesOf(await succeed("backup", "-")))).toEqual(new Set(entriesOf(text)))
  expect(await node.order("hits")).toBe(7)
})
