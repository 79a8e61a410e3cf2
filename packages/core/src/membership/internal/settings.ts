/** Settings that all membership protocols share. Times are in milliseconds. */
export interface Settings {
  /** How long members that are dead or have left stay in the list. */
  readonly deadRetention: number
  /** Maximum number of known members, dead ones included. */
  readonly maxMembers: number
  /** Longest time between attempts to reach a dead member or a seed. */
  readonly reconnectInterval: number
}
