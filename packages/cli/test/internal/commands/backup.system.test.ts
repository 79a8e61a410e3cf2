import * as Fs from "node:fs"
import * as Path from "node:path"
import { describe, expect, it } from "vitest"
import { backUpAndRestore, sorted } from "../../backupScenario.ts"
import { gatewayProgram, makeMachine, parseLines, patient } from "../../gateways.ts"

/** Version 1 of the format. It must stay readable, so never change this file. */
const version1 = Path.join(import.meta.dirname, "../../fixtures/backup.v1.jsonl")

describe("backup", { timeout: 240_000 }, () => {
  it("of three processes under writes restores deleted keys without a stop, and all data in a new cluster", async () => {
    await backUpAndRestore(makeMachine())
  })

  it("replaces no file, and leaves none behind if a member is silent", async () => {
    const { path, run, start } = makeMachine()
    const [, second] = [await start(patient), await start(patient)]
    Fs.mkdirSync(path("out"))
    Fs.writeFileSync(path("out/old"), "old")
    expect(await run("backup", "out/old")).toMatchObject({ code: 1, err: expect.stringContaining("exists") })
    second.child.kill("SIGSTOP")
    const silent = await run("backup", "out/new", "--timeout", "5")
    expect(silent).toMatchObject({ code: 1, err: expect.stringContaining("did not answer") })
    expect(Fs.readdirSync(path("out"))).toEqual(["old"])
  })

  it.skipIf(process.platform === "win32")(
    "fails if the sync of its folder fails, unless the system has none",
    async () => {
      const command = Path.join(import.meta.dirname, "../../fixtures/failingFolderSync.ts")
      const { path, run, start, succeed } = makeMachine(gatewayProgram, command)
      await start()
      for (const code of ["EIO", "ENOTSUP"]) Fs.mkdirSync(path(code))
      expect(await run("backup", "EIO/monday")).toMatchObject({ code: 1, err: expect.stringContaining("Cannot write") })
      await succeed("backup", "ENOTSUP/monday")
    }
  )

  it("asks no node that starts or stops, and names it", async () => {
    const { run, start, succeed } = makeMachine(Path.join(import.meta.dirname, "../../fixtures/collections.ts"))
    const refusal = { code: 1, out: "", err: expect.stringContaining("the start or the stop of slow") }
    const slow = await start({ COLLECTIONS: "slow", GOSSIP_NAME: "slow" })
    const whileStarting = await run("backup", "-")
    expect(whileStarting).toMatchObject(refusal)
    expect(whileStarting.err.replaceAll(/\s+/g, " ")).toContain(
      "slow is not ready: the application still builds its layers"
    )
    await succeed("map", "set", "Users", `{"id":1}`, "Ada")
    slow.child.stdin.write("\n")
    await slow.until("serving")
    slow.child.kill("SIGTERM")
    await slow.until("closing")
    expect(await run("backup", "-")).toMatchObject(refusal)
    await start({ COLLECTIONS: "map" })
    expect(parseLines(await succeed("backup", "monday", "--json"))).toEqual([
      { count: 1, names: ["Users"], deadMembers: ["slow"], entityTypes: [] }
    ])
  })

  it("and an export contain only ASCII", async () => {
    const { path, start, succeed } = makeMachine()
    await start()
    await succeed("map", "set", "gw/Notes", "Zoë", "😀")
    await succeed("backup", "monday")
    const file = Fs.readFileSync(path("monday"), "utf8")
    for (const text of [file, await succeed("backup", "-"), await succeed("map", "export", "gw/Notes")]) {
      expect(text).toContain(String.raw`"key":"Zo\u00eb","value":"\ud83d\ude00"`)
    }
  })

  it("warns of a dead member until another one replaces it", async () => {
    const { run, start, succeed } = makeMachine()
    const [, second] = [await start(), await start({ GOSSIP_NAME: "second" })]
    second.child.kill("SIGKILL")
    await expect.poll(() => succeed("members", "--all"), { timeout: 60_000 }).toMatch(/dead/i)
    const { code, err, out } = await run("backup", "-")
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining("dead members have: second") })
    expect(parseLines(out).at(-1)).toEqual({ count: 1 })
    await start()
    expect(parseLines(await succeed("backup", "monday", "--json"))).toMatchObject([{ deadMembers: [] }])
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
