/** `pnpm add-ons bench`: measures the figures that the guides of the add-ons quote, on this machine. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect } from "effect"
import { Command } from "effect/cli"
import { FetchHttpClient } from "effect/http"
import { costsCommand } from "../lab/src/bench/costs/command.ts"
import { report } from "../lab/src/shared/checks.ts"
import { int, json, oneOrAll } from "../lab/src/shared/flags.ts"
import { kinds, payloads } from "./cluster/bench/calls/cases.ts"
import * as calls from "./cluster/bench/calls/measure.ts"
import * as deploys from "./cluster/bench/deploys/measure.ts"
import { names as deployRows } from "./cluster/bench/deploys/rows.ts"
import { setups } from "./cluster/bench/deploys/setups.ts"
import { kinds as databases } from "./cluster/bench/durable/databases.ts"
import * as manyIds from "./cluster/bench/durable/manyIds.ts"
import * as durable from "./cluster/bench/durable/measure.ts"
import { idle } from "./cluster/bench/idle/experiments.ts"
import * as watch from "./cluster/bench/watch/measure.ts"
import * as soak from "./examples/chat/bench/measure.ts"
import { listenersCommand } from "./promises/bench/listeners/command.ts"
import * as promises from "./promises/bench/measure.ts"
import { operationsCommand } from "./promises/bench/operations/command.ts"
import * as limiting from "./services/bench/limiter.ts"
import * as services from "./services/bench/measure.ts"

// Lets the nodes of this process and of its children keep their maps in memory.
process.env["NODE_ENV"] ||= "development"

const calling = Command.make(
  "calls",
  {
    kinds: oneOrAll("kind", "Measure only this kind of call", kinds),
    payloads: oneOrAll("payload", "Measure only this payload. A stream has 100 elements of 100 bytes", payloads),
    callers: oneOrAll("callers", "Measure only this number of concurrent callers", ["1", "64"]),
    turns: int("turns", "Turns of each set-up in each case", { min: 1, max: 100, default: 7 }),
    millis: int("millis", "Milliseconds of a turn", { min: 1, max: 30_000, default: 350 }),
    json
  },
  Effect.fn(function*({ callers, json, kinds, millis, payloads, turns }) {
    const cases = kinds.flatMap((kind) =>
      payloads.flatMap((payload) => callers.map((count) => ({ kind, payload, callers: Number(count) })))
    )
    yield* report(yield* calls.measure({ cases, millis, turns }), json)
  })
).pipe(
  Command.withDescription("Compare RPCs and entity calls between two processes with Effect's sockets: about 4 minutes")
)

const deploying = Command.make(
  "deploys",
  {
    rows: oneOrAll("only", "Measure only these rows", deployRows),
    setups: oneOrAll(
      "setup",
      "Measure only these set-ups. `leases` has a lease store, and `plain` has no gossip",
      setups
    ),
    json
  },
  Effect.fn(function*({ json, rows, setups }) {
    yield* report(yield* deploys.measure(rows, setups), json)
  })
).pipe(
  Command.withDescription("Measure how long entities stall in deploys and faults: about 15 minutes, with PostgreSQL")
)

const persisting = Command.make(
  "durable",
  {
    parts: oneOrAll("only", "Measure this part alone", durable.parts),
    databases: oneOrAll("database", "Measure this database alone", databases),
    rounds: int("rounds", "Rounds of each case of `updates`", { min: 1, max: 100, default: 9 }),
    millis: int("millis", "Milliseconds of a turn in such a round", { min: 1, max: 10_000, default: 250 }),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    yield* report(yield* durable.measure(options), json)
  })
).pipe(
  Command.withDescription(
    "Measure durable entities against one UPDATE per call, and at scale: about 12 minutes, with PostgreSQL"
  )
)

const importing = Command.make(
  "import",
  {
    ids: int("ids", "Number of new ids", { min: 12, max: 10_000_000, default: 200_000 }),
    callers: int("callers", "Concurrent calls of each process", { min: 1, max: 10_000, default: 64 }),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    yield* report(yield* manyIds.measure(options), json)
  })
).pipe(Command.withDescription("Call many new durable entities from three runners: some minutes, with PostgreSQL"))

const watching = Command.make(
  "watch",
  { saves: int("saves", "How often the program is saved", { min: 1, max: 100, default: 5 }), json },
  Effect.fn(function*({ json, saves }) {
    yield* report(yield* watch.measure(saves), json)
  })
).pipe(Command.withDescription("Measure how soon entities answer after a save under `node --watch`: about 15 seconds"))

const serving = Command.make(
  "services",
  {
    only: oneOrAll("only", "Measure only these parts", ["application", "limiter"]),
    json
  },
  Effect.fn(function*({ json, only }) {
    const application = only.includes("application") ? yield* services.measure : undefined
    const limiter = only.includes("limiter") ? yield* limiting.measure : undefined
    const parts = [application, limiter].filter((part) => part !== undefined)
    const figures = { ...application?.figures, limiter: limiter && { ...limiter.figures, holds: limiter.holds } }
    yield* report(
      { tables: parts.flatMap((part) => part.tables), figures, holds: parts.every((part) => part.holds) },
      json
    )
  })
).pipe(
  Command.withDescription(
    "Compare Effect's services in memory, on gossip and with Redis: about 3 minutes, with redis-server"
  ),
  Command.provide(FetchHttpClient.layer)
)

const promising = Command.make(
  "promises",
  {
    only: oneOrAll("only", "Measure only these rows", promises.rows),
    rounds: int("rounds", "Rounds of broadcasts. Each adapter has one turn in a round", {
      min: 1,
      max: 100,
      default: 13
    }),
    millis: int("millis", "Milliseconds of such a turn", { min: 1, max: 30_000, default: 2000 }),
    kills: int("kills", "How often a server is killed, each time in a new cluster", { min: 1, max: 100, default: 3 }),
    idleSeconds: int("idle-seconds", "Seconds for which a process idles before its memory is read", {
      min: 0,
      max: 3600,
      default: 20
    }),
    json
  },
  Effect.fn(function*({ json, ...options }) {
    yield* report(yield* promises.measure(options), json)
  })
).pipe(
  Command.withDescription("Measure the package for promises and its socket.io adapter: 2 minutes, with redis-server")
)

const soaking = Command.make(
  "soak",
  {
    seconds: int("seconds", "Length of the run. In a shorter run, the buffers are still growing", {
      min: 30,
      max: 86_400,
      default: 720
    }),
    json
  },
  Effect.fn(function*({ json, seconds }) {
    yield* report(yield* soak.measure(seconds), json)
  })
).pipe(Command.withDescription("Run the chat on three processes, under load and through six deploys: 12 minutes"))

const bench = Command.make("bench").pipe(
  Command.withDescription("Measure what the add-ons cost on this machine"),
  Command.withSubcommands([
    costsCommand(idle, "about 6 minutes"),
    calling,
    deploying,
    persisting,
    importing,
    watching,
    serving,
    promising,
    operationsCommand,
    listenersCommand,
    soaking
  ])
)

Command.run(bench, { version: "0.1.0" }).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
