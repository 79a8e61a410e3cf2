/** Takes the steps that its arguments name, in their order. */
import { Broadcast, LocalNode, Readiness } from "@effect-gossip/core"
import { PNCounter } from "@effect-gossip/core/Crdt"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, ManagedRuntime } from "effect"
import assert from "node:assert"
import * as Fs from "node:fs"
import { Count, Main, News, Tags, Texts, TextSet, Users } from "./services.ts"

const names = process.argv.slice(2)

const repeat = <E, R>(times: number, write: (key: string) => Effect.Effect<unknown, E, R>) =>
  Effect.forEach(Array.from({ length: times }, (_, index) => `${process.pid}/${index}`), write, { discard: true })

/** 30 texts of 5 kB. None fits into a datagram, and together they are a large backlog. */
const bulk = Array.from({ length: 30 }, (_, index) => `${process.pid}/${index}`.padEnd(5000))
const bulkEntries = bulk.map((text) => [text.trim(), text] as const)

let isExiting = false
process.prependListener("exit", () => {
  isExiting = true
})
const noteCall = (): void => {
  if (isExiting) Fs.writeSync(2, "the application has run during the exit\n")
}

const steps = {
  ready: Readiness.Readiness.use((readiness) => readiness.await),
  map: Texts.use((texts) => repeat(100, (key) => texts.set(key, "small"))),
  // More than a batch holds, so that a large batch is already on its way.
  many: Texts.use((texts) => repeat(100, (key) => texts.set(key, "x".repeat(500)))),
  one: Texts.use((texts) => texts.set("one", "small")),
  large: Texts.use((texts) => texts.set("large", "x".repeat(200_000))),
  ten: Texts.use((texts) => repeat(10, (key) => texts.set(key, "small"))),
  medium: Texts.use((texts) => texts.setAll(bulkEntries.slice(0, 10))),
  bulkSet: Texts.use((texts) => Effect.forEach(bulkEntries, ([key, text]) => texts.set(key, text))),
  bulkSetAll: Texts.use((texts) => texts.setAll(bulkEntries)),
  bulkCrdt: Tags.use((tags) =>
    Effect.forEach(bulk, (text) => tags.update((state, writer) => TextSet.add(state, writer, text)))
  ),
  bulkTopic: News.use((news) => Effect.forEach(bulk, (text) => news.publish(text))),
  /** Waits for a line on standard input. */
  pause: Effect.callback<void>((resume) => {
    process.stdin.once("data", () => resume(Effect.void))
    console.log("paused")
  }),
  /** Lets the node give its last batches to the kernel, so that nothing is left for the exit. */
  idle: Effect.sleep(100),
  crdt: Count.use((count) => repeat(100, () => count.update(PNCounter.increment))),
  topic: News.use((news) => repeat(100, news.publish)),
  broadcast: Broadcast.Broadcast.use((broadcast) => repeat(100, () => broadcast.publish("raw", Uint8Array.of(1)))),
  presence: Users.use((users) => repeat(100, (key) => users.set(key, null))),
  stable: Texts.use((texts) =>
    Effect.flatMap(texts.set("last", ""), (version) => texts.awaitStable(version, { timeout: "20 seconds" }))
  ),
  listen: Effect.gen(function*() {
    const listener = () => Effect.sync(noteCall)
    yield* (yield* Texts).listen(listener)
    yield* (yield* Users).listen(listener)
    yield* (yield* News).listen({ onMessage: listener, onGap: listener })
    yield* (yield* Broadcast.Broadcast).subscribe("oneshot:other", { onRumor: noteCall })
  }),
  /** Exits in a subscriber, while the caller of `publish` waits for the end of the same step. */
  exitInStep: Effect.gen(function*() {
    const broadcast = yield* Broadcast.Broadcast
    yield* broadcast.subscribe("last", { onRumor: () => process.exit(7) })
    yield* broadcast.publish("last", Uint8Array.of(1))
    noteCall()
  }),
  /** Begins a write, which does not end in this turn of the event loop, and publishes a message behind it. */
  busy: Effect.gen(function*() {
    const broadcast = yield* Broadcast.Broadcast
    const node = yield* LocalNode.LocalNode
    broadcast.publishInStep("raw", Uint8Array.of(1))
    node.flushAtExit()
    broadcast.publishInStep("raw", Uint8Array.of(2))
    process.exit(7)
  }),
  breakFlush: LocalNode.LocalNode.use((node) =>
    Effect.sync(() => {
      Object.assign(node, { flushAtExit: () => assert.fail("the flush has a defect") })
    })
  ),
  handle: Effect.sync(() => process.on("SIGINT", () => console.log("interrupted"))),
  exitCode: Effect.sync(() => {
    process.exitCode = 3
  }),
  exit: Effect.sync(() => process.exit(7)),
  throw: Effect.callback<void>(() =>
    queueMicrotask(() => {
      throw new Error("on purpose")
    })
  ),
  reject: Effect.callback<void>(() => {
    void Promise.reject(new Error("on purpose"))
  }),
  serve: Effect.andThen(Effect.sync(() => console.log("serving")), Effect.never)
}

const program = Effect.gen(function*() {
  for (const name of names) if (name in steps) yield* steps[name as keyof typeof steps]
}).pipe(Effect.scoped)

if (names.includes("runPromise")) await Effect.runPromise(Effect.provide(program, Main))
else if (names.includes("dispose")) {
  const runtime = ManagedRuntime.make(Main)
  process[names.includes("on") ? "on" : "once"]("SIGTERM", () => runtime.dispose())
  await runtime.runPromise(program)
  console.log("serving")
} else NodeRuntime.runMain(Effect.provide(program, Main))
