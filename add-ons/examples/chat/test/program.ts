/** The program of a simulated run. It gives each process its users, and records faults and the ends of processes. */
import { Membership } from "@effect-gossip/core"
import { GCounter } from "@effect-gossip/core/Crdt"
import { Fault, Operation } from "@effect-gossip/testkit"
import { Effect, FiberSet, Schedule } from "effect"
import { Chat, Visits } from "../chat.ts"
import { ExitStatus } from "./exitStatus.ts"
import { historyOf, lobby, type Sim, welcome } from "./history.ts"
import { actionsAt, startUsers } from "./users.ts"

/** Latest start of a fault or an operation. */
export const lastStart = "40 seconds"

const readRooms = Chat.use(({ rooms }) => rooms)
const readVisits = Visits.use(({ state }) => state)

const liveMembers = ({ members }: Membership.Membership["Service"]) => Effect.runSync(members).map(({ id }) => id)

/** Keeps `troubledAt` and the list of bad disks up to date. Operations are no trouble. */
const watchFaults = Effect.fnUntraced(function*(sim: Sim) {
  const history = historyOf(sim)
  let faultsEnd: number | undefined
  yield* sim.observe((event) => {
    if (event._tag !== "FaultBegan" || Operation.isOperation(event.fault)) return
    const { at, fault } = event
    history.troubledAt = at
    // the firewall of a deploy is injected later than the schedule
    const end = Fault.endOf([{ ...fault, at }])
    faultsEnd = Math.max(faultsEnd ?? 0, end)
    if (fault._tag === "Lookups" && fault.lookups.answer === "self") {
      history.misledUntil = Math.max(history.misledUntil, end)
    }
    if (fault._tag === "Disk" || "disk" in fault && fault.disk === "lost") history.risks.badDisks.add(fault.node)
  })
  const update = Effect.gen(function*() {
    if (faultsEnd === undefined) return
    history.troubledAt = sim.now()
    if (sim.now() > faultsEnd && (yield* sim.isAgreed)) faultsEnd = undefined
  })
  yield* Effect.forkScoped(Effect.forever(Effect.delay(update, "500 millis")))
})

/** Records the data that no running node has. */
const addRisk = Effect.fnUntraced(function*(sim: Sim, node: string, isCrash: boolean) {
  const { risks, subjects, synced, visits } = historyOf(sim)
  const rooms = new Map(Array.from(subjects, ([room, { node }]) => [room, node]))
  let counted = GCounter.empty
  for (const other of synced) {
    for (const room of (yield* sim.peek(other, readRooms)).keys()) rooms.delete(room)
    counted = GCounter.merge(counted, yield* sim.peek(other, readVisits))
  }
  risks.add({ node, isCrash, rooms, visits: visits.tried - GCounter.value(counted) }, sim.now())
})

/** Waits for the first sync of a process, and then starts its users. */
const serve = Effect.fnUntraced(function*(sim: Sim, node: string) {
  const history = historyOf(sim)
  const { uptime, warnings } = yield* ExitStatus
  // a slow application starts long after its node
  const start = sim.now() - uptime()
  const [rooms] = yield* Effect.retry(Effect.all([readRooms, readVisits]), Schedule.spaced("1 second"))
  history.synced.add(node)
  history.risks.restarted(node)
  // a node that has waited in vain warns, goes on without the data, and then opens the lobby again
  const hasGivenUp = history.troubledAt > start && warnings.some((line) => line.includes("may lack data"))
  const mayLackData = hasGivenUp || start <= history.misledUntil || history.risks.hasRoom(lobby)
  if (!rooms.has(lobby) && mayLackData) history.subjects.delete(lobby)
  yield* startUsers(sim, node)
})

/** Follows a process to its end. A process that stops must hand its data over, unless it is the last or logs an error. */
const follow = Effect.fnUntraced(function*(sim: Sim, node: string) {
  const history = historyOf(sim)
  const [status, membership] = yield* sim.peek(node, Effect.all([ExitStatus, Membership.Membership]))
  /** The live members at the time of the stop. `undefined` after a crash. */
  let peers: ReadonlyArray<string> | undefined
  yield* sim.observe((event) => {
    if (event._tag !== "NodeStopped" && event._tag !== "NodeCrashed" || event.node !== node) return
    history.synced.delete(node)
    const live = liveMembers(membership)
    peers = event._tag === "NodeStopped" ? live : undefined
    if (peers === undefined) status.ended.openUnsafe()
  })
  yield* sim.on(node, Effect.forkScoped(serve(sim, node))).pipe(
    Effect.catchReason("SimulationError", "NotRunning", () => Effect.void)
  )
  yield* status.ended.await

  if (peers === undefined) return yield* addRisk(sim, node, true)
  const isLast = !sim.nodes.some(({ id, name }) => name !== node && peers?.includes(id) && sim.running().includes(name))
  if (isLast || status.errors.length > 0) yield* addRisk(sim, node, false)
  if (history.troubledAt === -Infinity) history.errors.push(...status.errors.map((error) => `${node} logs: ${error}`))
}, Effect.scoped)

export const program = Effect.fnUntraced(function*(sim: Sim) {
  const followers = yield* FiberSet.make<void, Error>()
  const fork = yield* FiberSet.runtime(followers)()
  yield* watchFaults(sim)
  for (const node of sim.running()) fork(follow(sim, node))
  yield* sim.observe((event) => {
    if (event._tag === "NodeStarted") fork(follow(sim, event.node))
  })

  yield* sim.until(Effect.sync(() => historyOf(sim).synced.size === sim.nodes.length), { atMost: "3 seconds" })
  yield* sim.advance("1 second")
  yield* sim.on("n0", Effect.flatMap(actionsAt(sim, "n0"), ({ setSubject }) => setSubject(lobby, welcome)))
  yield* sim.advance(lastStart)
  const isQuiet = Effect.map(
    sim.isAgreed,
    (isAgreed) => isAgreed && sim.quietFor() > 1000 && sim.pending().length === 0
  )
  yield* Effect.raceFirst(sim.until(isQuiet, { atMost: "15 minutes", every: "1 second" }), FiberSet.join(followers))
  historyOf(sim).overAt = sim.now()
})
