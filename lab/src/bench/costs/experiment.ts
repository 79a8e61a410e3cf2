/** The form of an experiment of `pnpm bench costs`. `experiments.ts` lists all of them. */
import type * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, type Scope } from "effect"
import { run } from "../../../../tests/support/processes.ts"
import type { Build } from "../../shared/builds.ts"
import type { Target } from "../../shared/checks.ts"

export type Measurement<A> = Effect.Effect<A, Error, NodeServices.NodeServices | Scope.Scope>

export interface Row {
  readonly title: string
  readonly unit: string
  /** Without this field, a lower figure is better. */
  readonly isHigherBetter?: boolean
  /** Bounds the ratio to the peer if the peer measures this row, and otherwise the figure itself. */
  readonly target?: Target
}

export interface Round {
  /** The build to measure: that of the working tree, or that of the commit in `--against`. */
  readonly build: Build
  /** The value of `--keys`: the size of a map. */
  readonly keys: number
  /** The value of `--settle`: the seconds that an idle process runs before it is measured. */
  readonly settle: number
}

/** One round of an experiment measures all of its rows. */
export interface Experiment<Name extends string = string> {
  readonly rows: Record<Name, Row>
  /** The default of `--rounds`. Without this field, it is 4. */
  readonly rounds?: number
  /** Whether the processes only wait. All such experiments run at the same time, because each one takes minutes. */
  readonly isIdle?: boolean
  readonly measure: (round: Round) => Measurement<Record<Name, number>>
  /** Another variant, with which some rows are compared. With `--against`, the commit takes its place. */
  readonly peer?: Peer<NoInfer<Name>> | undefined
}

interface Peer<Name extends string> {
  readonly title: string
  readonly measure: (round: Round) => Measurement<Partial<Record<Name, number>>>
}

/** Checks that an experiment measures each of its rows. */
export const make = <Name extends string>(experiment: Experiment<Name>): Experiment => experiment

/** Runs `node` with these arguments to its end, and parses the last line of its output as JSON. */
export const resultOf = <A>(args: ReadonlyArray<string>, env: Record<string, string> = {}) =>
  Effect.map(run(process.execPath, args, { env }), (output) => JSON.parse(output.trim().split("\n").at(-1)!) as A)
