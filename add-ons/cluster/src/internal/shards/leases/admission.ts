/**
 * Decides whether a process may be a runner, which means that it may hold a lease on a machine id. A process that
 * reaches the lease store but not the other runners must host no shards, because the calls of those runners would not
 * reach its entities.
 *
 * For example, a partition separates runner C from the runners A and B, while all three still reach the store. At
 * first, C cannot tell whether A and B have crashed, so it stays a runner. But the leases of crashed runners expire. If
 * A and B still hold theirs after two lease durations, they are alive, and C is **cut off**. C then gives up its lease.
 * A and B keep theirs, because they are the majority.
 *
 * The process calls `mayStay` or `mayEnter` regularly. Each call is one **check**, and this file measures time by
 * counting the checks.
 */

/** The other processes that hold a lease on a machine id, split by whether this process can reach them. */
export interface Runners {
  readonly reached: ReadonlyArray<string>
  readonly missing: ReadonlyArray<string>
}

/**
 * Whether most runners are reached. In a tie, the result is true if the runner with the lowest name is reached. So only
 * one half of an even split continues. Without any runner, the result is also true.
 */
const reachesMost = ({ missing, reached }: Runners): boolean => {
  if (reached.length !== missing.length) return reached.length > missing.length
  const [lowestName] = [...reached, ...missing].sort()
  return lowestName === undefined || !missing.includes(lowestName)
}

interface Options {
  /** The number of checks in the duration of a lease. */
  readonly checksPerLease: number
  /** A small random number of checks, for the wait in `mayEnter`. */
  readonly stagger: number
}

export class Admission {
  readonly #self: string
  readonly #checksPerLease: number
  readonly #stagger: number
  #failedChecks = 0
  #checksWithoutRunners = 0

  constructor(self: string, { checksPerLease, stagger }: Options) {
    this.#stagger = stagger
    this.#self = self
    this.#checksPerLease = checksPerLease
  }

  /**
   * Whether this process has failed all checks for two lease durations. The leases of crashed runners would have ended
   * by now, so the missing runners are alive, and this process is cut off from them.
   */
  get isCutOff(): boolean {
    return this.#failedChecks >= 2 * this.#checksPerLease
  }

  /** Returns whether a runner may keep its lease. */
  mayStay({ missing, reached }: Runners): boolean {
    this.#recordCheck(reachesMost({ missing, reached: [this.#self, ...reached] }))
    return !this.isCutOff
  }

  /**
   * Returns whether this process may take a lease. It may if it reaches most runners. A process that is not cut off may
   * also take one if `formerRunners` is higher than the number of missing runners. For example, the leases of A
   * and B have expired, and only the unreachable C has one. A and B are two former runners against one, so they enter.
   *
   * If a process is cut off and nobody holds a lease, it first waits for one lease duration, so that the other runners
   * can take their leases first. This matters after an outage of the store, which ends all leases. Without the wait,
   * this process could become the first runner. The others cannot reach it, so they would not be admitted again.
   *
   * Each process waits a little longer, by `stagger`. Three processes that are all cut off from each other could
   * otherwise take their leases at the same moment, and would have to give them up again. This can still happen if their
   * staggers are equal, or if the store is slow. They then try again, until one of them is faster than the others.
   *
   * @param formerRunners the number of reachable processes that are or were runners
   */
  mayEnter(runners: Runners, formerRunners: number): boolean {
    if (!this.isCutOff) return this.#recordCheck(reachesMost(runners) || formerRunners > runners.missing.length)
    const isEmpty = runners.reached.length + runners.missing.length === 0
    if (isEmpty) {
      this.#checksWithoutRunners++
      if (this.#checksWithoutRunners <= this.#checksPerLease + this.#stagger) return false
    }
    return this.#recordCheck(reachesMost(runners))
  }

  /** Records that the store did not answer. The wait in `mayEnter` starts again, because nobody could take a lease. */
  recordStoreFailure(): void {
    this.#checksWithoutRunners = 0
  }

  #recordCheck(isAdmitted: boolean): boolean {
    this.#failedChecks = isAdmitted ? 0 : this.#failedChecks + 1
    this.#checksWithoutRunners = 0
    return isAdmitted
  }
}
