/**
 * Experiments on membership: how fast nodes detect failures, and how often they are wrong.
 */
import { Effect, Result, Schema } from "effect"
import { Command, Flag } from "effect/cli"
import { formatMillis } from "../shared/durations.ts"
import {
  BadArguments,
  duration,
  hour,
  int,
  isProbability,
  isWhole,
  json,
  milliseconds,
  oneOf,
  plot,
  print,
  seed,
  several,
  threads,
  write
} from "../shared/flags.ts"
import * as Detection from "./detection.ts"
import * as Experiments from "./experiments.ts"
import * as Plots from "./plots.ts"
import * as Protocols from "./protocols.ts"
import * as Tables from "./tables.ts"
import { command as trace } from "./trace.ts"

// -----------------------------------------------------------------------------
// flags
// -----------------------------------------------------------------------------

const stall = (initial: Detection.Trial["stall"]) =>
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
  `some of ${Protocols.names.join(", ")}`,
  oneOf(Protocols.names),
  ["all", Protocols.names]
)

/** Validates the options of a trial, and reports the problem if they are invalid. */
const check = (trial: Omit<Detection.Trial, "seed">, seed: string) =>
  Schema.decodeUnknownEffect(Detection.Trial)({ ...trial, seed }).pipe(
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
    nodes: int("nodes", "Nodes of the cluster", 2, 1000, Detection.defaults.nodes),
    loss: Flag.Finite("loss").pipe(
      Flag.filter((loss) => loss >= 0 && loss <= 0.95, () => "a share from 0 to 0.95"),
      Flag.withDescription("Share of packets that are lost: 0 to 0.95"),
      Flag.withDefault(0)
    ),
    paused: int("paused", "Nodes that stall now and then", 0, 999, Detection.defaults.paused),
    stall: stall("process"),
    pauseFor: duration("pauseFor", "How long they stall", 1, hour, Detection.defaults.pauseFor),
    pauseGap: duration("pauseGap", "How long they run in between", 1, hour, Detection.defaults.pauseGap),
    latency: duration("latency", "How long a datagram takes", 0, 10_000, Detection.defaults.latency),
    crashes: int("crashes", "Healthy nodes that crash, one after another", 0, 1000, Detection.defaults.crashes),
    window: duration(
      "window",
      "How long false positives are counted, at least",
      0,
      24 * hour,
      Detection.defaults.window
    ),
    runs: int("runs", "Clusters that are simulated, each with a seed of its own", 1, 100_000, 10),
    seed,
    threads,
    json
  },
  Effect.fnUntraced(function*({ json, runs, seed, set, threads, ...options }) {
    const settings = Protocols.parseSettings(options.protocol, set)
    if (Result.isFailure(settings)) return yield* new BadArguments({ problem: settings.failure })
    const trial = { ...Detection.defaults, ...options, settings: settings.success }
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
  Command.withDescription(`How fast a protocol detects a crash, and how often it declares a running node dead.

  In each simulated cluster, all nodes join at once. Then some nodes stall again and
  again, and healthy ones crash at random moments and restart. The keys of --json:

    detection       milliseconds from a crash until the first suspicion, until the first
                    node declares the member dead, and until all healthy nodes have
    falsePositives  "Died" events about running processes, at any node. All such events
                    about one incarnation of a member are one verdict
    load            datagrams, their bytes, and exchanges over streams, in an idle cluster
    join            milliseconds until each node knows all others`),
  Command.withShortDescription("How fast a protocol detects a crash, and how often it is wrong"),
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
    losses: several("losses", "Shares of datagrams lost", "shares from 0 to 0.95", isProbability, [
      Experiments.losses.join(","),
      Experiments.losses
    ]),
    nodes: int("nodes", "Nodes of each cluster", 2, 500, 32),
    crashes: int("crashes", "Nodes that crash in each, one after another", 1, 1000, 5),
    window: duration("window", "How long false positives are counted, at least", 0, 24 * hour, 180_000),
    runs: int("runs", "Clusters for each protocol and loss", 1, 10_000, 8),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, plot, seed, threads, ...what }) {
    const cells = yield* Experiments.loss(what, { seed, threads })
    yield* write(plot, Plots.loss(cells, what))
    yield* print([Tables.loss(cells, what)], { ...what, seed, cells: cells.map(Experiments.printed) }, json)
  })
).pipe(Command.withDescription("Detection time and false positives of the protocols, with growing packet loss"))

const lifeguard = Command.make(
  "lifeguard",
  {
    variants: several(
      "variants",
      "The parts of Lifeguard to compare",
      `some of ${Protocols.variantNames.join(", ")}`,
      oneOf(Protocols.variantNames),
      ["all", Protocols.variantNames]
    ),
    nodes: int("nodes", "Nodes of each cluster", 4, 500, 128),
    paused: several("paused", "How many stall at once", "whole numbers from 1 to 400", isWhole(1, 400), [
      Experiments.pausedCounts.join(","),
      Experiments.pausedCounts
    ]),
    pauseFor: several(
      "pauseFor",
      "How long they stall",
      "durations from 1ms to 1h",
      (text) => milliseconds(text, 1, hour),
      [Experiments.pauses.map(formatMillis).join(","), Experiments.pauses]
    ),
    pauseGap: several(
      "pauseGap",
      "How long they run in between",
      "durations from 1ms to 1h",
      (text) => milliseconds(text, 1, hour),
      [Experiments.gaps.map(formatMillis).join(","), Experiments.gaps]
    ),
    stall: stall("messages"),
    crashes: int("crashes", "Healthy nodes that crash in each, one after another", 0, 100, 3),
    window: duration("window", "How long each cluster is watched, at least", 0, 24 * hour, 60_000),
    runs: int("runs", "Seeds for each setting. The counts are means over the seeds", 1, 10_000, 3),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, plot, seed, threads, ...what }) {
    const most = Math.max(...what.paused)
    if (most + 2 > what.nodes) {
      return yield* new BadArguments({
        problem: `${most} of ${what.nodes} nodes cannot be paused: two must stay healthy`
      })
    }
    const cells = yield* Experiments.lifeguard(what, { seed, threads })
    yield* write(plot, Plots.lifeguard(cells, what))
    const totals = Experiments.lifeguardTotals(cells)
    yield* print(
      [Tables.lifeguard(totals, what)],
      { ...what, seed, totals, cells: cells.map(Experiments.printed) },
      json
    )
  })
).pipe(
  Command.withDescription(`How each part of Lifeguard reduces the false positives of SWIM.

  The interval experiment of the Lifeguard paper (Dadgar, Phillips, Currey 2017, §V). Some nodes stall again and
  again, while healthy nodes crash at random moments. One cluster runs for each combination of --paused,
  --pauseFor and --pauseGap.`),
  Command.withShortDescription("How each part of Lifeguard reduces the false positives of SWIM")
)

const load = Command.make(
  "load",
  {
    protocols: comparedProtocols,
    sizes: several("sizes", "Sizes of clusters", "whole numbers from 2 to 1000", isWhole(2, 1000), [
      Experiments.sizes.join(","),
      Experiments.sizes
    ]),
    idle: duration("idle", "Duration of the measurement, which is shorter above 64 nodes", 10_000, hour, 60_000),
    runs: int("runs", "Clusters for each size", 1, 1000, 1),
    seed,
    threads,
    plot,
    json
  },
  Effect.fnUntraced(function*({ json, plot, seed, threads, ...what }) {
    const cells = yield* Experiments.load(what, { seed, threads })
    yield* write(plot, Plots.load(cells))
    yield* print([Tables.load(cells, what)], { ...what, seed, cells: cells.map(Experiments.printed) }, json)
  })
).pipe(Command.withDescription("The traffic of an idle node, for several cluster sizes"))

/** The commands of `pnpm lab` that simulate membership protocols. */
export const commands = [trace, detection, loss, lifeguard, load] as const
