/** A process of `pnpm add-ons bench soak`: the layers of the chat, with a load generator in place of the web server. */
import { Readiness, Topic } from "@effect-gossip/core"
import { Effect, Fiber, Layer, ManagedRuntime, References, Schema, Scope, Stream } from "effect"
import { Chat, clock, Visits } from "../chat.ts"
import { Node } from "../node.ts"
import { defaults, Settings } from "../settings.ts"
import type { Load, Order, Orders, Work } from "./orders.ts"
import { watchUsage } from "./usage.ts"

/** The typing signals of the chat are smaller than the 100 bytes for which the target holds. */
class Messages extends Topic.Service<Messages>()("soak/Messages", { payload: Schema.String }) {}

const App = Layer.merge(Chat.layer, Messages.layer).pipe(
  // one user sends all messages of a process
  Layer.provide(Layer.succeed(Settings, { ...defaults, messagesPerMinute: 1_000_000 })),
  Layer.provideMerge(Node),
  Layer.provide(Layer.succeed(References.MinimumLogLevel, "Warn"))
)
const runtime = ManagedRuntime.make(App)
const chat = await runtime.runPromise(Chat)
const topic = await runtime.runPromise(Messages)
const usage = watchUsage()

const seat = { room: "lobby", user: `user${process.pid}` }
const work: Work = { messages: 0, lines: 0, writes: 0, visits: 0, subjects: {} }
let received = 0
let lines = 0
let isFinished = false
let generator: Fiber.Fiber<unknown, Error>

/** Limit of concurrent requests of one kind. It is below the number of rooms, so the writes to a room are in order. */
const maxConcurrent = 50

const textOf = (number: number) => `${number} from ${seat.user}`.padEnd(100, ".")

/** Makes requests at a fixed rate, and catches up after a delay. */
const atRate = Effect.fnUntraced(function*<E>(rate: number, request: (number: number) => Effect.Effect<unknown, E>) {
  const start = performance.now()
  let made = 0
  const step = Effect.suspend(() => {
    const due = Math.min(maxConcurrent, Math.ceil((performance.now() - start) * rate / 1000) - made)
    const requests = Array.from({ length: due }, () => request(made++))
    return Effect.all([...requests, Effect.sleep(3)], { concurrency: "unbounded", discard: true })
  })
  yield* Effect.repeat(step, { until: () => isFinished })
})

const generate = ({ lines, messages, rooms, visits, writes }: Load) => {
  const publish = (number: number) => Effect.map(topic.publish(textOf(number)), () => work.messages++)
  const say = (number: number) =>
    Effect.map(chat.say({ ...seat, id: String(number), text: textOf(number) }), () => work.lines++)
  const visit = () => Effect.map(Effect.scoped(chat.enter({ ...seat, user: "visitor" })), () => work.visits++)
  const write = Effect.fnUntraced(function*(number: number) {
    const room = rooms[number % rooms.length]!
    yield* chat.setSubject(room, textOf(number))
    work.subjects[room] = textOf(number)
    work.writes++
  })
  const requests = [atRate(messages, publish), atRate(lines, say), atRate(writes, write), atRate(visits, visit)]
  return Effect.all(requests, { concurrency: "unbounded" })
}

const ready = Effect.gen(function*() {
  yield* (yield* Readiness.Readiness).await
  const updates = yield* chat.enter(seat)
  work.visits++
  yield* updates.pipe(
    Stream.filter((update) => update._tag === "Said" && update.user !== clock),
    Stream.runForEach(() => Effect.sync(() => lines++)),
    Effect.forkScoped
  )
  // the count of received messages shows a loss
  const messages = yield* topic.subscribe({ onGap: () => Effect.void })
  yield* Effect.forkScoped(Stream.runForEach(messages, () => Effect.sync(() => received++)))
})

const view = Effect.gen(function*() {
  return { received, lines, visits: yield* (yield* Visits).value, subjects: Object.fromEntries(yield* chat.rooms) }
})

const handlers: { [K in keyof Orders]: (load: Load) => ReturnType<Orders[K]> | Promise<ReturnType<Orders[K]>> } = {
  ready: () => runtime.runPromise(Scope.provide(ready, runtime.scope)),
  begin: (load) => {
    generator = runtime.runFork(generate(load))
  },
  sample: usage.sample,
  view: () => runtime.runPromise(view),
  finish: () => {
    isFinished = true
    return runtime.runPromise(Effect.as(Fiber.join(generator), work))
  },
  leave: () => runtime.dispose().then(usage.longestStall)
}

// a failed order ends the process, and with it the benchmark
process.on("message", async ({ load, order }: Order) => {
  const answer = order && await handlers[order](load!)
  process.send!([answer], () => order === "leave" && process.disconnect?.())
})
process.on("disconnect", () => process.exit())
