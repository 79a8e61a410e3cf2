/** A scenario that a system test runs on the sources, and `pnpm test:consumer` on the packed packages. */
import * as Fs from "node:fs"
import { expect } from "vitest"
import { type Machine, parseLines } from "./gateways.ts"

export const sorted = (text: string): ReadonlyArray<string> => text.split("\n").toSorted()

/**
 * Backs up three processes under writes, deletes 11,110 keys, and restores only those without a stop. Then kills all
 * nodes, and imports the backup twice into a new cluster.
 */
export const backUpAndRestore = async ({ path, start, succeed }: Machine): Promise<void> => {
  const nodes = [await start(), await start(), await start()]
  for (const node of nodes) await node.order("write")
  await nodes[0]!.order("fill")
  await succeed("map", "set", "gw/Bans", "eve", `{"why":"spam"}`, "--ttl", "1h")
  await succeed("map", "set", "gw/Routes", `["t0","/0"]`, `{"upstream":"first"}`)
  const expiryOfBan = async () =>
    Date.parse(parseLines(await succeed("map", "export", "gw/Bans"))[0]!.expiresAt as string)
  const expiry = await expiryOfBan()
  await succeed("backup", "monday")
  expect(Fs.statSync(path("monday")).mode & 0o777).toBe(0o600)
  const saved = sorted(await succeed("map", "export", "gw/Routes"))

  expect(await nodes[1]!.order("drop")).toBe(11_110)
  await expect.poll(() => succeed("map", "list"), { timeout: 60_000 }).toMatch(/gw\/Routes +map +8,890 /)
  await succeed("map", "set", "gw/Routes", `["t0","/0"]`, `{"upstream":"second"}`)
  const restore = ["map", "import", "monday", "--map", "gw/Routes", "--if-absent", "--json"]
  expect(parseLines(await succeed(...restore))[0]).toMatchObject({ added: 11_110, overwritten: 0, kept: 8890 })
  const restored = await succeed("map", "export", "gw/Routes")
  expect(sorted(restored.replace("second", "first"))).toEqual(saved)

  for (const { child } of nodes) child.kill("SIGKILL")
  await Promise.all(nodes.map(({ code }) => code))
  const [first, second] = [await start(), await start()]
  await succeed("map", "import", "monday")
  await succeed("map", "import", "monday")
  expect([await first.order("hits"), await second.order("hits")]).toEqual([7, 7])
  first.child.kill("SIGTERM")
  await first.code
  expect(sorted(await succeed("map", "export", "gw/Routes"))).toEqual(saved)
  expect(Math.abs(await expiryOfBan() - expiry)).toBeLessThan(5000)
}
