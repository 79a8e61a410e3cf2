/** Runs several settings, each with several seeds. */
import { Effect } from "effect"
import * as Pool from "../shared/pool.ts"
import { type Figures, figures } from "./figures.ts"
import { type Run, type Setting, task } from "./spread.ts"

/** Options of all experiments. */
export interface Options {
  readonly runs: number
  readonly seed: string
  readonly threads?: number | undefined
}

/** The parameters of a setting, with its results. */
export type Cell<Key> = Key & { readonly figures: Figures; readonly runs: ReadonlyArray<Run> }

/** Total number of nodes in one job, which takes about a second. */
const batch = 20_000

/** Runs each setting with several seeds. All settings use the same seeds, so that they can be compared. */
export const run = Effect.fnUntraced(function*<Key extends { readonly nodes: number }>(
  keys: ReadonlyArray<Key>,
  settingOf: (key: Key) => Setting,
  { runs, seed, threads }: Options
) {
  const jobs = keys.flatMap((key) => {
    const setting = settingOf(key)
    const each = Math.max(1, Math.floor(batch / setting.nodes))
    return Array.from({ length: Math.ceil(runs / each) }, (_, part) => ({
      setting,
      seeds: Array.from(
        { length: Math.min(each, runs - part * each) },
        (_, index) => `${seed}/${part * each + index}`
      )
    }))
  })
  const results = yield* Pool.runAll(task, jobs, { threads, unit: "run", sizeOf: ({ seeds }) => seeds.length })
  let at = 0
  return keys.map((key): Cell<Key> => {
    const these: Array<Run> = []
    while (these.length < runs) these.push(...results[at++]!)
    return { ...key, runs: these, figures: figures(these, key.nodes) }
  })
})

/**
 * Returns the object to print. It contains the results directly if there is only one setting, and a list of settings
 * otherwise.
 */
export const printed = <Key extends object>(
  common: object,
  cells: ReadonlyArray<Cell<Key>>,
  also: (cell: Cell<Key>) => object = () => ({})
): object => {
  const objects = cells.map((cell) => {
    const { figures, runs, ...key } = cell
    return { ...key, runs: runs.length, ...figures, ...also(cell) }
  })
  return objects.length === 1 ? { ...common, ...objects[0] } : { ...common, cells: objects }
}
