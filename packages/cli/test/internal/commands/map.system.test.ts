import * as Fs from "node:fs"
import { describe, expect, it } from "vitest"
import { makeMachine, parseLines, patient } from "../../gateways.ts"

const ban = (key: string, value: unknown = { why: "spam" }, fields: object = {}): string =>
  JSON.stringify({ map: "gw/Bans", key, value, ...fields })

describe("map", { timeout: 120_000 }, () => {
  it("lists, sets, reads and deletes, and the node logs neither keys nor values", async () => {
    const { run, start, succeed } = makeMachine()
    const [first, second] = [await start(), await start()]
    await succeed("map", "set", "gw/Bans", "eve", `{"why":"spam"}`, "--ttl", "30m")
    expect([await first.order("ban"), await second.order("ban")]).toEqual([{ why: "spam" }, { why: "spam" }])
    expect(await succeed("map", "get", "gw/Bans", `"eve"`)).toBe(`{"why":"spam"}\n`)
    const [entry] = parseLines(await succeed("map", "get", "gw/Bans", "eve", "--json"))
    expect((Date.parse(entry!.expiresAt as string) - Date.now()) / 60_000).toBeCloseTo(29.5, 0)
    expect(await succeed("map", "list")).toMatch(/^gw\/Bans +map +1 .*\ngw\/Hits +CRDT/m)

    await succeed("map", "delete", "gw/Bans", "eve")
    expect([await first.order("ban"), await second.order("ban")]).toEqual([null, null])
    expect(await run("map", "get", "gw/Bans", "eve")).toMatchObject({ code: 1, out: "" })
    const log = [first, second].map(({ err, out }) => out().replaceAll(/^ban: .*/gm, "") + err()).join()
    expect(log.match(/has written to gw\/Bans/g)).toHaveLength(2)
    expect(log).not.toMatch(/\beve\b|spam/)
  })

  it("refuses what the node's schemas or limits reject, and names the cause", async () => {
    const { run, start, succeed } = makeMachine()
    await start()
    const mistakes: ReadonlyArray<readonly [ReadonlyArray<string>, number, string]> = [
      [["set", "gw/Bans", "eve", `{"why":"spam","wyh":1}`], 1, "wyh"],
      [["set", "gw/Notes", "a", `{why:"spam"}`], 1, "not valid JSON"],
      [["set", "gw/Routes", "acme", `{"upstream":"a"}`], 1, "the key is invalid"],
      [["set", "gw/Bans", "eve", `{"why":"spam"}`, "--ttl", "30"], 2, "with its unit"],
      [["export", "gw/Rotes"], 1, "gw/Routes"],
      [["delete", "gw/Bans", "--prefix", "", "--yes"], 2, "not empty"],
      [["delete", "gw/Routes", "--prefix", "[]", "--yes"], 2, "not empty"],
      [["delete", "gw/Routes", "--prefix", " [] ", "--yes"], 2, "not empty"],
      [["delete", "gw/Bans", "--prefix", `"" `, "--yes"], 2, "not empty"]
    ]
    for (const [args, code, text] of mistakes) {
      expect(await run("map", ...args)).toMatchObject({ code, out: "", err: expect.stringContaining(text) })
    }
    expect(await succeed("map", "export", "gw/Bans")).toBe("")
  })

  it("fails a write that a frozen member has not got", async () => {
    const { run, start } = makeMachine()
    const [, frozen] = [await start(patient), await start(patient)]
    frozen.child.kill("SIGSTOP")
    const { code, err } = await run("map", "set", "gw/Notes", "a", "1", "--timeout", "5")
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("not stable") })
  })

  it("watches a prefix, passes all text to a pipe, and names the remedy when the node stops", async () => {
    const { spawnCommand, start, succeed } = makeMachine()
    const node = await start()
    const text = `\u009b31m\u202e${"x".repeat(3000)}`
    await succeed("map", "set", "gw/Notes", "a1", text)
    const watch = spawnCommand("map", "watch", "gw/Notes", "--prefix", "a")
    await watch.until(`\\u009b31m\\u202e${"x".repeat(3000)}`)
    await succeed("map", "set", "gw/Notes", "b1", "2")
    expect(await succeed("map", "delete", "gw/Notes", "--prefix", "a")).toContain("1 entry with this prefix. Nothing")
    await succeed("map", "delete", "gw/Notes", "--prefix", "a", "--yes")
    await watch.until("deleted")
    node.child.kill("SIGTERM")
    expect(await watch.code).not.toBe(0)
    expect(watch.err()).toContain("has stopped. Repeat the command")
    expect(parseLines(watch.out())).toEqual([
      { map: "gw/Notes", key: "a1", value: text, expiresAt: null },
      { map: "gw/Notes", key: "a1", deleted: true }
    ])
  })

  it("fails an export whose node dies meanwhile", async () => {
    const { spawnCommand, start } = makeMachine()
    const node = await start()
    await node.order("fill")
    const exporting = spawnCommand("map", "export", "gw/Routes")
    exporting.child.stdout.once("data", () => node.child.kill("SIGKILL"))
    expect(await exporting.code).toBe(3)
    expect(exporting.err()).toContain("is incomplete")
  })

  it("is out of reach of the HTTP port, even with the token", async () => {
    const token = "t".repeat(32)
    const { start, succeed } = makeMachine()
    const node = await start({ GOSSIP_HTTP_PORT: "0", GOSSIP_HTTP_TOKEN: token })
    await succeed("map", "set", "gw/Notes", "secret-key", "secret-value")
    const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(node.out() + node.err())!
    const headers = { authorization: `Bearer ${token}` }
    const body = JSON.stringify({ _tag: "Export", name: "gw/Notes" })
    expect((await fetch(`${url}/data`, { method: "POST", headers, body })).status).toBe(404)
    for (const path of ["/status", "/overview", "/metrics"]) {
      const response = await fetch(url + path, { headers })
      expect(response.status).toBe(200)
      expect(await response.text()).not.toContain("secret-")
    }
  })
})

describe("map import", { timeout: 120_000 }, () => {
  it("names each bad line, and writes nothing", async () => {
    const { path, run, start, succeed } = makeMachine()
    await start()
    const lines = [
      ban("ok"),
      "{",
      ban("a", { why: 1 }),
      "",
      ban("b", undefined, { expires: null }),
      ban("c", undefined, { expiresAt: "2030-01-01T00:00" })
    ]
    Fs.writeFileSync(path("bad"), lines.join("\n"))
    const { code, err } = await run("map", "import", "bad")
    expect({ code, lines: err.match(/^line \d+/gm)?.toSorted() }).toEqual({
      code: 1,
      lines: ["line 2", "line 3", "line 5", "line 6"]
    })

    Fs.writeFileSync(path("many"), Array.from({ length: 21 }, (_, index) => ban(`k${index}`)).join("\n"))
    expect((await run("map", "import", "many")).err).toContain("has room for 20 entries")
    Fs.writeFileSync(path("long"), "x".repeat(40 * 1024 * 1024))
    expect((await run("map", "import", "long")).err).toContain("Line 1 is longer than 32 MiB")
    expect(await succeed("map", "export", "gw/Bans")).toBe("")
  })

  it("reads numbers as Redis prints them, and times as PostgreSQL prints them, as does map set", async () => {
    const { path, run, start, succeed } = makeMachine()
    await start()
    const year = new Date().getUTCFullYear() + 1
    const value = `[19.989999999999998,1.0000000000000001e-05,{"$date":"2027-01-08 12:00:00.123000+0530"}]`
    const stored = [19.99, 0.00001, { $date: "2027-01-08T06:30:00.123Z" }]
    const expiresAt = `${year}-01-08 12:00:00.12+00`
    Fs.writeFileSync(path("dump"), `{"map":"gw/Notes","key":"a","value":${value},"expiresAt":"${expiresAt}"}`)
    await succeed("map", "import", "dump")
    await succeed("map", "set", "gw/Notes", "b", value)
    const lines = parseLines(await succeed("map", "export", "gw/Notes"))
    expect(lines).toMatchObject([{ key: "a", value: stored }, { key: "b", value: stored }])
    expect(Date.parse(lines[0]!.expiresAt as string) / 60_000).toBeCloseTo(Date.UTC(year, 0, 8, 12) / 60_000, 0)
    expect((await run("map", "set", "gw/Notes", "c", "72057594037927936")).code).toBe(1)
  })

  it("reads a file however it was saved, counts what it does, and can be repeated", async () => {
    const { path, spawnCommand, start, succeed } = makeMachine()
    await start()
    const own = JSON.stringify({ map: "@effect-gossip/Own", key: "a", value: "b" })
    const lines = [ban("é"), "", ban("b"), ban("gone", undefined, { expiresAt: "2020-01-01T00:00:00Z" }), own]
    const text = `\ufeff${lines.join("\r\n")}\r\n`
    Fs.writeFileSync(path("utf8"), text)
    Fs.writeFileSync(path("utf16"), text, "utf16le")
    const counts = async (...args: ReadonlyArray<string>) =>
      parseLines(await succeed("map", "import", "--json", ...args))[0]
    expect(await counts("utf8", "--dry-run")).toMatchObject({ added: 2, expired: 1, skipped: ["@effect-gossip/Own"] })
    expect(await counts("utf8", "--prefix", "é")).toMatchObject({ added: 1, overwritten: 0 })
    expect(await counts("utf16")).toMatchObject({ added: 1, overwritten: 1 })
    expect(await counts("utf8", "--if-absent")).toMatchObject({ added: 0, overwritten: 0, kept: 2 })
    const piped = spawnCommand("map", "import", "-", "--map", "@effect-gossip/Own")
    piped.child.stdin.end(text)
    expect({ code: await piped.code, out: piped.out() }).toEqual({ code: 0, out: expect.stringContaining("1 added") })
  })
})
