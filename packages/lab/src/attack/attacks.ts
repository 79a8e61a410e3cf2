import { dataAttacks } from "./dataAttacks.ts"
import { membershipAttacks } from "./membershipAttacks.ts"
import { networkAttacks } from "./networkAttacks.ts"
import { run, type Trial } from "./scenario.ts"
import { slowStreams } from "./slowStreams.ts"

export const attacks = [...membershipAttacks, ...dataAttacks, ...networkAttacks, slowStreams]

export const observe = (name: string, trial: Trial) => run(attacks.find((attack) => attack.name === name)!, trial)
