import { once } from "node:events"
import * as Fs from "node:fs"
import { describe, expect, it } from "vitest"
import { type Machine, makeMachine } from "../../gateways.ts"

const startFilled = async (): Promise<Machine> => {
  const machine = makeMachine()
  const node = await machine.start()
  await node.order("fill")
  return machine
}

// Windows has no signals.
describe.skipIf(process.platform === "win32")("a data command that ends early", { timeout: 120_000 }, () => {
  it("exits quietly with 141 if its reader leaves", async () => {
    const { spawnCommand } = await startFilled()
    for (const args of [["map", "export", "gw/Routes"], ["backup", "-"]]) {
      const { child, code, err } = spawnCommand(...args)
      child.stdout.once("data", () => child.stdout.destroy())
      expect({ code: await code, err: err() }).toEqual({ code: 141, err: "" })
    }
  })

  it("obeys Ctrl-C while its reader does not read", async () => {
    const { spawnCommand, succeed } = await startFilled()
    const { child } = spawnCommand("map", "export", "gw/Routes")
    await once(child.stdout, "data")
    child.stdout.pause()
    // During a whole second export, the first one fills its pipe.
    await succeed("map", "export", "gw/Routes")
    child.kill("SIGINT")
    await expect.poll(() => child.exitCode, { timeout: 20_000 }).toBe(130)
  })

  it("leaves no file after Ctrl-C during a backup", async () => {
    const { path, spawnCommand, start } = makeMachine()
    const node = await start()
    node.child.kill("SIGSTOP")
    Fs.mkdirSync(path("out"))
    const { child, code } = spawnCommand("backup", "out/monday", "--timeout", "100")
    await expect.poll(() => Fs.readdirSync(path("out")), { timeout: 60_000 }).toHaveLength(1)
    child.kill("SIGINT")
    expect({ code: await code, files: Fs.readdirSync(path("out")) }).toEqual({ code: 130, files: [] })
  })

  it("says that Ctrl-C has stopped an import halfway", async () => {
    const { path, spawnCommand, start } = makeMachine()
    const node = await start()
    const toLine = (index: number): string =>
      JSON.stringify({ map: "gw/Routes", key: ["acme", `/${index}`], value: { upstream: "a" } })
    Fs.writeFileSync(path("routes"), Array.from({ length: 20_000 }, (_, index) => toLine(index)).join("\n"))
    const { child, code, err } = spawnCommand("map", "import", "routes")
    const interruptAtWrite = (): void => {
      if (!(node.out() + node.err()).includes("has written")) return
      node.child.kill("SIGSTOP")
      if (!child.killed) child.kill("SIGINT")
    }
    node.child.stdout.on("data", interruptAtWrite)
    node.child.stderr.on("data", interruptAtWrite)
    expect({ code: await code, err: err() }).toEqual({ code: 130, err: expect.stringContaining("has stopped after") })
  })
})
