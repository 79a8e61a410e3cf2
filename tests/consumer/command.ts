/** Runs the installed command `effect-gossip` in the project of a user. */
import { Effect } from "effect"
import * as Assert from "node:assert/strict"
import * as Path from "node:path"
import { startCommand } from "../support/processes.ts"

export const variables = (folder: string) => ({ GOSSIP_LOCAL_DIRECTORY: Path.join(folder, "local") })

/** `--no` forbids a download of another package with this name. */
export const npx = (folder: string, ...args: ReadonlyArray<string>) =>
  startCommand("npx", ["--no", "--", "effect-gossip", ...args], { cwd: folder, env: variables(folder) })

/** Checks that the command finds the socket of each node, and gets an answer. */
export const checkDoctor = Effect.fnUntraced(function*(folder: string, names: ReadonlyArray<string>) {
  const doctor = yield* npx(folder, "doctor", "--json", "--timeout", "30")
  yield* doctor.ended
  const output = yield* doctor.stdout
  Assert.ok(output, yield* doctor.stderr)
  const reports: ReadonlyArray<{ document: { name: string } }> = JSON.parse(output).reports
  Assert.deepEqual(reports.map(({ document }) => document.name), names.toSorted(), output)
}, Effect.scoped)

const summary = /Dashboard {2}(\S+)\n/

/** Runs a program with `dev`, and loads the prebuilt dashboard. */
export const checkDev = Effect.fnUntraced(function*(folder: string, program: string) {
  const dev = yield* npx(folder, "dev", "-n", "2", program)
  // Ctrl-C goes to the whole process group, and `dev` is a grandchild of `npx`
  yield* Effect.addFinalizer(() => Effect.andThen(dev.interrupt, dev.ended))
  yield* Effect.timeoutOption(dev.wrote(summary), "1 minute")
  const url = summary.exec(yield* dev.stdout)?.[1]
  Assert.ok(url, yield* dev.output)
  const get = (path: string) => Effect.promise(() => fetch(url + path).then((response) => response.text()))
  Assert.match(yield* get("/"), /<!doctype html>/i)
  Assert.match(yield* get("/api/overview"), /node-2/)
}, Effect.scoped)
