import * as Fs from "node:fs"
import * as Path from "node:path"
import { describe, expect, it } from "vitest"
import { makeMachine, parseLines } from "../../gateways.ts"

const sorted = (text: string): ReadonlyArray<string> => text.split("\n").toSorted()

/** Version 1 of the format. It must stay readable, so never change this file. */
const version1 = Path.join(import.meta.dirname, "../../fixtures/backup.v1.jsonl")

describe("backup", { timeout: 240_000 }, () => {
  it("of three processes under writes restores deleted keys without a stop, and all data in a new cluster", async () => {
    const { path, start, succeed } = makeMachine()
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
  })

  it("replaces no file, leaves none behind if a member is silent, and warns of a dead member", async () => {
    const { path, run, start, succeed } = makeMachine()
    const [, second] = [await start(), await start({ GOSSIP_NAME: "second" })]
    Fs.mkdirSync(path("out"))
    Fs.writeFileSync(path("out/old"), "old")
    expect(await run("backup", "out/old")).toMatchObject({ code: 1, err: expect.stringContaining("exists") })
    second.child.kill("SIGSTOP")
    expect(await run("backup", "out/new", "--timeout", "500ms")).toMatchObject({ code: 1 })
    expect(Fs.readdirSync(path("out"))).toEqual(["old"])
    second.child.kill("SIGKILL")
    await expect.poll(() => succeed("members", "--all"), { timeout: 60_000 }).toMatch(/dead/i)
    const { code, err, out } = await run("backup", "-")
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining("dead members have: second") })
    expect(parseLines(out).at(-1)).toEqual({ count: 1 })
  })

  it("of version 1 comes back as it was, also an entry that the schema rejects, unless it is cut", async () => {
    const { path, run, start, succeed } = makeMachine()
    const node = await start()
    const lines = Fs.readFileSync(version1, "utf8").trimEnd().split("\n")
    Fs.writeFileSync(path("cut"), lines.slice(0, -1).join("\n"))
    expect((await run("map", "import", "cut", "--skip", "gw/Gone")).err).toContain("The backup is incomplete")
    expect((await run("map", "import", version1)).err).toMatch(/has gw\/Gone.*--skip gw\/Gone/s)
    expect(await succeed("map", "export", "gw/Bans")).toBe("")

    await succeed("map", "import", version1, "--skip", "gw/Gone")
    await succeed("map", "import", version1, "--skip", "gw/Gone")
    expect(await node.order("hits")).toBe(7)
    for (const name of ["gw/Bans", "gw/Notes", "gw/Routes"]) {
      const exported = (await succeed("map", "export", name)).replaceAll(`,"unreadable":true`, "")
      expect(sorted(exported.trimEnd())).toEqual(lines.filter((line) => line.startsWith(`{"map":"${name}"`)).toSorted())
    }
    expect((await run("map", "delete", "gw/Bans", "old")).err).toContain("--overwrite-unreadable")
    await succeed("map", "delete", "gw/Bans", "old", "--overwrite-unreadable")
  })
})
