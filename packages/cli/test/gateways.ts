/** Runs processes of `fixtures/gateway.ts`, and the command beside them, in a folder of their own. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process"
import { once } from "node:events"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { expect, onTestFinished } from "vitest"
import { compileCache } from "../../../tests/support/processes.ts"

export interface Running {
  readonly child: ChildProcessWithoutNullStreams
  readonly out: () => string
  readonly err: () => string
  readonly code: Promise<number | null>
  readonly until: (text: string) => Promise<void>
}

export interface Result {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

export interface Gateway extends Running {
  readonly order: (name: string) => Promise<unknown>
}

export interface Machine {
  readonly path: (name: string) => string
  readonly start: (env?: Record<string, string>) => Promise<Gateway>
  readonly spawnCommand: (...args: ReadonlyArray<string>) => Running
  readonly run: (...args: ReadonlyArray<string>) => Promise<Result>
  /** Runs the command, expects the exit code 0, and returns its output. */
  readonly succeed: (...args: ReadonlyArray<string>) => Promise<string>
}

/** With these variables, a node takes a frozen member for alive during a whole test. */
export const patient: Record<string, string> = { PROBE_INTERVAL: "1 minute" }

export const parseLines = (text: string): Array<Record<string, unknown>> =>
  text.split("\n").filter((line) => line !== "").map((line) => JSON.parse(line))

export const gatewayProgram: string = Path.join(import.meta.dirname, "fixtures/gateway.ts")

export const makeMachine = (
  program = gatewayProgram,
  command = Path.join(import.meta.dirname, "../src/internal/main.ts")
): Machine => {
  const folder = Fs.mkdtempSync(Path.join(Os.tmpdir(), "gw-"))
  const all: Array<Running> = []
  onTestFinished(async () => {
    for (const { child } of all) child.kill("SIGKILL")
    await Promise.all(all.map(({ code }) => code))
    Fs.rmSync(folder, { recursive: true, force: true })
  })

  const spawnNode = (args: ReadonlyArray<string>, env: Record<string, string> = {}): Running => {
    const child = spawn(process.execPath, args, {
      cwd: folder,
      env: {
        NODE_ENV: "test",
        PATH: process.env.PATH,
        HOME: folder,
        NO_COLOR: "1",
        NODE_COMPILE_CACHE: compileCache,
        GOSSIP_LOCAL_DIRECTORY: Path.join(folder, "l"),
        ...env
      }
    })
    const texts = { out: "", err: "" }
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      texts.out += text
    })
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      texts.err += text
    })
    const running: Running = {
      child,
      out: () => texts.out,
      err: () => texts.err,
      code: once(child, "close").then(([code]) => code),
      until: (text) => expect.poll(() => texts.out + texts.err, { timeout: 60_000 }).toContain(text)
    }
    all.push(running)
    return running
  }

  const start: Machine["start"] = async (env) => {
    const running = spawnNode([program], env)
    await running.until("synced\n")
    const order = async (name: string): Promise<unknown> => {
      const from = running.out().length
      const findAnswer = () => new RegExp(`^${name}: (.*)\n`, "m").exec(running.out().slice(from))?.[1]
      running.child.stdin.write(`${name}\n`)
      await expect.poll(findAnswer, { timeout: 60_000 }).toBeDefined()
      return JSON.parse(findAnswer()!)
    }
    return { ...running, order }
  }

  const spawnCommand: Machine["spawnCommand"] = (...args) => spawnNode([command, ...args])

  const run: Machine["run"] = async (...args) => {
    const { code, err, out } = spawnCommand(...args)
    return { code: await code, out: out(), err: err() }
  }

  const succeed: Machine["succeed"] = async (...args) => {
    const { code, err, out } = await run(...args)
    expect(code, err).toBe(0)
    return out
  }

  return { path: (name) => Path.join(folder, name), start, spawnCommand, run, succeed }
}
