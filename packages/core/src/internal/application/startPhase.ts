/** The phases of a node's start, and the conditions by which operators see them. `Readiness` moves the phase. */

/**
 * | phase          | it begins when                                                                                |
 * | -------------- | --------------------------------------------------------------------------------------------- |
 * | `Joining`      | the node is built                                                                             |
 * | `Joined`       | the node has joined its cluster, or goes on alone                                             |
 * | `HasBeenReady` | no condition is missing for the first time. The node can become unready again in this phase   |
 * | `Over`         | the layers are built, and the program has then been told that the node is ready               |
 *
 * Only the last step can be undone: by `resumeStart`, or if a further application awaits readiness during its build.
 *
 * The builds are no phase, because they run beside the join, and a shared node can get a new one at any time.
 */
export type StartPhase = "Joining" | "Joined" | "HasBeenReady" | "Over"

/** The names of the conditions that every start has. Status documents contain them, so they must not change. */
export const startConditions = { join: "joined", build: "started" } as const

export const isStartCondition = ({ name }: { readonly name: string }): boolean =>
  name === startConditions.join || name === startConditions.build
