/** The promises of the chat to its users. They hold through all deploys and faults. */
import { Invariant } from "@effect-gossip/testkit"
import { Array, Effect } from "effect"
import { Chat, type Visits } from "../chat.ts"
import { type History, historyOf, type Line, lobby, type Tab, welcome } from "./history.ts"
import { recovery } from "./users.ts"

/** Time after the last action by which all pages must be right, in milliseconds. The last guest leaves after 15 s. */
export const settle = 30_000

/** Time for which the nodes keep a message, in milliseconds. */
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

const noDuplicates = always("no line appears twice", ({ lines }) => {
  const twice = lines.find((line, index) => lines.indexOf(line) < index)
  return twice !== undefined && `sees ${twice} twice`
})

const privacy = always("only its recipient sees a whisper", (tab, { lines }) => {
  const overheard = lines.find(({ text, to }) => to !== undefined && to.user !== tab.user && tab.lines.includes(text))
  return overheard !== undefined && `sees ${overheard.text}`
})

const delivery = always("each line reaches the tabs that were open", (tab, { lines, risks, tabs, troubledAt }, now) => {
  const isDue = ({ at }: Line) => Math.max(at, troubledAt) + recovery < now && now < at + retention
  const isMissing = ({ at, text, to = tab }: Line) => to === tab && tab.openedAt + 100 < at && !tab.lines.includes(text)
  const hasSurvived = ({ at, from, text }: Line) =>
    tabs.has(from) || risks.lastAt < at || [...tabs].some(({ lines }) => lines.includes(text))
  const missed = lines.find((line) => isDue(line) && isMissing(line) && hasSurvived(line))
  return missed !== undefined && `has missed ${missed.text}, which was sent at ${missed.at} ms`
})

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
