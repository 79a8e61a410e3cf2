import { spawnSync } from "node:child_process"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { describe, expect, it } from "vitest"
import { type Machine, makeMachine, parseLines } from "../../gateways.ts"

const main = Path.join(import.meta.dirname, "../../../src/internal/main.ts")

const collectionsProgram = Path.join(import.meta.dirname, "../../fixtures/collections.ts")

const startWith = async (collections: string): Promise<Machine> => {
  const machine = makeMachine(collectionsProgram)
  await machine.start({ COLLECTIONS: collections })
  return machine
}

const userLine = (key: object, value = "ada"): string =>
  `${JSON.stringify({ map: "Users", key, value, expiresAt: null })}\n`

describe("map and backup", { timeout: 120_000 }, () => {
  it("leave out a presence", async () => {
    const { succeed } = await startWith("presence")
    expect(parseLines(await succeed("backup", "monday", "--json"))[0]).toMatchObject({ names: ["Users"] })
    expect(await succeed("map", "list")).not.toContain("Online")
  })

  it("reach the maps that the status omits, and make no backup if only another machine has one of them", async () => {
    const { path, run, start, succeed } = makeMachine(collectionsProgram)
    const many = { COLLECTIONS: "many", MAPS: "300" }
    await start(many)
    await succeed("map", "set", "Map299", "a", "b")
    // Without a socket, a member is as far from the command as one of another machine.
    await start({ ...many, NO_SOCKET: "1" })
    expect(parseLines(await succeed("backup", "monday", "--json"))[0]).toMatchObject({
      count: 1,
      names: { length: 301 }
    })
    expect(await succeed("map", "import", "monday")).toContain("1 overwritten")

    await start({ ...many, MAPS: "301", NO_SOCKET: "1" })
    const failed = { code: 1, err: expect.stringContaining("No node of this machine has Map300") }
    expect(await run("backup", "tuesday")).toMatchObject(failed)
    expect(Fs.existsSync(path("tuesday"))).toBe(false)
  })

  it("count a repeated key once, within a batch and across batches", async () => {
    const { path, succeed } = await startWith("map")
    const others = Array.from({ length: 600 }, (_, index) => userLine({ id: index + 1 }))
    const lines = [userLine({ id: 0 }, "first"), userLine({ id: 0 }, "second"), ...others, userLine({ id: 0 }, "last")]
    Fs.writeFileSync(path("users"), lines.join(""))
    const counts = async (...flags: ReadonlyArray<string>) =>
      parseLines(await succeed("map", "import", "users", "--json", ...flags))[0]
    expect.soft(await counts("--dry-run")).toMatchObject({ added: 601, overwritten: 0 })
    expect.soft(await counts("--if-absent")).toMatchObject({ added: 601, kept: 0 })
    expect.soft(await succeed("map", "get", "Users", `{"id":0}`)).toBe(`"first"\n`)
    expect.soft(await counts()).toMatchObject({ added: 0, overwritten: 601 })
    expect(await succeed("map", "get", "Users", `{"id":0}`)).toBe(`"last"\n`)
  })

  it("restore a backup of empty maps, but refuse an empty file", async () => {
    const { path, run, succeed } = await startWith("map")
    await succeed("backup", "monday")
    await succeed("map", "import", "monday")
    Fs.writeFileSync(path("empty"), "")
    expect((await run("map", "import", "empty")).code).toBe(1)
  })

  it("never drop an unknown field of a key", async () => {
    const { path, run, succeed } = await startWith("map")
    const lines = [userLine({ id: 1 }), userLine({ id: 1, zone: "eu" }), userLine({ id: 1, zone: "us" })]
    Fs.writeFileSync(path("users"), lines.join(""))
    await succeed("map", "import", "users")
    expect((await run("map", "delete", "Users", `{"id":1,"zone":"asia"}`)).code).toBe(1)
    expect((await succeed("map", "export", "Users")).split(/(?<=\n)/).toSorted()).toEqual(lines.toSorted())
  })

  it.skipIf(process.platform === "win32")("fail if only a part of the last write fits into the file", async () => {
    const { path, succeed } = await startWith("map")
    await succeed("map", "set", "Users", `{"id":1}`, "x".repeat(2000))
    const script = `ulimit -f 1; exec "$0" "$1" map export Users > users`
    const { status, stderr } = spawnSync("/bin/sh", ["-c", script, process.execPath, main], {
      cwd: path("."),
      env: { HOME: path("."), GOSSIP_LOCAL_DIRECTORY: path("l") },
      encoding: "utf8"
    })
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining("Cannot write the output") })
  })

  it("check the values and the size of a CRDT before they write", async () => {
    const { path, run, succeed } = await startWith("crdts")
    const importAs = async (from: string, to: string) => {
      const line = (await succeed("map", "export", from)).replace(`"${from}"`, `"${to}"`)
      Fs.writeFileSync(path("file"), userLine({ id: 1 }) + line)
      return await run("map", "import", "file")
    }
    expect.soft(await importAs("Long", "Small")).toMatchObject({
      code: 1,
      err: expect.stringMatching(/line 2: .*maxValueSize/)
    })
    expect.soft(await importAs("Numbers", "Tags")).toMatchObject({
      code: 1,
      err: expect.stringMatching(/line 2: .*Expected string/)
    })
    expect(await succeed("map", "export", "Users")).toBe("")
  })

  it.runIf(process.platform === "linux")("erase the progress on a terminal before they name a bad line", async () => {
    const { path } = await startWith("map")
    const good = Array.from({ length: 2000 }, (_, id) => userLine({ id }))
    Fs.writeFileSync(path("users"), `${good.join("")}bad\n`)
    const { stdout } = spawnSync("script", ["-qc", `"$NODE" "$MAIN" map import users`, "/dev/null"], {
      cwd: path("."),
      env: {
        PATH: process.env.PATH,
        HOME: path("."),
        GOSSIP_LOCAL_DIRECTORY: path("l"),
        NODE: process.execPath,
        MAIN: main
      },
      encoding: "utf8"
    })
    expect(stdout).toContain("…\r\u001b[Kline 2001: the line is not valid JSON")
  })
})
