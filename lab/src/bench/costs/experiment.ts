/** The form of an experiment of `pnpm bench costs`. `experiments.ts` lists all of them. */
import type * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, type Scope } from "effect"
import { run } from "../../../../tests/support/processes.ts"
import type { Build } from "../builds.ts"

export type Measurement<A> = Effect.Effect<A, Error, NodeServices.NodeServices | Scope.Scope>

/** A figure of the working tree, and the figure that it is compared with. */
export interface Pair<A = number> {
  readonly reference: A
  readonly now: A
}

export interface Row {
  readonly title: string
  readonly unit: string
  /** Names the reference, if it is not the same figure of the older commit. */
  readonly reference?: string
  /** Bounds for `now / reference`. A row without bounds always holds. */
  readonly atMost?: number
  readonly atLeast?: number
}

export interface Round {
  /** The build of the working tree. */
  readonly now: Build
  /** The value of `--keys`: the size of a map. */
  readonly keys: number
  /** Runs two measurements after each other. Their order alternates, so a machine that slows down favours neither. */
  readonly inTurn: <A>(pair: Pair<Measurement<A>>) => Measurement<Pair<A>>
  /** Runs a measurement with the older commit, which is the reference, and with the working tree. */
  readonly inBoth: <A>(measure: (build: Build) => Measurement<A>) => Measurement<Pair<A>>
}

/** One round of an experiment measures all of its rows. */
export interface Experiment<Name extends string = string> {
  readonly rows: Record<Name, Row>
  /** The default of `--against`. Without this field, it is `Builds.before`. */
  readonly against?: string
  /** The default of `--rounds`. Without this field, it is 4. */
  readonly rounds?: number
  readonly measure: (round: Round) => Measurement<Record<Name, Pair>>
}

/** Checks that an experiment measures each of its rows. */
export const make = <Name extends string>(experiment: Experiment<Name>): Experiment => experiment

/** Runs `node` with these arguments to its end, and parses the last line of its output as JSON. */
export const resultOf = <A>(args: ReadonlyArray<string>, env: Record<string, string> = {}) =>
  Effect.map(run(process.execPath, args, { env }), (output) => JSON.parse(output.trim().split("\n").at(-1)!) as A)
