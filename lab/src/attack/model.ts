/** The settings in which an attack runs, and the result of one run. */

export const settings = ["defencesOff", "noKeys", "outsider"] as const

export type Setting = typeof settings[number]

export const titles: Record<Setting, string> = {
  defencesOff: "defences off",
  noKeys: "no keys",
  outsider: "keys"
}

/**
 * The expected outcomes of an attack. In addition, each attack must succeed with `defencesOff`, and fail for an
 * `outsider`.
 */
export interface Claim {
  readonly name: string
  readonly about: string
  /** The other settings in which the attack must fail. */
  readonly failsIn: ReadonlyArray<Setting>
  /** The other settings in which the attack must succeed, which shows that its messages are valid. */
  readonly succeedsIn?: ReadonlyArray<Setting>
}

export interface Outcome {
  /** The size of the effect, in the unit of the attack. 0 means that the attack has failed. */
  readonly harm: number
  readonly effect: string
  /**
   * Time from the end of the attack to the end of the harm. The value is `null` if the harm persists, and absent if
   * this kind of harm cannot heal.
   */
  readonly healMillis?: number | null
}

/** The peak numbers of false members, entries and messages at the honest nodes. */
export interface Damage {
  readonly members: number
  readonly entries: number
  readonly messages: number
}

export interface Result extends Outcome {
  readonly bytesSent: number
  /** Bytes that the nodes have sent to hosts outside of the cluster. */
  readonly bytesReturned: number
  readonly damage: Damage
  /** Membership events about nodes that the scenario has not stopped, including suspicions. */
  readonly viewChanges: number
  /** Restarts of honest nodes after a defect. */
  readonly defects: number
}

/** Returns the expectations that a run has not met. */
export const violations = (claim: Claim, setting: Setting, result: Result): ReadonlyArray<string> => {
  const { bytesReturned, bytesSent, damage, defects, harm, viewChanges } = result
  const isOutsider = setting === "outsider"
  const found: Array<string> = []
  if (harm === 0 && (setting === "defencesOff" || claim.succeedsIn?.includes(setting))) {
    found.push("the attack fails without its defence, so it proves nothing")
  }
  if (harm > 0 && (isOutsider || claim.failsIn.includes(setting))) found.push("the attack succeeds")
  if (isOutsider) {
    for (const [kind, count] of Object.entries(damage)) if (count !== 0) found.push(`false ${kind}: ${count}`)
  }
  if (isOutsider && viewChanges > 0) found.push(`changes of views: ${viewChanges}`)
  if (isOutsider && bytesReturned > bytesSent) found.push(`${bytesSent} bytes are amplified to ${bytesReturned}`)
  if (defects > 0) found.push(`defects of nodes: ${defects}`)
  return found
}
