import { once } from "node:events"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { describe, expect, it } from "vitest"
import { type Machine, makeMachine, parseLines, type Result } from "../../gateways.ts"

const program = Path.join(import.meta.dirname, "../../fixtures/shop.ts")

interface Shop extends Machine {
  readonly save: (file: string, lines: ReadonlyArray<object>) => void
}

const startShop = async (): Promise<Shop> => {
  const machine = makeMachine(program)
  await machine.start()
  const save: Shop["save"] = (file, lines) =>
    Fs.writeFileSync(machine.path(file), lines.map((line) => JSON.stringify(line)).join("\n"))
  return { ...machine, save }
}

const asBackup = (lines: ReadonlyArray<object>): ReadonlyArray<object> => [
  { backup: 1, cluster: "shop", node: "a", createdAt: "2026-01-15T09:30:00.000Z" },
  ...lines,
  { count: lines.length }
]

const ban = (key: string, value: object): object => ({ map: "Bans", key, value, expiresAt: null })

const expectFailure = ({ code, err, out }: Result, text: string): void => {
  expect.soft({ hasFailed: code !== 0, out, err: err.replaceAll(/\s+/g, " ") })
    .toEqual({ hasFailed: true, out: "", err: expect.stringContaining(text) })
}

describe("map import", { timeout: 120_000 }, () => {
  it("fails if a name or a prefix cannot select what it should", async () => {
    const { run, save, succeed } = await startShop()
    const route = (tenant: string) => ({ map: "Routes", key: [tenant, "/"], value: "a", expiresAt: null })
    save("all", [ban("eve", { why: "old" }), route("acme"), route("other"), { map: "Users", key: 1, value: 1 }])
    save("own", [{ map: "@effect-gossip/Own", key: "a", value: "b" }])
    expectFailure(await run("map", "import", "all", "--skip", "bans"), "neither the file nor the cluster")
    expectFailure(await run("map", "import", "all", "--prefix", `["acme"]`), "Add --map")
    expectFailure(await run("map", "import", "all", "--map", "Routes", "--prefix", "[acme]"), "not valid JSON")
    expectFailure(await run("map", "import", "own"), "--map")
    expectFailure(await run("map", "import", "Bans", "all"), "map import FILE --map NAME")
    expect(await succeed("map", "export", "Bans")).toBe("")

    await succeed("map", "import", "all", "--map", "Routes", "--prefix", `["acme"]`, "--skip", "Small")
    expectFailure(await run("map", "delete", "Routes", "--prefix", "[acme]", "--yes"), "not valid JSON")
    expect(parseLines(await succeed("map", "export", "Routes"))).toEqual([route("acme")])
  })

  it("has one argument in its help", async () => {
    expect(await makeMachine(program).succeed("map", "import", "--help")).toMatch(/map import \[flags\] <file>\n/)
  })

  it("prints the lines that it would write, as an export", async () => {
    const { path, save, succeed } = await startShop()
    await succeed("map", "set", "Bans", "kept", `{"why":"new"}`)
    const others = Array.from({ length: 600 }, (_, index) => ban(`k${index}`, { why: "old" }))
    const expired = { ...ban("gone", { why: "old" }), expiresAt: "2020-01-01T00:00:00Z" }
    const former = ban("former", { reason: "old" })
    save("backup", asBackup([ban("kept", { why: "old" }), expired, former, ...others, ban("k0", { why: "second" })]))
    const printed = await succeed("map", "import", "backup", "--if-absent", "--dry-run", "--print")
    expect(parseLines(printed)).toEqual([{ ...former, unreadable: true }, ...others])
    expect(parseLines(await succeed("map", "export", "Bans"))).toHaveLength(1)
    Fs.writeFileSync(path("plan"), printed)
    expect(await succeed("map", "import", "plan")).toMatch(/601 added, 0 overwritten.*\n.*schema rejects 1 of them/)
  })

  it("checks maxBytes before it writes, and counts a replaced value once", async () => {
    const { run, save, succeed } = await startShop()
    const lines = (length: number) =>
      Array.from({ length }, (_, index) => ({ map: "Small", key: `k${index}`, value: "x".repeat(200) }))
    save("large", lines(1100))
    expectFailure(await run("map", "import", "large"), "maxBytes")
    expect(await succeed("map", "export", "Small")).toBe("")
    save("twice", [...lines(900), ...lines(900)])
    expect(await succeed("map", "import", "twice")).toContain("900 added")
    expect(await succeed("map", "import", "twice")).toContain("900 overwritten")
  })

  it("replaces a readable entry by an unreadable one only with --allow-unreadable", async () => {
    const { run, save, succeed } = await startShop()
    await succeed("map", "set", "Bans", "eve", `{"why":"new"}`)
    const former = ban("eve", { reason: "old" })
    save("backup", asBackup([ban("bob", { why: "old" }), former]))
    save("export", [{ ...former, unreadable: true }])
    for (const file of ["backup", "export"]) expectFailure(await run("map", "import", file), "1 line would replace")
    expect(parseLines(await succeed("map", "export", "Bans"))).toEqual([ban("eve", { why: "new" })])
    await succeed("map", "import", "backup", "--allow-unreadable")
    expect(await succeed("map", "get", "Bans", "eve")).toBe(`{"reason":"old"}\n`)
  })

  it("stops after ten bad lines, shows a good one, and counts no unchanged CRDT", async () => {
    const { path, run, save, succeed } = await startShop()
    save("bad", Array.from({ length: 50 }, (_, index) => ban(`k${index}`, {})))
    const { err } = await run("map", "import", "bad")
    expect(err.match(/^line \d+/gm)).toHaveLength(10)
    for (const text of [err, await succeed("map", "import", "--help")]) expect(text).toMatch(/"\$date".*"expiresAt"/)
    Fs.writeFileSync(path("hits"), await succeed("map", "export", "Hits"))
    expect(parseLines(await succeed("map", "import", "hits", "--json"))).toMatchObject([{ merged: 0 }])
  })
})

describe("map set", { timeout: 120_000 }, () => {
  it("prints the stored JSON, and says if the entry has lost its expiry", async () => {
    const { succeed } = await startShop()
    expect(await succeed("map", "set", "Users", "1", "1.50", "--ttl", "1h")).toBe("✓ Added the key. Its value is 1.5\n")
    expect(await succeed("map", "set", "Users", "1", "2")).toContain("has lost its expiry")
    expect(await succeed("map", "set", "Users", "1", "3")).not.toContain("expiry")
  })
})

describe("map export", { timeout: 120_000 }, () => {
  it.skipIf(process.platform === "win32")("raises the live heap of its node by under a quarter", async () => {
    const { spawnCommand, start } = makeMachine(program)
    const node = await start({ ROUTES: "100000", NODE_OPTIONS: "--expose-gc" })
    const measure = async (): Promise<number> => {
      const from = node.out().length
      const find = () => /heap: (\d+)\n/.exec(node.out().slice(from))?.[1]
      node.child.kill("SIGUSR2")
      await expect.poll(find, { timeout: 60_000 }).toBeDefined()
      return Number(find())
    }
    const before = await measure()
    const { stdout } = spawnCommand("map", "export", "Routes").child
    await once(stdout, "data")
    stdout.pause()
    const during = await measure()
    stdout.resume()
    expect(during / before).toBeLessThan(1.25)
  })
})
