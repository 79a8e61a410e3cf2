/**
 * The prefix of topics whose publishers repair losses themselves. The strategy spreads such a rumor once, and nodes
 * keep it for at most 8 s. Anti-entropy and the hand-over of a leaving node leave it out, so a new node does not get
 * it. `Topic` refuses names with this prefix.
 *
 * @category constants
 * @since 0.1.0
 */
export const oneShotPrefix = "oneshot:"

export const isOneShot = (topic: string): boolean => topic.startsWith(oneShotPrefix)
