/** Measures the process that stays for the whole of `pnpm test:soak`. */
import { Effect } from "effect"
import { run } from "../../support/processes.ts"
import type { Process } from "./fleet.ts"
import type { Reading } from "./probe.ts"

export interface Sample extends Reading {
  /** The time since the start of the run. */
  readonly minute: number
  readonly diskBytes: number
  /** The links that the process has. */
  readonly links: number
}

export const takeSample = Effect.fnUntraced(function*({ child, directory, url }: Process, minute: number) {
  const number = (yield* child.stdout).split("\nreading ").length
  yield* child.signal("SIGUSR2")
  const [, json] = yield* child.wrote(new RegExp(`^reading ${number}: (.*)\n`, "m"))
  const reading: Reading = JSON.parse(json!)
  // `du` fails if a compaction removes a file while it counts.
  const disk = yield* Effect.retry(run("du", ["--summarize", "--bytes", directory]), { times: 2 })
  const stats = yield* Effect.tryPromise(() => fetch(`${url}/stats`).then((response) => response.text()))
  const links = Number(/links: (\d+)/.exec(stats)?.[1])
  return { ...reading, minute, diskBytes: Number.parseInt(disk), links } satisfies Sample
}, (sample) => Effect.timeout(sample, "20 seconds"))
