/** Records a _trace_ of a few simulated nodes: a list of their messages and events, in the order of time. */
import type { Address } from "@effect-gossip/core/Address"
import { Transport } from "@effect-gossip/core/Transport"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Effect, Layer, type Scope } from "effect"
import * as Interceptor from "../../packages/testkit/test/support/interceptor.ts"
import type * as Wire from "./wire.ts"

/** A message, such as "a → b  ping", or an event, such as "at a   c joined". */
export interface Step {
  /** Time since the beginning of the part. */
  readonly millis: number
  readonly text: string
}

/** A part of a trace, such as a join. */
export interface Part {
  readonly title: string
  readonly steps: ReadonlyArray<Step>
}

/** Collects the steps of a scenario. The scenario sets the two callbacks, and so decides which messages are shown. */
export class Recorder {
  onSend: (from: string, to: string, message: Wire.Message) => void = () => {}
  onConnect: (from: string, to: string) => void = () => {}
  readonly #now: () => number
  readonly #parts: Array<{ readonly title: string; readonly start: number; readonly steps: Array<Step> }> = []

  constructor(now: () => number) {
    this.#now = now
  }

  /** Begins a new part. Call it before the first step. */
  begin(title: string): void {
    this.#parts.push({ title, start: this.#now(), steps: [] })
  }

  show(text: string): void {
    const { start, steps } = this.#parts.at(-1)!
    steps.push({ millis: this.#now() - start, text })
  }

  /** Like `show`, but leaves out a step that the current part already has. */
  showOnce(text: string): void {
    if (!this.#parts.at(-1)!.steps.some((step) => step.text === text)) this.show(text)
  }

  get parts(): ReadonlyArray<Part> {
    // A node publishes an event after the messages that follow from it. The trace shows the cause first.
    const rank = ({ text }: Step) => text.includes("→") ? 1 : 0
    const byTime = (a: Step, b: Step) => a.millis - b.millis || rank(a) - rank(b)
    return this.#parts.map(({ steps, title }) => ({ title, steps: steps.toSorted(byTime) }))
  }
}

const hostOf = (address: Address): string => address.slice(0, address.lastIndexOf(":"))

/**
 * Runs a scenario in a simulation, and returns its trace.
 *
 * @param layerOf returns the layer that the simulation provides to a node, such as a strategy
 */
export const record = <R = never, E = never>(
  options: Omit<Simulation.Options<R, E>, "parts">,
  layerOf: (name: string) => Simulation.Parts,
  scenario: (sim: Simulation.Simulation<NoInfer<R>>, recorder: Recorder) => Effect.Effect<void, Error, Scope.Scope>
): ReadonlyArray<Part> => {
  let running: Simulation.Simulation<R> | undefined
  const recorder = new Recorder(() => running!.now())
  // a response goes to the port of a connection, so only the host identifies the receiver
  const nameAt = (to: Address) => running?.nodes.find(({ address }) => hostOf(address) === hostOf(to))?.name ?? to

  const observed = (name: string) =>
    Layer.effect(
      Transport,
      Transport.useSync((inner) => {
        const connect: typeof inner.connect = (to) =>
          Effect.andThen(Effect.sync(() => recorder.onConnect(name, nameAt(to))), inner.connect(to))
        const observe = Interceptor.messages((message, { to }) => {
          recorder.onSend(name, nameAt(to), message)
          return message
        })
        return Interceptor.transport({ ...inner, connect }, observe)
      })
    )

  return Simulation.runSync(
    { ...options, parts: ({ name }) => Layer.merge(layerOf(name), observed(name)) },
    (sim) =>
      Effect.gen(function*() {
        running = sim
        yield* scenario(sim, recorder)
        return recorder.parts
      })
  )
}
