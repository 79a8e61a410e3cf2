/** `pnpm bench`: measures the figures quoted in the documentation on this machine. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { FetchHttpClient } from "effect/http"
import { kinds, payloads } from "../../../add-ons/cluster/bench/calls/cases.ts"
import * as calls from "../../../add-ons/cluster/bench/calls/measure.ts"
import * as deploys from "../../../add-ons/cluster/bench/deploys/measure.ts"
import { names as deployRows } from "../../../add-ons/cluster/bench/deploys/rows.ts"
import { setups } from "../../../add-ons/cluster/bench/deploys/setups.ts"
import { kinds as databases } from "../../../add-ons/cluster/bench/durable/databases.ts"
import * as manyIds from "../../../add-ons/cluster/bench/durable/manyIds.ts"
import * as durable from "../../../add-ons/cluster/bench/durable/measure.ts"
import * as watch from "../../../add-ons/cluster/bench/watch/measure.ts"
import * as soak from "../../../add-ons/examples/chat/bench/measure.ts"
import * as promises from "../../../add-ons/promises/bench/measure.ts"
import * as limiting from "../../../add-ons/services/bench/limiter.ts"
import * as services from "../../../add-ons/services/bench/measure.ts"
import { run } from "../../../tests/support/processes.ts"
import { int, json, plot, write } from "../flags/commonFlags.ts"
import * as broadcast from "./broadcast.ts"
import * as costs from "./costs/measure.ts"
import * as crash from "./crash/measure.ts"
import * as overload from "./overload/measure.ts"
import * as replication from "./replication.ts"
import * as sealing from "./sealing.ts"
import * as sim from "./sim.ts"
import * as sizing from "./sizing.ts"
import * as spread from "./spread.ts"
import * as topicsAgainst from "./topics/against.ts"
import * as topics from "./topics/measure.ts"
import * as zones from "./zones.ts"

const seed = Flag.String("seed").pipe(
  Flag.withDescription("All randomness comes from it"),
  Flag.withDefault("bench")
)

const print = (title: string, figures: { readonly [name: string]: number | string }, asJson: boolean) =>
  asJson
    ? Console.log(JSON.stringify(figures))
    : Console.log(
      [title, ...Object.entries(figures).map(([name, value]) => `  ${name.padEnd(30)} ${value}`)].join("\n")
    )

/** A flag that selects one of the values each time it is given. Without the flag, all values apply. */
const oneOrAll = <const A extends string>(name: string, about: string, values: ReadonlyArray<A>) =>
  Flag.Literals(name, values).pipe(
    Flag.withDescription(about),
    Flag.atLeast(0),
    Flag.map((chosen) => chosen.length === 0 ? values : values.filter((value) => chosen.includes(value)))
  )

const simulation = Command.make(
  "sim",
  {
    nodes: int("nodes", "Nodes of the cluster", 2, 2000, 200),
    seconds: int("seconds", "Virtual seconds of idling that are measured", 1, 3600, 60),
    seed,
    json
  },
  Effect.fn(function*(options) {
    const figures = sim.cluster(options)
    const speedup = yield* Effect.promise(() => sim.speedup(5))
    yield* print(`a simulated cluster of ${options.nodes} nodes`, { ...figures, ...speedup }, options.json)
  })
).pipe(Command.withDescription("What a simulated cluster costs: forming, idling, losing a tenth of its nodes"))

const spreading = Command.make(
  "spread",
  {
    nodes: int("nodes", "Nodes of the cluster", 4, 1000, 64),
    seed,
    plot,
    json
  },
  Effect.fn(function*(options) {
    const { curves, ...figures } = spread.measure(options)
    yield* write(options.plot, spread.plot(curves, options.nodes))
    yield* print(`what ${options.nodes} simulated nodes know, and when`, figures, options.json)
  })
).pipe(Command.withDescription("How joining, a crash and a leave become known: virtual milliseconds until all know"))

const broadcasting = Command.make(
  "broadcast",
  {
    nodes: int("nodes", "Nodes, each on UDP in this process", 2, 500, 64),
    publishes: int("publishes", "How many messages are published, one after another", 1, 100_000, 100),
    size: int("size", "Bytes of a payload", 16, 1_000_000, 100),
    pause: int("pause", "Milliseconds between a message that has arrived everywhere and the next", 0, 60_000, 50),
    strategy: Flag.Literals("strategy", Object.keys(broadcast.strategies) as Array<broadcast.Strategy>).pipe(
      Flag.withDescription("How it spreads"),
      Flag.withDefault("direct-mail-with-repair")
    ),
    json
  },
  Effect.fn(function*(options) {
    const figures = yield* broadcast.measure(options)
    yield* print(`what ${options.nodes} nodes on UDP are told, and when`, figures, options.json)
  })
).pipe(Command.withDescription("How soon all nodes have what one publishes, over UDP on this machine: milliseconds"))

const publishing = Command.make(
  "topics",
  {
    seconds: int("seconds", "Seconds for which each set-up is measured in each case", 1, 60, 4),
    warmUp: int("warm-up", "Seconds of the same load before each measurement", 1, 60, 5),
    only: oneOrAll("only", "Measure only this case. Repeat the flag for more cases", topics.cases),
    against: Flag.String("against").pipe(
      Flag.withDescription("Compare floods and bursts with this commit, instead of running the cases"),
      Flag.optional
    ),
    rounds: int("rounds", "With --against: how often each build runs in each comparison", 1, 100, 3),
    json
  },
  Effect.fn(function*({ against, json, rounds, ...options }) {
    const figures = Option.isSome(against)
      ? yield* topicsAgainst.measure({ ...options, against: against.value, rounds })
      : yield* topics.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("A topic in three processes, against Redis pub/sub: about 3 minutes, with redis-server"))

const replicating = Command.make(
  "replication",
  {
    nodes: int("nodes", "Nodes, each on UDP in this process; one more joins them", 2, 100, 5),
    keys: int("keys", "Keys of the map", 100, 1_000_000, 100_000),
    size: int("size", "Bytes of a value", 8, 100_000, 100),
    writesPerSecond: int("writes-per-second", "Writes of all nodes together", 1, 100_000, 5000),
    seconds: int("seconds", "For how long they write", 1, 3600, 60),
    transport: Flag.Literals("transport", ["udp", "memory"]).pipe(
      Flag.withDescription("Over UDP and TCP, or within the process"),
      Flag.withDefault("udp")
    ),
    strategy: Flag.Literals("strategy", Object.keys(broadcast.strategies) as Array<broadcast.Strategy>).pipe(
      Flag.withDescription("How new writes spread"),
      Flag.withDefault("direct-mail-with-repair")
    ),
    json
  },
  Effect.fn(function*(options) {
    const figures = yield* replication.measure(options)
    yield* print(`a replicated map at ${options.nodes} nodes`, figures, options.json)
  })
).pipe(Command.withDescription("What a replicated map carries: many keys, a node that joins, and writes for a while"))

/** Measures a figure in a separate process. */
const measureAlone = (name: sizing.Name) =>
  Effect.map(
    run(process.execPath, ["--expose-gc", import.meta.filename, "sizing", "--only", name, "--json"]),
    (stdout) => (JSON.parse(stdout.trim().split("\n").at(-1)!) as { readonly [name: string]: number })[name]!
  )

const round = (value: number): number => Number(value.toPrecision(3))

const sizes = Command.make(
  "sizing",
  {
    only: Flag.Literals("only", sizing.names).pipe(
      Flag.withDescription("Measure this figure alone, in this process"),
      Flag.optional
    ),
    json
  },
  Effect.fn(function*({ json, only }) {
    if (Option.isSome(only)) {
      const figure = { [only.value]: round(yield* sizing.measure(only.value)) }
      return yield* Console.log(json ? JSON.stringify(figure) : `${only.value} ${figure[only.value]}`)
    }
    const measured: { [name: string]: number } = {}
    const targets: { [name: string]: number } = {}
    let holds = true
    for (const name of sizing.names) {
      const value = measured[name] = yield* measureAlone(name)
      const { target, title, unit }: sizing.Figure = sizing.figures[name]
      const isMet = target === undefined || value <= target
      const mark = target === undefined ? " " : isMet ? "✓" : "✗"
      holds &&= isMet
      if (target !== undefined) targets[name] = target
      const limit = target === undefined ? "" : `  (at most ${target})`
      yield* Console.log(`${mark} ${title.padEnd(40)} ${String(value).padStart(7)} ${unit}${limit}`)
    }
    if (json) yield* Console.log(JSON.stringify({ ...measured, targets, holds }))
  })
).pipe(Command.withDescription("Memory, bytes and start-up time: about 3 minutes"))

const soaking = Command.make(
  "soak",
  {
    seconds: int("seconds", "Length of the run. In a shorter run, the buffers are still growing", 30, 86_400, 720),
    json
  },
  Effect.fn(function*({ json, seconds }) {
    const figures = yield* soak.measure(seconds)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("The chat on three processes, under load and through six deploys: 12 minutes"))

const costing = Command.make(
  "costs",
  {
    against: Flag.String("against").pipe(
      Flag.withDescription("The commit to compare with. Each row has its own default"),
      Flag.optional
    ),
    only: oneOrAll("only", "Measure only this row. Repeat the flag for more rows", costs.names),
    rounds: int("rounds", "How often each row is measured. With 0, each row has its own number", 0, 100, 0),
    keys: int("keys", "Keys of a map. The rate of writes is measured with at most 200,000", 100, 1_000_000, 1_000_000),
    json
  },
  Effect.fn(function*({ against, json, keys, only, rounds }) {
    const options = { only, keys, against: Option.getOrUndefined(against), rounds: rounds || undefined }
    const figures = yield* costs.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(
  Command.withDescription(`Compares the costs of the built packages with a reference, usually another commit.

  Each round measures the reference and the working tree once, in new processes. A row
  holds if the geometric mean of the ratios is within its bound. No round is dropped, and
  there is no allowance for noise: with a bound of 1, equal code holds in half of the runs.

  If only some rounds are within the bound, the row says "within noise" and "roundsAgree"
  is false. Repeat such a row with more rounds.`),
  Command.withShortDescription("CPU time and memory, compared with another commit: about 20 minutes")
)

const sealed = Command.make(
  "sealing",
  { json },
  Effect.fn(function*({ json }) {
    const figures = yield* sealing.measure
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("The costs of sealed and plain nodes side by side: about a minute"))

const zoning = Command.make(
  "zones",
  { nodes: int("nodes", "Nodes in each of the three zones. The limits apply to 10", 2, 200, 10), seed, json },
  Effect.fn(function*({ json, ...options }) {
    const figures = yield* zones.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("The bytes between simulated zones, with and without the option `zone`: about a minute"))

const calling = Command.make(
  "calls",
  {
    kinds: oneOrAll("kind", "Measure only this kind of call", kinds),
    payloads: oneOrAll("payload", "Measure only this payload. A stream has 100 elements of 100 bytes", payloads),
    callers: oneOrAll("callers", "Measure only this number of concurrent callers", ["1", "64"]),
    turns: int("turns", "Turns of each set-up in each case", 1, 100, 7),
    millis: int("millis", "Milliseconds of a turn", 1, 30_000, 350),
    json
  },
  Effect.fn(function*({ callers, json, kinds, millis, payloads, turns }) {
    const cases = kinds.flatMap((kind) =>
      payloads.flatMap((payload) => callers.map((count) => ({ kind, payload, callers: Number(count) })))
    )
    const figures = yield* calls.measure({ cases, millis, turns })
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(
  Command.withDescription("RPCs and entity calls between two processes, against Effect's sockets: about 4 minutes")
)

const deploying = Command.make(
  "deploys",
  {
    rows: oneOrAll("only", "Measure only this row. Repeat the flag for more rows", deployRows),
    setups: oneOrAll(
      "setup",
      "Measure only this set-up, or repeat the flag. `leases` has a lease store, and `plain` has no gossip",
      setups
    ),
    json
  },
  Effect.fn(function*({ json, rows, setups }) {
    const figures = yield* deploys.measure(rows, setups)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("How long entities stall in deploys and faults: about 15 minutes, with PostgreSQL"))

const persisting = Command.make(
  "durable",
  {
    parts: oneOrAll("only", "Measure this part alone", durable.parts),
    databases: oneOrAll("database", "Measure this database alone", databases),
    rounds: int("rounds", "Rounds of each case of `updates`", 1, 100, 9),
    millis: int("millis", "Milliseconds of a turn in such a round", 1, 10_000, 250),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    const figures = yield* durable.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(
  Command.withDescription(
    "Durable entities against one UPDATE per call, and at scale: under 5 minutes, with PostgreSQL"
  )
)

const importing = Command.make(
  "import",
  {
    ids: int("ids", "Number of new ids", 12, 10_000_000, 200_000),
    callers: int("callers", "Concurrent calls of each process", 1, 10_000, 64),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    const figures = yield* manyIds.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("Three runners call many new durable entities: some minutes, with PostgreSQL"))

const watching = Command.make(
  "watch",
  { saves: int("saves", "How often the program is saved", 1, 100, 5), json },
  Effect.fn(function*({ json, saves }) {
    const figures = yield* watch.measure(saves)
    const line = `${figures.holds ? "✓" : "✗"} ${figures.millis.join(", ")} ms (at most ${figures.targetMillis})`
    yield* Console.log(json ? JSON.stringify(figures) : line)
  })
).pipe(Command.withDescription("How soon entities answer after a save under `node --watch`: about 15 seconds"))

const crashing = Command.make(
  "crash",
  { rounds: int("rounds", "Kills in each of the two builds", 1, 100, 3), json },
  Effect.fn(function*({ json, rounds }) {
    const figures = yield* crash.measure(rounds)
    const { beforeMs, holds, nowMs, ratio, target } = figures
    const line = `${holds ? "✓" : "✗"} median ${beforeMs} → ${nowMs} ms, × ${ratio} (at most ${target})`
    yield* Console.log(json ? JSON.stringify(figures) : line)
  })
).pipe(Command.withDescription("How soon five processes know of a `kill -9`, against an older commit: about 2 minutes"))

const overloading = Command.make(
  "overload",
  {
    against: Flag.String("against").pipe(
      Flag.withDescription("Also run this commit, in turn with the working tree"),
      Flag.optional
    ),
    only: oneOrAll("only", "Run only this scenario", overload.scenarios),
    rounds: int("rounds", "How often each build runs each scenario", 1, 100, 1),
    processes: int("processes", "Processes of the cluster. With 0, a start has 24, and a deploy has 16", 0, 250, 0),
    json
  },
  Effect.fn(function*({ against, json, only, processes, rounds }) {
    const options = { only, rounds, against: Option.getOrUndefined(against), processes: processes || undefined }
    const figures = yield* overload.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(
  Command.withDescription(`Starts and deploys processes that share one core, and so lack CPU time.

  Each process has its own test host, a key, three seeds, a topic, two maps and presence.
  "start" starts all processes at once. "deploy" replaces a quarter of them at a time,
  while each process publishes two messages a second. The figures include the 10 s after
  the last process is ready. It needs Linux with user namespaces, \`ip\` and \`taskset\`.`),
  Command.withShortDescription("A cold start and a deploy of processes that share one core: about 6 minutes")
)

const serving = Command.make(
  "services",
  {
    only: Flag.Literals("only", ["application", "limiter"]).pipe(
      Flag.withDescription("Runs only this part"),
      Flag.optional
    ),
    json
  },
  Effect.fn(function*({ json, only }) {
    const application = Option.contains(only, "limiter") ? undefined : yield* services.measure
    const limiter = Option.contains(only, "application") ? undefined : yield* limiting.measure
    const figures = { ...application, limiter, holds: application?.holds !== false && limiter?.holds !== false }
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(
  Command.withDescription("Effect's services in memory, on gossip and with Redis: about 3 minutes, with redis-server"),
  Command.provide(FetchHttpClient.layer)
)

const promising = Command.make(
  "promises",
  {
    only: oneOrAll("only", "Measure only this row. Repeat the flag for more rows", promises.rows),
    rounds: int("rounds", "Rounds of broadcasts. Each adapter has one turn in a round", 1, 100, 13),
    millis: int("millis", "Milliseconds of such a turn", 1, 30_000, 2000),
    kills: int("kills", "How often a server is killed, each time in a new cluster", 1, 100, 3),
    idleSeconds: int("idle-seconds", "Seconds for which a process idles before its memory is read", 0, 3600, 20),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    const figures = yield* promises.measure(options)
    if (json) yield* Console.log(JSON.stringify(figures))
  })
).pipe(Command.withDescription("The package for promises and its socket.io adapter: 2 minutes, with redis-server"))

const bench = Command.make("bench").pipe(
  Command.withDescription("Measures what effect-gossip costs on this machine"),
  Command.withSubcommands([
    costing,
    sizes,
    soaking,
    sealed,
    simulation,
    spreading,
    broadcasting,
    publishing,
    zoning,
    replicating,
    calling,
    deploying,
    persisting,
    importing,
    watching,
    crashing,
    overloading,
    serving,
    promising
  ])
)

Command.run(bench, { version: "0.1.0" }).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
