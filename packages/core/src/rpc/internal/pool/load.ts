/**
 * The state of each member, as a pool's client sees it for one RPC. `toAny` takes the member with the fewest open calls.
 *
 * A member that fails at once has no open calls, and would attract all of them. So it sits out one round after a failure,
 * and one more each time that it fails again while others succeed. A round has as many calls as there are members to
 * choose from. A time would not do, because calls can be rarer than any time.
 */
import type { Member } from "../../../membership/Membership.ts"

const maxRounds = 10

interface Load {
  open: number
  /** The rounds that the member sits out. A success ends them. */
  rounds: number
  /** The value of `#tries` when the member's last call ended. */
  endedAt: number
}

/** Returns the members that pass the test, or all if none does. */
export const prefer = (members: ReadonlyArray<Member>, test: (member: Member) => boolean): ReadonlyArray<Member> => {
  const passing = members.filter(test)
  return passing.length > 0 ? passing : members
}

export class PoolLoad {
  readonly #loads = new Map<string, Load>()
  #tries = 0
  #hasLastTrySucceeded = false

  /** `random` is in [0, 1), and decides among equals. */
  choose(members: ReadonlyArray<Member>, random: number): Member | undefined {
    const hasRested = ({ id }: Member): boolean => {
      const load = this.#loads.get(id)
      return load === undefined || this.#tries - load.endedAt >= load.rounds * members.length
    }
    let fewest = Infinity
    let best: Array<Member> = []
    for (const member of prefer(members, hasRested)) {
      const open = this.#loads.get(member.id)?.open ?? 0
      if (open < fewest) {
        fewest = open
        best = []
      }
      if (open === fewest) best.push(member)
    }
    return best[Math.floor(random * best.length)]
  }

  /** Counts a try at one of the pool's `members`. Call the returned function once, when that try has ended. */
  add(member: string, members: ReadonlyArray<Member>): (isSuccess: boolean) => void {
    if (!this.#loads.has(member)) this.#forgetAllBut(members)
    const load = this.#loads.getOrInsertComputed(member, () => ({ open: 0, rounds: 0, endedAt: 0 }))
    load.open++
    this.#tries++
    return (isSuccess) => {
      load.open--
      if (isSuccess) load.rounds = 0
      else if (load.rounds === 0 || this.#hasLastTrySucceeded) load.rounds = Math.min(load.rounds + 1, maxRounds)
      load.endedAt = this.#tries
      this.#hasLastTrySucceeded = isSuccess
    }
  }

  #forgetAllBut(members: ReadonlyArray<Member>): void {
    const names = new Set(members.map(({ id }) => id))
    for (const [name, { open }] of this.#loads) {
      if (open === 0 && !names.has(name)) this.#loads.delete(name)
    }
  }
}
