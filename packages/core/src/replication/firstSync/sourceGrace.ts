/** The time for which a first sync waits for a source or a holder that is dead or suspected, in milliseconds. */
export const sourceGrace = 60_000
