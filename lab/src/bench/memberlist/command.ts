/** `pnpm bench memberlist`: runs the same scenarios with real processes of effect-gossip and of hashicorp/memberlist. */
import { Effect, FileSystem, Record } from "effect"
import { CliError, Command } from "effect/cli"
import * as Os from "node:os"
import * as Path from "node:path"
import { isInstalled, run } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import { allHold, checksTable, progress, report } from "../../shared/checks.ts"
import { int, json, oneOrAll } from "../../shared/flags.ts"
import { settle } from "../settle.ts"
import * as Cluster from "./cluster.ts"
import { type Library, parts, type Row } from "./parts.ts"
import * as Report from "./report.ts"

const peerFolder = Path.join(import.meta.dirname, "peer")

const fail = (userMessage: string) => Effect.fail(new CliError.UserError({ cause: userMessage, userMessage }))

/** Compiles the Go program into a temporary folder. Go downloads memberlist, in the version that `go.mod` names. */
const buildPeer = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const manifest = yield* fs.readFileString(Path.join(peerFolder, "go.mod"))
  const version = /hashicorp\/memberlist (\S+)/.exec(manifest)![1]!
  const remedy = `Install Go ${/^go (\d+\.\d+)/m.exec(manifest)![1]} or later from https://go.dev/dl`
  if (!isInstalled("go")) return yield* fail(`memberlist is written in Go, but \`go\` is not on the PATH. ${remedy}`)

  yield* progress(`Building effect-gossip and memberlist ${version}`)
  const file = Path.join(yield* fs.makeTempDirectoryScoped({ prefix: "memberlist-" }), "peer")
  yield* run("go", ["build", "-buildvcs=false", "-o", file, "."], { cwd: peerFolder }).pipe(
    Effect.catchTag("CommandFailed", ({ message }) => fail(message))
  )
  const go = (yield* run("go", ["env", "GOVERSION"], { cwd: peerFolder })).trim()
  return { file, version, go }
})

/** Fills a compile cache as the guide's `Dockerfile` does, which only imports the libraries. Returns its folder. */
const fillCompileCache = Effect.fnUntraced(function*(cwd: string) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "compile-cache-" })
  const libraries = ["effect", "@effect/platform-node/NodeRuntime", "@effect-gossip/core", "@effect-gossip/node"]
  const imports = libraries.map((name) => `import "${name}"`).join(";")
  yield* run(process.execPath, ["--input-type=module", "--eval", imports], { cwd, env: { NODE_COMPILE_CACHE: folder } })
  return folder
})

const describeMachine = (): string =>
  `${Os.availableParallelism()} cores of ${Os.cpus()[0]?.model ?? Os.machine()}, ` +
  `${Math.round(Os.totalmem() / 2 ** 30)} GiB, ${Os.type()}`

export const memberlistCommand = Command.make(
  "memberlist",
  {
    only: oneOrAll("only", "Run only these parts", Record.keys(parts)),
    processes: int("processes", "Processes of each cluster", { min: 3, max: 100, default: 12 }),
    messages: int("messages", "Messages that are measured in each cluster, after a warm-up", {
      min: 1,
      max: 1000,
      default: 100
    }),
    trials: int("trials", "Trials of each kind with a killed, frozen or new process", { min: 1, max: 100, default: 5 }),
    settle,
    idle: int("idle", "Seconds for which idle processes are measured", { min: 1, max: 3600, default: 60 }),
    json
  },
  Effect.fnUntraced(function*({ json, only, ...options }) {
    const peer = yield* buildPeer
    const build = yield* Builds.ofWorkingTree
    const programs: Record<Library, Cluster.Program> = {
      gossip: [process.execPath, yield* build.program(Path.join(import.meta.dirname, "process.ts"))],
      memberlist: [peer.file]
    }

    const compileCache = yield* fillCompileCache(build.folder)

    const falseDeaths = { gossip: 0, memberlist: 0 }
    const start = Effect.fnUntraced(function*(library: Library, spread: Cluster.Spread) {
      const cluster = yield* Cluster.start(programs[library], options.processes, spread)
      // This finalizer runs before those that kill the processes, so their deaths do not count.
      yield* Effect.addFinalizer(() =>
        Effect.map(cluster.falseDeaths, (count) => {
          falseDeaths[library] += count
        })
      )
      yield* cluster.awaitMembers
      return cluster
    })

    const rows: Array<Row> = []
    for (const [index, name] of only.entries()) {
      yield* progress(`Running part ${index + 1} of ${only.length}: ${name}`)
      rows.push(...yield* parts[name]({ ...options, compileCache, start }))
    }

    const machine = describeMachine()
    const versions = { node: process.version, go: peer.go, memberlist: peer.version }
    const title =
      `effect-gossip on Node.js ${versions.node} and memberlist ${versions.memberlist} on ${versions.go}, ` +
      `with ${options.processes} processes each, on the loopback interface of a machine with ${machine}`
    const checks = [
      { title: "effect-gossip", value: falseDeaths.gossip, unit: "processes", atMost: 0 },
      { title: "memberlist", value: falseDeaths.memberlist, unit: "processes", atMost: 0 }
    ]
    const advice = "A false death distorts the figures. If there is one, repeat the run on a quiet machine."
    const targets = Report.checksOf(rows)
    yield* report({
      tables: [
        Report.tableOf(title, rows),
        ...targets.length === 0 ? [] : [checksTable("Targets", targets)],
        checksTable("Running processes that were declared dead", checks, advice)
      ],
      figures: { ...options, machine, versions, ...Report.figuresOf(rows), falseDeaths },
      holds: allHold([...targets, ...checks])
    }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription(`Compare real processes of effect-gossip and of hashicorp/memberlist. It needs Go.

  Both libraries have a key, and each part starts new clusters:

    direct     The origin sends a message to each member (2 minutes).
    gossip     All processes forward a message in rounds (3 minutes).
    failures   Processes are killed or frozen (2 minutes).
    starts     Processes join, without and with the compile cache of Node.js (1 minute).
    idle       The processes do nothing (5 minutes).

  Only "gossip" changes our defaults. The command fails if a rumor or a start misses its
  target, or if a running process was declared dead, because that distorts the figures.`),
  Command.withShortDescription("Compare messages, failures and idle costs with memberlist: about 13 minutes, with Go")
)
