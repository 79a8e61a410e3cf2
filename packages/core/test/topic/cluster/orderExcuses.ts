/**
 * Decides whether a silent loss is one of the cases under "Losses without a gap" in `src/topic/README.md`. The
 * decision uses the injected faults and the events of the membership, but nothing from the code of topics.
 */
import type { Fault } from "@effect-gossip/testkit/Fault"
import type { History, Period, Process, Subscriber } from "./orderHistory.ts"

/** A message for which a subscriber has got no gap. Its publisher has ended, or is still out of reach. */
export interface Loss {
  readonly subscriber: Subscriber
  readonly publisher: Process
  readonly index: number
  readonly publishedAt: number
}

export const leaveTimeout = 20_000

/** The time that nodes get to exchange a message over a working network, in milliseconds. */
const exchangeTime = 4000

const canSeparate = (fault: Fault, a: string, b: string): boolean => {
  switch (fault._tag) {
    case "Partition":
      return fault.group.includes(a) !== fault.group.includes(b)
    case "OneWayPartition":
      return fault.from.includes(a) !== fault.from.includes(b)
    case "Link":
    case "Block":
      return fault.group.includes(a) || fault.group.includes(b)
    case "Pause":
    case "Slow":
    case "Nat":
      return fault.node === a || fault.node === b
    case "RollingDeploy":
    case "BlueGreen":
      return fault.cutOff !== undefined
    default:
      return false
  }
}

const changesAt = (history: History, { from, node }: Process) =>
  history.memberChanges.filter((event) => event.node === node && event.member !== node && event.at >= from)

/** Returns the members that a process regards as reachable at a time, and those that it suspects or regards as dead. */
const viewOf = (history: History, process: Process, time: number) => {
  const reachable = new Set<string>()
  const lost = new Set<string>()
  for (const { at, change, member } of changesAt(history, process)) {
    if (at > time || change === "Updated" || change === "Conflict") continue
    reachable.delete(member)
    lost.delete(member)
    if (change === "Joined" || change === "Refuted") reachable.add(member)
    if (change === "Suspected" || change === "Died") lost.add(member)
  }
  return { reachable, lost }
}

/** Returns whether a fault keeps all messages from a node. */
const isSilencing = (fault: Fault, node: string): boolean =>
  (fault._tag === "Pause" && fault.node === node) ||
  (fault._tag === "Partition" && fault.from === undefined && fault.group.every((name) => name === node))

/** Returns whether no process that still runs has got the message, although the publisher is not to blame. */
const hasDisappeared = (history: History, loss: Loss, retention: number): boolean => {
  const { index, publishedAt, publisher, subscriber } = loss
  const holders = history.subscribers.filter(({ channel, log }) =>
    channel === subscriber.channel &&
    log.some((entry) => "index" in entry && entry.process === publisher.id && entry.index === index)
  )
  const endsEarly = ({ to }: Period) => to < publishedAt + retention
  if (!holders.every(({ process }) => endsEarly(process))) return false
  return publisher.hasCrashed || holders.some(({ process }) => process !== publisher)
}

/** Returns the documented case that allows a loss, or `undefined` if the loss breaks the promise of topics. */
export const findExcuse = (history: History, loss: Loss, retention: number): string | undefined => {
  const { publishedAt, publisher, subscriber } = loss
  const { process } = subscriber
  const expiresAt = publishedAt + retention
  const faults = [...history.faults.values()].filter(({ fault }) => fault._tag !== "Slow" || history.doesSlownessExcuse)
  const outages = faults.filter(({ fault, from, to }) =>
    canSeparate(fault, publisher.node, process.node) && from < expiresAt && to > publishedAt
  ).filter(({ from }, _, all) =>
    // A later fault matters only if an earlier one has left the nodes no time to exchange the message.
    from < publishedAt + exchangeTime || all.some((other) => other.from < from && from < other.to + exchangeTime)
  )

  const view = viewOf(history, process, publishedAt)
  if (view.reachable.size + view.lost.size === 0) return "a node knows no other member"

  // First the outages that the node must notice. They allow none of the excuses further below.
  for (const { fault, from, to } of outages) {
    if (from < subscriber.since || from > publishedAt || to < expiresAt) continue
    if (isSilencing(fault, process.node)) return undefined
    if (fault._tag !== "Partition" || fault.from !== undefined) continue
    const lostAtEnd = viewOf(history, process, to).lost
    const suspected = [...viewOf(history, process, from).reachable].filter((member) =>
      canSeparate(fault, member, process.node) && lostAtEnd.has(member)
    )
    if (suspected.length < 2) continue
    const hasFirstGap = subscriber.log.some((entry) => "gapAt" in entry && entry.gapAt > from)
    const lostForGood = viewOf(history, process, Infinity).lost
    const isEndless = suspected.every((member) => lostForGood.has(member))
    return hasFirstGap && isEndless ? "no member returns from a split" : undefined
  }

  const isGone = hasDisappeared(history, loss, retention)
  if (outages.length === 0) {
    const isSudden = publisher.hasCrashed && publisher.to < publishedAt + exchangeTime
    return isSudden && isGone ? "a publisher ends right after its last message was lost" : undefined
  }
  if (outages.some(({ from }) => from < subscriber.since)) return "an outage began before the subscription"
  if (outages.some(({ fault }) => fault._tag === "Nat")) return "the advertised address of a node stops working"

  const reachableAt = Math.max(...outages.map(({ to }) => to)) + exchangeTime
  const isPushedOut = history.floodTimes.some((time) => Math.abs(time - publishedAt) < retention)
  const isShort = reachableAt < expiresAt
  if (isShort && (isGone || isPushedOut)) return "a message disappears during a short outage"
  const canHandOff = isShort && !publisher.hasCrashed && reachableAt < publisher.to + leaveTimeout
  if (canHandOff) return undefined

  const hasSingleMemberBehind = ({ fault, from }: typeof outages[number]) =>
    [...viewOf(history, process, from).reachable].filter((member) => canSeparate(fault, member, process.node)).length <
    2
  if (outages.some(hasSingleMemberBehind)) return "a single member is cut off"
  const isUnnoticed = outages.some(({ fault, to }) =>
    [...viewOf(history, process, to).lost].filter((member) => canSeparate(fault, member, process.node)).length < 2
  )
  return !isShort && isUnnoticed ? "a split ends before two members are suspected" : undefined
}
