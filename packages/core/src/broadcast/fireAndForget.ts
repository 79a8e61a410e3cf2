/**
 * The prefix of fire-and-forget topics, whose publishers repair losses themselves. The strategy spreads such a rumor
 * once, and nodes keep it for at most 8 s. Anti-entropy and the handoff of a leaving node leave it out, so a new node
 * does not get it. `Topic` refuses names with this prefix.
 */
export const fireAndForgetPrefix = "oneshot:"

export const isFireAndForget = (topic: string): boolean => topic.startsWith(fireAndForgetPrefix)
