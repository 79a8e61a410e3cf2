/** The promises of the chat to its users. They hold through all deploys and faults. */
import { Invariant } from "@effect-gossip/testkit"
import { Array, Effect } from "effect"
import { Chat, type Visits } from "../chat.ts"
import { type History, historyOf, type Line, lobby, type Tab, welcome } from "./history.ts"
import { recovery } from "./users.ts"

/** Time after the last action by which all pages must be right, in milliseconds. The last guest leaves after 15 s. */
export const settle = 30_000

/** Time for which the nodes keep a message of a topic, in milliseconds. */
const retention = 60_000

/** Returns a description of the problem, or `false`. */
type Check = (tab: Tab, history: History, now: number) => string | false

const always = (name: string, check: Check) =>
  Invariant.always<Chat | Visits>(name, (sim) => {
    const history = historyOf(sim)
    for (const tab of history.tabs) {
      const problem = check(tab, history, sim.now())
      if (problem !== false) return Effect.fail(`${tab.user} at ${tab.node} ${problem}`)
    }
    return Effect.void
  })

const inTheEnd = (name: string, check: Check) =>
  always(name, (tab, history, now) => now >= history.overAt + settle && check(tab, history, now))

const messagesOnce = always("no message appears twice", ({ messages }) => {
  const seen = new Set<string>()
  const twice = messages.find(({ id }) => seen.size === seen.add(id).size)
  return twice !== undefined && `sees ${twice.text} twice`
})

const oneOrder = always("all tabs show the same messages, without a gap", ({ hasMissed, messages }, { order }) => {
  if (hasMissed) return "was told that it has missed messages"
  const index = messages.findIndex(({ id, number }, index) => {
    if (number !== index + 1) return true
    // The first tab that shows a place decides which message all tabs must show there.
    order[index] ??= id
    return id !== order[index]
  })
  return index >= 0 && `sees ${messages[index]!.id} at place ${index + 1}, but another tab has seen ${order[index]}`
})

const sentOrder = always("a message follows those that were accepted before it", ({ messages }, { sent }) => {
  let latest = -Infinity
  for (const { text } of messages) {
    const { acceptedAt = Infinity, at = -Infinity } = sent.get(text) ?? {}
    if (acceptedAt < latest) return `sees ${text} after a message that was sent later`
    latest = Math.max(latest, at)
  }
  return false
})

/** Unlike a signal, a message survives the end of all processes, and reaches tabs that open later. */
const allMessages = always("each accepted message reaches each tab", (tab, { sent, troubledAt }, now) => {
  const texts = new Set(tab.messages.map(({ text }) => text))
  const isDue = (acceptedAt: number) => Math.max(acceptedAt, troubledAt, tab.openedAt) + recovery < now
  const missed = [...sent].find(([text, { acceptedAt = Infinity }]) => isDue(acceptedAt) && !texts.has(text))
  return missed !== undefined && `has missed ${missed[0]}, which was accepted at ${missed[1].acceptedAt} ms`
})

const noDuplicates = always("no signal or whisper appears twice", ({ lines }) => {
  const twice = lines.find((line, index) => lines.indexOf(line) < index)
  return twice !== undefined && `sees ${twice} twice`
})

const privacy = always("only its recipient sees a whisper", (tab, { lines }) => {
  const overheard = lines.find(({ text, to }) => to !== undefined && to.user !== tab.user && tab.lines.includes(text))
  return overheard !== undefined && `sees ${overheard.text}`
})

const delivery = always(
  "each signal and whisper reaches the tabs that were open",
  (tab, { lines, risks, tabs, troubledAt }, now) => {
    const isDue = ({ at }: Line) => Math.max(at, troubledAt) + recovery < now && now < at + retention
    const isMissing = ({ at, text, to = tab }: Line) =>
      to === tab && tab.openedAt + 100 < at && !tab.lines.includes(text)
    const hasSurvived = ({ at, from, text }: Line) =>
      tabs.has(from) || risks.lastAt < at || [...tabs].some(({ lines }) => lines.includes(text))
    const missed = lines.find((line) => isDue(line) && isMissing(line) && hasSurvived(line))
    return missed !== undefined && `has missed ${missed.text}, which was sent at ${missed.at} ms`
  }
)

const keptSubject = always(
  "a new process does not reset the subject",
  ({ subject = welcome }, { subjects }, now) =>
    now >= 5000 && subjects.has(lobby) && subject !== welcome && `sees "${subject}"`
)

const presence = inTheEnd("the list of users matches the open tabs", ({ users = [] }, { tabs }) => {
  const expected = Array.dedupe([...tabs].map(({ user }) => user)).sort()
  return users.join() !== expected.join() && `sees ${users.join(", ")} instead of ${expected.join(", ")}`
})

const noDoubleCount = always(
  "no visit counts twice",
  ({ visits = 0 }, { visits: { tried } }) => visits > tried && `sees ${visits} of ${tried} visits`
)

const fullCount = inTheEnd(
  "each visit counts",
  ({ visits = 0 }, { risks, visits: { acknowledged } }) =>
    visits < acknowledged - risks.visits && `sees ${visits} of ${acknowledged} visits`
)

const agreement = inTheEnd("all tabs show the same subject and count", (tab, { tabs }) => {
  const headOf = ({ subject, visits }: Tab) => `"${subject}" and ${visits} visits`
  const other = [...tabs].find((other) => headOf(other) !== headOf(tab))
  return other !== undefined && `sees ${headOf(tab)}, but ${other.node} shows ${headOf(other)}`
})

const keptRooms = Invariant.always<Chat | Visits>(
  "each process serves all rooms",
  Effect.fnUntraced(function*(sim) {
    const { overAt, risks, subjects, tabs } = historyOf(sim)
    if (sim.now() < overAt + settle) return
    const closed = sim.running().find((node) => ![...tabs].some((tab) => tab.node === node))
    if (closed !== undefined) return yield* Effect.fail(`no user can enter at ${closed}`)
    const views = yield* Effect.forEach(sim.running(), (node) => sim.peek(node, Chat.use(({ rooms }) => rooms)))
    for (const [room, { subject }] of subjects) {
      const lacking = sim.running().filter((_, index) => views[index]!.get(room) !== subject)
      if (lacking.length === 0 || lacking.length === views.length && risks.hasRoom(room)) continue
      return yield* Effect.fail(`${room} is missing at ${lacking.join(", ")}`)
    }
  })
)

const noErrors = Invariant.always<Chat | Visits>("only faults cause errors", (sim) => {
  const [error] = historyOf(sim).errors
  return error === undefined ? Effect.void : Effect.fail(error)
})

export const invariants = {
  messagesOnce,
  oneOrder,
  sentOrder,
  allMessages,
  noDuplicates,
  privacy,
  delivery,
  keptSubject,
  keptRooms,
  presence,
  noDoubleCount,
  fullCount,
  agreement,
  noErrors
}
