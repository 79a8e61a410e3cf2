/** `pnpm bench memberlist`: runs the same scenarios with real processes of effect-gossip and of hashicorp/memberlist. */
import { Console, Effect, FileSystem } from "effect"
import { CliError } from "effect/cli"
import * as Os from "node:os"
import * as Path from "node:path"
import { isInstalled, run } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import * as Report from "./report.ts"
import * as Scenarios from "./scenarios.ts"

const peerFolder = Path.join(import.meta.dirname, "peer")

const fail = (userMessage: string) => Effect.fail(new CliError.UserError({ cause: userMessage, userMessage }))

/** Compiles the Go program into a temporary folder. Go downloads memberlist, in the version that `go.mod` names. */
const buildPeer = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const manifest = yield* fs.readFileString(Path.join(peerFolder, "go.mod"))
  const version = /hashicorp\/memberlist (\S+)/.exec(manifest)![1]!
  const remedy = `Install Go ${/^go (\d+\.\d+)/m.exec(manifest)![1]} or later from https://go.dev/dl`
  if (!isInstalled("go")) return yield* fail(`memberlist is written in Go, but \`go\` is not on the PATH. ${remedy}`)

  yield* Console.log(`Building effect-gossip and memberlist ${version}`)
  const file = Path.join(yield* fs.makeTempDirectoryScoped({ prefix: "memberlist-" }), "peer")
  yield* run("go", ["build", "-buildvcs=false", "-o", file, "."], { cwd: peerFolder }).pipe(
    Effect.catchTag("CommandFailed", ({ message }) => fail(message))
  )
  const go = (yield* run("go", ["env", "GOVERSION"], { cwd: peerFolder })).trim()
  return { file, version, go }
})

const describeMachine = (): string =>
  `${Os.availableParallelism()} cores of ${Os.cpus()[0]?.model ?? Os.machine()}, ` +
  `${Math.round(Os.totalmem() / 2 ** 30)} GiB, ${Os.type()}`

/** Measures one library after the other, prints the table, and returns its figures. */
export const measure = Effect.fnUntraced(function*(options: Scenarios.Options) {
  const peer = yield* buildPeer
  const build = yield* Builds.ofWorkingTree
  const program = yield* build.program(Path.join(import.meta.dirname, "process.ts"))

  yield* Console.log("\neffect-gossip (1 of 2)")
  const gossip = yield* Scenarios.run([process.execPath, program], options)
  yield* Console.log("\nmemberlist (2 of 2)")
  const memberlist = yield* Scenarios.run([peer.file], options)

  const rows = Report.compare(gossip.samples, memberlist.samples)
  const machine = describeMachine()
  const versions = { node: process.version, go: peer.go, memberlist: peer.version }
  const falseDeaths = { gossip: gossip.falseDeaths, memberlist: memberlist.falseDeaths }
  const holds = falseDeaths.gossip + falseDeaths.memberlist === 0
  const verdict = holds
    ? "✓ No running process was declared dead."
    : `✗ Running processes were declared dead: ${falseDeaths.gossip} of effect-gossip, and ${falseDeaths.memberlist} ` +
      "of memberlist. This distorts the figures, so repeat the run on a quiet machine."

  yield* Console.log(`\n${Report.tableOf(rows, options)}\n`)
  yield* Console.log(`Machine:  ${machine}`)
  yield* Console.log(`Versions: Node.js ${versions.node}, ${versions.go}, memberlist ${versions.memberlist}\n`)
  yield* Console.log(verdict)
  return { ...options, machine, versions, ...rows, falseDeaths, holds }
}, Effect.scoped)
