/** Simulated users. Each process has one resident for its whole life, and guests who come and go. */
import { Effect, Exit, Random, Schedule, Stream } from "effect"
import { Chat, clock } from "../chat.ts"
import type { Update } from "../model.ts"
import { historyOf, lobby, type Sent, type Sim, type Tab } from "./history.ts"

/** Time after a fault from which all requests must succeed, in milliseconds. */
export const recovery = 20_000

const show = (tab: Tab, update: Update, now: number) => {
  if (update._tag === "Subject") tab.subject = update.subject
  else if (update._tag === "Users") tab.users = update.users
  else if (update._tag === "Visits") tab.visits = update.visits
  else if (update._tag === "Host") tab.host = update.name
  else if (update._tag === "Missed") tab.hasMissed = true
  else if (update._tag === "Typing") tab.lines.push(update.user)
  else if (update._tag === "Whispered") tab.lines.push(update.text)
  else if (update._tag === "Said") {
    tab.messages.push(update)
    if (update.user === clock) tab.chimedAt = now
  }
}

const pause = (least: number, most: number) => Effect.flatMap(Random.nextIntBetween(least, most), Effect.sleep)

/** Returns the actions of the users at one node. Each action records its result in the history. */
export const actionsAt = Effect.fnUntraced(function*(sim: Sim, node: string) {
  const chat = yield* Chat
  const history = historyOf(sim)
  const process = `${node}-${sim.startCountOf(node)}`
  let count = 0
  const unique = (kind: string) => `${kind}-${++count}-of-${process}`

  const open = Effect.fnUntraced(function*(user: string) {
    history.visits.tried++
    // half of the tabs reconnect: they go on where another tab was, usually at another process
    const messages = (yield* Random.nextBoolean) ? [...history.newestTab?.messages ?? []] : []
    const updates = yield* chat.enter({ room: lobby, user }, messages.at(-1)?.cursor)
    history.visits.acknowledged++
    const tab: Tab = { node, user, openedAt: sim.now(), lines: [], messages }
    history.newestTab = tab
    yield* Effect.forkScoped(Stream.runForEach(updates, (update) => Effect.sync(() => show(tab, update, sim.now()))))
    history.tabs.add(tab)
    yield* Effect.addFinalizer(() => Effect.sync(() => history.tabs.delete(tab)))
    return tab
  })

  const send = Effect.fnUntraced(function*(sent: Sent) {
    history.sent.set(sent.message.text, sent)
    yield* chat.say(sent.message)
    sent.acceptedAt ??= sim.now()
  })

  const say = ({ user }: Tab) =>
    Effect.suspend(() =>
      send({ message: { room: lobby, user, id: unique("id"), text: unique("message") }, at: sim.now() })
    )

  /** Sends a message of any process again, as a page does that has got no answer. */
  const sayAgain = Effect.suspend(() => {
    const all = [...history.sent.values()]
    const sent = all.find(({ acceptedAt }) => acceptedAt === undefined) ?? all.at(-1)
    return sent === undefined ? Effect.void : send(sent)
  })

  /** Each signal has its own user, so that the invariants can tell the signals apart. */
  const type = Effect.fnUntraced(function*(from: Tab) {
    const line = { text: unique("typist"), at: sim.now(), from }
    yield* chat.type({ room: lobby, user: line.text })
    history.lines.push(line)
  })

  const whisper = Effect.fnUntraced(function*(from: Tab) {
    const residents = [...history.tabs].filter((tab) => tab.user !== "guest" && tab.openedAt < sim.now() - 5000)
    const [to = from] = yield* Random.shuffle(residents)
    const line = { text: unique("whisper"), at: sim.now(), from, to }
    const exit = yield* Effect.exit(chat.whisper({ room: lobby, user: from.user, to: to.user, text: line.text }))
    if (Exit.isSuccess(exit)) history.lines.push(line)
    else if (history.tabs.has(to)) yield* exit
  })

  const setSubject = Effect.fnUntraced(function*(room: string, subject: string) {
    yield* chat.setSubject(room, subject)
    history.subjects.set(room, { subject, node })
  })
  const addRoom = Effect.suspend(() => setSubject(unique("room"), unique("subject")))

  /** Records an error, unless there was a fault during the action or shortly before it. */
  const checked = <A, E extends Error, R>(action: Effect.Effect<A, E, R>) =>
    Effect.suspend(() => {
      const start = sim.now()
      return Effect.tapError(
        action,
        ({ message }) =>
          Effect.sync(() => history.troubledAt < start - recovery && history.errors.push(`${node}: ${message}`))
      )
    })

  return { process, open, say, sayAgain, type, whisper, setSubject, addRoom, checked }
})

/** Starts the users of one process. They act until the run is over, or until the process ends. */
export const startUsers = Effect.fnUntraced(function*(sim: Sim, node: string) {
  const history = historyOf(sim)
  const { addRoom, checked, open, process, say, sayAgain, type, whisper } = yield* actionsAt(sim, node)
  // The simulation closes a crashed process in isolation, which can take a moment. Its users must not act meanwhile.
  let hasCrashed = false
  yield* sim.observe((event) => {
    hasCrashed ||= event._tag === "NodeCrashed" && event.node === node
  })
  const isOver = () => history.isOver || hasCrashed
  const resident = yield* Effect.retry(checked(open(`resident-of-${process}`)), Schedule.spaced("1 second"))

  // all guests have one name, and a second tab of the resident must not take the first one with it
  const visit = (user: string) => Effect.scoped(Effect.andThen(open(user), pause(1000, 15_000)))
  const actions: ReadonlyArray<Effect.Effect<void, Error>> = [
    type(resident),
    whisper(resident),
    addRoom,
    visit("guest"),
    visit(resident.user)
  ]
  for (const choices of [actions, [say(resident), say(resident), sayAgain]]) {
    const act = Effect.gen(function*() {
      yield* pause(500, 6000)
      const [action] = yield* Random.shuffle<Effect.Effect<void, Error>>(choices)
      if (!isOver()) yield* Effect.forkScoped(checked(action!))
    })
    yield* Effect.forkScoped(Effect.repeat(act, { until: isOver }))
  }

  // requests also arrive in the last moment before a process stops
  const lastRequests = Effect.ignore(checked(Effect.andThen(type(resident), addRoom)))
  yield* Effect.addFinalizer(() => isOver() ? Effect.void : lastRequests)
})
