import { dataAttacks } from "./dataAttacks.ts"
import { membershipAttacks } from "./membershipAttacks.ts"
import { networkAttacks } from "./networkAttacks.ts"
import { run, type Trial } from "./scenario.ts"
import { slowHandshakes } from "./slowHandshakes.ts"
import { swappedSources } from "./swappedSources.ts"

export const attacks = [...membershipAttacks, ...dataAttacks, ...networkAttacks, swappedSources, slowHandshakes]

export const observe = (name: string, trial: Trial) => run(attacks.find((attack) => attack.name === name)!, trial)

export const observeJob = (job: { readonly name: string; readonly trial: Trial }) => observe(job.name, job.trial)

/** The task for the pool of threads. */
export const task = { module: import.meta.url, run: observeJob }
