/**
 * Experiments on membership: how fast nodes detect failures, and how often they are wrong.
 */
import { Effect, Result, Schema } from "effect"
import { Command, Flag } from "effect/cli"
import {
  BadArguments,
  duration,
  durations,
  hour,
  int,
  json,
  lossShares,
  print,
  seed,
  several,
  someOf,
  threads,
  wholeNumbers
} from "../shared/flags.ts"
import * as Experiments from "./experiments.ts"
import * as Protocols from "./protocols.ts"
import * as Tables from "./tables.ts"
import { command as trace } from "./trace.ts"
import * as Trial from "./trial.ts"

// -----------------------------------------------------------------------------
// flags
// -----------------------------------------------------------------------------

const stall = (initial: Trial.Trial["stall"]) =>
  Flag.Literals("stall", ["process", "messages"]).pipe(
    Flag.withDescription(
      "What stalls: the whole process, as in a garbage collection; or what it sends and receives, while its timers " +
        "run, as in the Lifeguard paper"
    ),
    Flag.withDefault(initial)
  )

const comparedProtocols = several(
  "protocols",
  "The protocols to compare",
  someOf(Protocols.names),
  Protocols.names
)

/** Validates the options of a trial, and reports the problem if they are invalid. */
const check = (trial: Omit<Trial.Trial, "seed">, seed: string) =>
  Schema.decodeUnknownEffect(Trial.Trial)({ ...trial, seed }).pipe(
    Effect.mapError((error) => new BadArguments({ problem: error.message }))
  )

// -----------------------------------------------------------------------------
// commands
// -----------------------------------------------------------------------------

const detection = Command.make(
  "detection",
  {
    protocol: Flag.Literals("membership", Protocols.names).pipe(
      Flag.withDescription(
        `The protocol: ${Protocols.names.map((name) => `${name} (${Protocols.get(name).about})`).join(", ")}`
      ),
      Flag.withDefault(Protocols.names[0])
    ),
    set: Flag.KeyValuePair("set").pipe(
      Flag.withDescription("An option of the protocol, such as probeInterval=2s; can be given again"),
      Flag.withDefault({})
    ),
    nodes: int("nodes", "Nodes of the cluster", { min: 2, max: 1000, default: Trial.defaults.nodes }),
    loss: Flag.Finite("loss").pipe(
      Flag.filter((loss) => loss >= 0 && loss <= 0.95, () => "a share from 0 to 0.95"),
      Flag.withDescription("Share of packets that are lost: 0 to 0.95"),
      Flag.withDefault(0)
    ),
    paused: int("paused", "Nodes that stall now and then", { min: 0, max: 999, default: Trial.defaults.paused }),
    stall: stall("process"),
    pauseFor: duration("pauseFor", "How long they stall", { min: 1, max: hour, default: Trial.defaults.pauseFor }),
    pauseGap: duration("pauseGap", "How long they run in between", {
      min: 1,
      max: hour,
      default: Trial.defaults.pauseGap
    }),
    latency: duration("latency", "How long a datagram takes", { min: 0, max: 10_000, default: Trial.defaults.latency }),
    crashes: int("crashes", "Healthy nodes that crash, one after another", {
      min: 0,
      max: 1000,
      default: Trial.defaults.crashes
    }),
    window: duration("window", "How long false positives are counted, at least", {
      min: 0,
      max: 24 * hour,
      default: Trial.defaults.window
    }),
    runs: int("runs", "Clusters that are simulated, each with a seed of its own", {
      min: 1,
      max: 100_000,
      default: 10
    }),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ json, runs, seed, set, threads, ...options }) {
    const settings = Protocols.parseSettings(options.protocol, set)
    if (Result.isFailure(settings)) return yield* new BadArguments({ problem: settings.failure })
    const trial = { ...Trial.defaults, ...options, settings: settings.success }
    yield* check(trial, seed)
    const figures = yield* Experiments.detection(trial, runs, { seed, threads })
    const { crashes, latency, loss, nodes, pauseFor, pauseGap, paused, protocol, stall, window } = trial
    const setting = {
      protocol,
      settings: settings.success,
      nodes,
      loss,
      latencyMillis: latency,
      paused,
      stall,
      pauseForMillis: pauseFor,
      pauseGapMillis: pauseGap,
      crashes,
      windowMillis: window,
      seed
    }
    yield* print(Tables.detection(figures, trial), { ...setting, ...figures }, json)
  })
).pipe(
  Command.withDescription(`Measure how fast a protocol detects a crash, and how often it declares a running node dead.

  In each simulated cluster, all nodes join at once. Then some nodes stall again and
  again, and healthy ones crash at random moments and restart. The keys of --json:

    detection       milliseconds from a crash until the first suspicion, until the first
                    node declares the member dead, and until all healthy nodes have
    falsePositives  "Died" events about running processes, at any node. All such events
                    about one incarnation of a member are one verdict
    load            datagrams, their bytes, and exchanges over TCP, in an idle cluster
    join            milliseconds until each node knows all others`),
  Command.withShortDescription("Measure how fast a protocol detects a crash, and how often it is wrong"),
  Command.withExamples([
    { command: "lab detection --nodes 128 --crashes 10 --runs 20", description: "How fast is a crash known?" },
    {
      command: "lab detection --nodes 64 --loss 0.1 --paused 4 --pauseFor 10s --runs 4 --json",
      description: "False positives while nodes stall, for a script"
    },
    {
      command: "lab detection --set suspicionMultiplier=2 --set probeInterval=500ms",
      description: "With other options of the protocol"
    }
  ])
)

const loss = Command.make(
  "loss",
  {
    protocols: comparedProtocols,
    losses: several("losses", "Shares of datagrams lost", lossShares, Experiments.losses),
    nodes: int("nodes", "Nodes of each cluster", { min: 2, max: 500, default: 32 }),
    crashes: int("crashes", "Nodes that crash in each, one after another", { min: 1, max: 1000, default: 5 }),
    window: duration("window", "How long false positives are counted, at least", {
      min: 0,
      max: 24 * hour,
      default: 180_000
    }),
    runs: int("runs", "Clusters for each protocol and loss", { min: 1, max: 10_000, default: 8 }),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ json, seed, threads, ...what }) {
    const cells = yield* Experiments.loss(what, { seed, threads })
    yield* print([Tables.loss(cells, what)], { ...what, seed, cells: cells.map(Experiments.printed) }, json)
  })
).pipe(
  Command.withDescription(
    "Measure the detection time and the false positives of the protocols, with growing packet loss"
  )
)

const lifeguard = Command.make(
  "lifeguard",
  {
    variants: several(
      "variants",
      "The parts of Lifeguard to compare",
      someOf(Protocols.variantNames),
      Protocols.variantNames
    ),
    nodes: int("nodes", "Nodes of each cluster", { min: 4, max: 500, default: 128 }),
    paused: several("paused", "How many stall at once", wholeNumbers({ min: 1, max: 400 }), Experiments.pausedCounts),
    pauseFor: several(
      "pauseFor",
      "How long they stall",
      durations({ min: 1, max: hour }),
      Experiments.pauses
    ),
    pauseGap: several(
      "pauseGap",
      "How long they run in between",
      durations({ min: 1, max: hour }),
      Experiments.gaps
    ),
    stall: stall("messages"),
    crashes: int("crashes", "Healthy nodes that crash in each, one after another", { min: 0, max: 100, default: 3 }),
    window: duration("window", "How long each cluster is watched, at least", {
      min: 0,
      max: 24 * hour,
      default: 60_000
    }),
    runs: int("runs", "Seeds for each setting. The counts are means over the seeds", {
      min: 1,
      max: 10_000,
      default: 3
    }),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ json, seed, threads, ...what }) {
    const most = Math.max(...what.paused)
    if (most + 2 > what.nodes) {
      return yield* new BadArguments({
        problem: `${most} of ${what.nodes} nodes cannot be paused: two must stay healthy`
      })
    }
    const cells = yield* Experiments.lifeguard(what, { seed, threads })
    const totals = Experiments.lifeguardTotals(cells)
    yield* print(
      [Tables.lifeguard(totals, what)],
      { ...what, seed, totals, cells: cells.map(Experiments.printed) },
      json
    )
  })
).pipe(
  Command.withDescription(`Measure how each part of Lifeguard reduces the false positives of SWIM.

  The interval experiment of the Lifeguard paper (Dadgar, Phillips, Currey 2017, §V). Some nodes stall again and
  again, while healthy nodes crash at random moments. One cluster runs for each combination of --paused,
  --pauseFor and --pauseGap.`),
  Command.withShortDescription("Measure how each part of Lifeguard reduces the false positives of SWIM")
)

const load = Command.make(
  "load",
  {
    protocols: comparedProtocols,
    sizes: several("sizes", "Sizes of clusters", wholeNumbers({ min: 2, max: 1000 }), Experiments.sizes),
    idle: duration("idle", "Duration of the measurement, which is shorter above 64 nodes", {
      min: 10_000,
      max: hour,
      default: 60_000
    }),
    runs: int("runs", "Clusters for each size", { min: 1, max: 1000, default: 1 }),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ json, seed, threads, ...what }) {
    const cells = yield* Experiments.load(what, { seed, threads })
    yield* print([Tables.load(cells, what)], { ...what, seed, cells: cells.map(Experiments.printed) }, json)
  })
).pipe(Command.withDescription("Measure the traffic of an idle node, for several cluster sizes"))

/** The commands of `pnpm lab` that simulate membership protocols. */
export const commands = [trace, detection, loss, lifeguard, load] as const
