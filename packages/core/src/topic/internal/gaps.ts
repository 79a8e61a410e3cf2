/**
 * All causes of a _gap_, which tells a subscriber that it may have missed messages. A _batch_ is a numbered group of
 * messages, a _hole_ is a range of missing batches, and a _source_ is one publishing process on one topic. The
 * _retention_ is the time for which nodes keep batches for their peers, by default a minute.
 */

/**
 * A subscriber gets a gap in these cases, and in no other:
 *
 * |   | what has happened                                                    | cause      | decided in            |
 * | - | -------------------------------------------------------------------- | ---------- | --------------------- |
 * | 1 | A hole has had no progress for `gapTimeout`. A download postpones    | `Missing`  | `hole.ts`             |
 * |   | this, while the publisher is reachable and has not refused the hole. |            |                       |
 * | 2 | The batches that wait behind holes take too much memory.             | `Missing`  | `receiver.ts`         |
 * | 3 | The node has forgotten a source: one of over 65,536 while it had a   | `Missing`  | `receiver.ts`         |
 * |   | hole, or one that seemed to have ended for `dedupWindow`. If a       |            |                       |
 * |   | forgotten source returns, its earlier batches look like a hole.      |            |                       |
 * | 4 | No member was heard for about the retention.                         | `Outage`   | `outages/silence.ts`  |
 * | 5 | Two or more members were unreachable together for that long.         | `Outage`   | `outages/splits.ts`   |
 * | 6 | The node was behind with its inputs for that long, and a member has  | `Overload` | `outages/overload.ts` |
 * |   | changed at about that time.                                          |            |                       |
 * | 7 | The protocol has restarted after a defect, or a delivery has thrown. | `Defect`   | `machine.ts`,         |
 * |   |                                                                      |            | `../Topic.ts`         |
 * |   | A loss marker has replaced a batch that has caused a defect, here or | `Dropped`  | `streams/channels.ts` |
 * |   | at its publisher.                                                    |            |                       |
 * | 8 | A batch is malformed, or the schema rejects a message.               |            | `streams/channels.ts`,|
 * |   |                                                                      |            | `streams/payloads.ts` |
 * | 9 | The buffer of the subscriber is full.                                |            | `streams/inbox.ts`    |
 *
 * In the cases 1 to 7, the gap has the kind `Lost`, and reaches all channels of the topic. The cause only chooses the
 * warning. The cases 4 to 6 and a restart affect all topics, and the cases 4 and 5 cause a second gap when they end.
 * The cases 8 and 9 have the kinds `Unreadable` and `BufferFull`, and their own warnings.
 *
 * A subscriber gets no gap for messages from before its start, and adjacent gaps can merge into one.
 */
export type GapCause = "Missing" | "Outage" | "Overload" | "Defect" | "Dropped"

/** The warning for each cause of a gap. */
export const gapWarnings: Record<GapCause, (topic: string) => string> = {
  Missing: (topic) =>
    `messages of topic ${topic} have not reached this node. Its streams report a gap. This is normal after an outage. ` +
    "Otherwise check the network, or publish less. With Effect, you can also raise the option `broadcast.maxBytes` at " +
    "all nodes, so that they keep more messages",
  Outage: (topic) =>
    `this node has been out of reach of other members for longer than the retention, and may have missed messages of ` +
    `topic ${topic}. Its streams report a gap. Look for a partition of the network, or for a pause of this process`,
  Overload: (topic) =>
    `this node has not kept up with its traffic for as long as the retention, and may have missed messages of topic ` +
    `${topic}. Its streams report a gap. Give this process more CPU time, or publish less`,
  Dropped: (topic) =>
    `this node or a publisher has dropped messages of topic ${topic} after a defect. The streams of this node report a gap. ` +
    "Find the stack trace in the log of this node or of the publisher, and report it",
  Defect: (topic) =>
    `this node has had a defect, and may have lost messages of topic ${topic}. Its streams report a gap. ` +
    "Find the stack trace in the log of this node, and report it"
}
