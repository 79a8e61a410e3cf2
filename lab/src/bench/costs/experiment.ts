/** The form of an experiment of `pnpm bench costs`. `experiments.ts` lists all of them. */
import type * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, type Scope } from "effect"
import { run } from "../../../../tests/support/processes.ts"
import type { Build } from "../../shared/builds.ts"

export type Measurement<A> = Effect.Effect<A, Error, NodeServices.NodeServices | Scope.Scope>

/** A figure, and the figure that it is compared with, if there is one. */
export interface Pair<A = number> {
  readonly now: A
  readonly reference?: A | undefined
}

/** Bounds for `now / reference`. A row without bounds always holds. */
export interface Bounds {
  readonly atMost?: number
  readonly atLeast?: number
}

export interface Row {
  readonly title: string
  readonly unit: string
  /** Without this field, a lower figure is better. */
  readonly isHigherBetter?: boolean
  /** Names the reference that the experiment measures itself. With `--against`, the commit takes its place. */
  readonly peer?: Bounds & { readonly title: string }
}

export interface Round {
  /** The build to measure: that of the working tree, or that of the commit in `--against`. */
  readonly build: Build
  /** The value of `--keys`: the size of a map. */
  readonly keys: number
  /** Runs a measurement and that of its peer, one after the other. With `--against`, it leaves out the peer. */
  readonly withPeer: <A>(own: Measurement<A>, peer: Measurement<A> | undefined) => Measurement<Pair<A>>
}

/** One round of an experiment measures all of its rows. */
export interface Experiment<Name extends string = string> {
  readonly rows: Record<Name, Row>
  /** The default of `--rounds`. Without this field, it is 4. */
  readonly rounds?: number
  readonly measure: (round: Round) => Measurement<Record<Name, Pair>>
}

/** Checks that an experiment measures each of its rows. */
export const make = <Name extends string>(experiment: Experiment<Name>): Experiment => experiment

/** Runs `node` with these arguments to its end, and parses the last line of its output as JSON. */
export const resultOf = <A>(args: ReadonlyArray<string>, env: Record<string, string> = {}) =>
  Effect.map(run(process.execPath, args, { env }), (output) => JSON.parse(output.trim().split("\n").at(-1)!) as A)
