/** Reads the logs of the processes of `pnpm test:soak`: whom they have declared dead, and what they have warned of. */

/** How and when a process has ended, as Unix time in milliseconds. */
export interface End {
  readonly _tag: "Killed" | "Stopped"
  readonly at: number
}

export interface Log {
  readonly name: string
  readonly text: string
  readonly startedAt: number
  readonly end: End | { readonly _tag: "None" }
}

/** The Unix times of a split, in milliseconds. */
export interface Split {
  readonly from: number
  readonly until: number
}

/** For this many milliseconds after a split, a node may still pass on a death from the split, or lack a write. */
export const timeToHeal = 30_000

const day = 86_400_000

/** Returns the lines of Effect's logger, whose times are in UTC and have no date. A run must last less than a day. */
const linesOf = ({ startedAt, text }: Log) =>
  Array.from(text.matchAll(/^\[([\d:.]{12})\] ([A-Z]+) \(#\d+\)[^:]*: (.*)$/gm), ([, time, level, message]) => {
    const timeOfDay = Date.parse(`1970-01-01T${time}Z`)
    const sinceStart = (timeOfDay - startedAt % day + day) % day
    return { at: startedAt + sinceStart, level: level!, message: message! }
  })

/**
 * Checks that no running process was declared dead, except in a split and shortly after it. Also checks that each killed
 * process was declared dead, which proves that this function can read the logs.
 */
export const checkDeaths = (logs: ReadonlyArray<Log>, splits: ReadonlyArray<Split>) => {
  const problems: Array<string> = []
  const declaredDead = new Set<string>()
  const isExcused = (at: number) => splits.some(({ from, until }) => at >= from && at <= until + timeToHeal)
  const hasEnded = (name: string | undefined, at: number) =>
    logs.some((log) => log.name === name && log.end._tag !== "None" && log.end.at <= at)

  for (const log of logs) {
    for (const { at, message } of linesOf(log)) {
      // A node that has many changes to log only counts them, as in "2 × died". Such a line names no member.
      const death = /^member (\S+) at \S+ died|× died/.exec(message)
      if (death === null) continue
      const name = death[1]
      if (name !== undefined && hasEnded(name, at)) declaredDead.add(name)
      else if (!isExcused(at)) problems.push(`${log.name} has logged at ${new Date(at).toISOString()}: ${message}`)
    }
  }
  const killed = logs.filter(({ end }) => end._tag === "Killed")
  // In a split, the other nodes may have declared a process dead before it was killed.
  const unnoticed = killed.filter(({ end, name }) => !declaredDead.has(name) && "at" in end && !isExcused(end.at))
  for (const { name } of unnoticed) problems.push(`${name} was killed, but no log says that it has died`)
  return { problems, summary: `${declaredDead.size} true deaths` }
}

/** Counts the warnings and errors by their kind, which is their text without names, addresses and numbers. */
export const countWarnings = (logs: ReadonlyArray<Log>): Record<string, number> => {
  const counts: Record<string, number> = {}
  for (const { level, message } of logs.flatMap(linesOf)) {
    if (level === "INFO") continue
    const text = message.replace(/ \{.*/, "").replace(/machine\d-\d+/g, "NODE").replace(/\d([\d.:]*\d)?/g, "N")
    const kind = `${level} ${text}`
    counts[kind] = (counts[kind] ?? 0) + 1
  }
  return counts
}
