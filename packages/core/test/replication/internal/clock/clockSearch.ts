/**
 * A randomized search with wrong clocks. In each run, one clock or all clocks jump, and are corrected later. Meanwhile
 * the nodes write, stop, deploy, and are cut off. After each operation, all nodes must show the last write of each key.
 *
 * After a jump, the search allows the prices that "Clocks" in `docs/reference/replication.md` states:
 *
 * - A write can lose against an earlier one, if its node is cut off, or all nodes have just started.
 * - An entry can expire early or late, if a node has loaded it from its disk.
 */
import { Simulation } from "@effect-gossip/testkit"
import { Cause, Effect, Random } from "effect"
import { awaitReady, hour, launch, moveClocks, names, Pages, read, type Sim, withDisk, write } from "./clocks.ts"

const keys = ["a", "b", "c", "d", "e", "f"]
const timeToLive = 100_000

/** The nodes may differ for this many milliseconds around an expiry. */
const expiryMargin = 5000

type Operation = "Write" | "Wait" | "Scale" | "Deploy" | "Cut" | "StopAll"

interface Write {
  readonly value: string | undefined
  readonly expiresAt: number
  /** Whether a node has started from its disk since the write, and after a clock has jumped. */
  isExpiryUncertain: boolean
}

/** Returns what a node may show if the write has won. */
const allowedValues = ({ expiresAt, isExpiryUncertain, value }: Write, now: number) => {
  if (isExpiryUncertain || Math.abs(expiresAt - now) < expiryMargin) return [value, undefined]
  return [now < expiresAt ? value : undefined]
}

const runSteps = Effect.fnUntraced(function*(sim: Sim, seed: number, hasDisks: boolean) {
  const random = yield* Random.withSeed(Effect.service(Random.Random), `clocks ${seed}`)
  const int = (bound: number) => Math.floor(random.nextDoubleUnsafe() * bound)
  const pick = <A>(all: ReadonlyArray<A>) => all[int(all.length)]!
  const hasNewNames = seed % 5 < 3
  /** For each key, the writes that may have won. */
  const winners = new Map<string, ReadonlyArray<Write>>()
  let hasJumped = false

  const writeAt = Effect.fnUntraced(function*(name: string, key: string, mayLackTime = false) {
    const kind = pick(["Delete", "Set", "Set", mayLackTime ? "Set" : "Expiring"])
    const value = kind === "Delete" ? undefined : `${name} at ${Math.round(sim.now())}`
    const lifetime = kind === "Expiring" ? timeToLive : undefined
    const rivals = mayLackTime && hasJumped ? winners.get(key) ?? [] : []
    winners.set(key, [...rivals, { value, expiresAt: sim.now() + (lifetime ?? Infinity), isExpiryUncertain: false }])
    yield* write(sim, name, value, key, lifetime)
  })

  const start = Effect.fnUntraced(function*(nodes: ReadonlyArray<string>) {
    for (const winner of [...winners.values()].flat()) {
      if (hasDisks && hasJumped && winner.expiresAt < Infinity) winner.isExpiryUncertain = true
    }
    const isColdStart = sim.running().length === 0
    for (const name of nodes) yield* hasNewNames ? launch(sim, name) : sim.start(name)
    if (int(3) === 0) yield* writeAt(pick(nodes), pick(keys), isColdStart)
    for (const name of nodes) yield* awaitReady(sim, name)
    yield* sim.advance("3 seconds")
  })

  /** Runs an operation. `jump` happens before it, or in the middle of a partition or of a stop of all nodes. */
  const operate = Effect.fnUntraced(function*<E>(operation: Operation, jump: Effect.Effect<void, E>) {
    const name = pick(sim.running())
    const stopped = names.filter((each) => !sim.running().includes(each))
    if (operation !== "Cut" && operation !== "StopAll") yield* jump
    switch (operation) {
      case "Write":
        for (const key of keys) if (int(3) > 0) yield* writeAt(pick(sim.running()), key)
        break
      case "Wait":
        yield* sim.advance("75 seconds")
        break
      case "Scale":
        if (stopped.length === 0) yield* sim.stop(name)
        else yield* start(stopped)
        break
      case "Deploy":
        for (const each of sim.running()) yield* Effect.andThen(sim.stop(each), start([each]))
        break
      case "StopAll":
        for (const each of sim.running()) yield* sim.stop(each)
        yield* jump
        yield* sim.advance("20 seconds")
        yield* start(names.filter((each) => !stopped.includes(each)))
        break
      case "Cut": {
        const partition = yield* sim.partition([name])
        yield* jump
        const key = pick(keys)
        for (const each of sim.running()) yield* writeAt(each, pick([key, pick(keys)]), true)
        yield* sim.advance(pick([1000, 80_000]))
        yield* partition.heal
        yield* sim.until(sim.isAgreed, { atMost: "3 minutes", every: 500 })
        yield* sim.advance("10 seconds")
      }
    }
  })

  const findProblem = Effect.gen(function*() {
    for (const [key, writes] of winners) {
      const seen = yield* read(sim, key)
      const hasWon = (winner: Write) => seen.every((value) => allowedValues(winner, sim.now()).includes(value))
      if (!writes.some(hasWon)) return `${key} is ${JSON.stringify(seen)} instead of ${JSON.stringify(writes)}`
    }
    return undefined
  })

  const wrong = seed % 4 < 2 ? names : ["n1"]
  const error = seed % 3 === 2 ? -hour : hour
  const any = () => pick<Operation>(["Write", "Write", "Cut", hasDisks ? "StopAll" : "Deploy"])
  // The fixed operations provoke the hardest case: a node misses writes, whose writers are gone at the correction.
  const before: Array<Operation> = ["Write", any(), "Scale"]
  const meanwhile: Array<Operation> = [any(), "Write", "Wait", "Deploy"]
  const after: Array<Operation> = [pick<Operation>(["Scale", any()]), "Scale", "Write", any(), "Wait"]
  const jumps = new Map([[before.length, error], [before.length + meanwhile.length, -error]])
  const history: Array<string> = []
  yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: 500 })
  for (const [step, operation] of [...before, ...meanwhile, ...after].entries()) {
    const by = jumps.get(step)
    if (by !== undefined) {
      hasJumped = true
      history.push(`${wrong.join("+")} by ${by / hour} h`)
    }
    history.push(operation)
    yield* operate(operation, by === undefined ? Effect.void : moveClocks(sim, wrong, by, pick([10, 5000])))
    // Give anti-entropy time for a repair.
    if ((yield* findProblem) !== undefined) yield* sim.advance("30 seconds")
    const problem = yield* findProblem
    if (problem !== undefined) return `${problem}, after ${history.join(", ")}`
  }
  return undefined
})

/** Runs the seeds from `from` up to `to`. Returns the first problem. */
export const searchClocks = (from: number, to: number): string | undefined => {
  for (let seed = from; seed < to; seed++) {
    const hasDisks = seed % 2 === 0
    const options = { nodes: names, seed, gossip: { seeds: names }, layer: hasDisks ? withDisk : Pages.layer }
    const exit = Simulation.runSyncExit(options, (sim) => runSteps(sim, seed, hasDisks))
    const problem = exit._tag === "Success" ? exit.value : Cause.pretty(exit.cause)
    if (problem !== undefined) return `seed ${seed}: ${problem}`
  }
  return undefined
}
