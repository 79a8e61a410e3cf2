/** Tests the compile cache of the command, in a home folder of its own. */
import { spawnSync } from "node:child_process"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"

const main = Path.join(import.meta.dirname, "../src/internal/main.ts")

const makeHome = () => {
  const home = Fs.realpathSync(Fs.mkdtempSync(Path.join(Os.tmpdir(), "home-")))
  onTestFinished(() => Fs.rmSync(home, { recursive: true }))
  const run = (args: ReadonlyArray<string>, env: Record<string, string> = {}): string => {
    const options = { cwd: home, env: { HOME: home, ...env }, encoding: "utf8" } as const
    const { status, stderr, stdout } = spawnSync(process.execPath, [main, ...args], options)
    expect([status, stderr]).toEqual([0, ""])
    return stdout
  }
  return { cache: Path.join(home, ".cache/effect-gossip/compile"), home, run }
}

const filesIn = (folder: string): ReadonlyArray<string> => Fs.globSync("*/*", { cwd: folder })

// Windows has no file modes, and takes its home folder from another variable.
describe.skipIf(process.platform === "win32")("the compile cache", () => {
  it("is in a private folder, which the processes of dev use too", () => {
    const { cache, home, run } = makeHome()
    Fs.writeFileSync(
      Path.join(home, "main.mjs"),
      `console.log(process.getBuiltinModule("module").getCompileCacheDir())`
    )
    expect(run(["dev", "-n", "1", "--port", "0", "--dashboard-port", "0", "main.mjs"])).toContain(cache)
    expect(Fs.statSync(cache).mode & 0o777).toBe(0o700)
    expect(filesIn(cache).length).toBeGreaterThan(10)
  })

  it("is not used if other users can change it", () => {
    const { cache, run } = makeHome()
    Fs.mkdirSync(cache, { recursive: true })
    Fs.chmodSync(cache, 0o777)
    run(["keygen"])
    expect(filesIn(cache)).toEqual([])
  })

  it("is not used if the members of a group can replace its folder", () => {
    const { cache, home, run } = makeHome()
    Fs.mkdirSync(Path.join(home, ".cache"))
    Fs.chmodSync(Path.join(home, ".cache"), 0o770)
    run(["keygen"])
    expect(Fs.existsSync(cache)).toBe(false)
  })

  it("is not in the working directory if HOME is empty", () => {
    const { home, run } = makeHome()
    run(["keygen"], { HOME: "" })
    expect(Fs.readdirSync(home)).toEqual([])
  })

  it("changes nothing else if its folder cannot be made", () => {
    const { home, run } = makeHome()
    Fs.writeFileSync(Path.join(home, ".cache"), "")
    expect(run(["keygen"])).toMatch(/^\S{44}\n$/)
  })

  it("stays in the folder that NODE_COMPILE_CACHE names", () => {
    const { cache, home, run } = makeHome()
    run(["keygen"], { NODE_COMPILE_CACHE: Path.join(home, "other") })
    expect(Fs.existsSync(cache)).toBe(false)
    expect(filesIn(Path.join(home, "other"))).not.toEqual([])
  })
})
