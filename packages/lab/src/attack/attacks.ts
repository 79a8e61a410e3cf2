import { dataAttacks } from "./dataAttacks.ts"
import { membershipAttacks } from "./membershipAttacks.ts"
import { networkAttacks } from "./networkAttacks.ts"
import { run, type Trial } from "./scenario.ts"

/** All attacks that run in the simulator. */
export const attacks = [...membershipAttacks, ...dataAttacks, ...networkAttacks]

export const observe = (name: string, trial: Trial) => run(attacks.find((attack) => attack.name === name)!, trial)
