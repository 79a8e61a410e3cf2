/**
 * Writes and reads the gossip entries that ClusterBus adds to its pings and pongs. Each gossip entry describes one
 * member, as the sender sees it (Redis's `clusterMsgDataGossip`). A ping from n1 to n2 can have two kinds of gossip
 * entries:
 *
 * - "n3 answered a ping 2 s ago." This lets n2 postpone its own ping to n3.
 * - "n4 does not answer me." Redis calls this state PFAIL (possibly failed). n2 counts the gossip entry as a failure
 *   report about n4. When a majority of the voters has reported n4, n4 is FAIL (dead).
 *
 * If n2 does not know the described member, it starts a handshake: it pings that member, and adds it to the table after
 * the answer.
 */
import { maxUint32 } from "../../../internal/encoding/messageFields.ts"
import type { Admission } from "../joining/admission.ts"
import { type Entry, keyOf } from "../table/memberTable.ts"
import type { Bus } from "./bus.ts"
import type { FailureReports } from "./failureReports.ts"
import type { Handshakes } from "./handshake.ts"
import { type IndirectStates, isNews } from "./indirectStates.ts"
import { type GossipEntry, maxGossipEntries } from "./messages.ts"
import type { Pinging } from "./pinging.ts"

/** As in Redis, a message has gossip entries for a tenth of the members, but for at least 3 members. */
const membersPerGossipEntry = 10
const minGossipEntries = 3

/**
 * Upper bounds for the size of a gossip entry, and of a message without gossip entries. The sizes of names, addresses
 * and metadata are added separately.
 */
const gossipEntryOverhead = 32
const headerOverhead = 72

/** Upper bound for the size of a string in UTF-8 bytes. */
const sizeOfText = (text: string): number => {
  let size = text.length
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) size += 2
  return size
}

const sizeOf = ({ address, id }: { readonly id: string; readonly address: string }): number =>
  gossipEntryOverhead + sizeOfText(id) + address.length

/**
 * Sorts gossip entries by key (name and address), beginning after `last`, the key that was sent last. For example, if
 * `last` is b, the order is c, d, a, b. So each gossip entry gets its turn, even if members join and leave.
 */
const continueAfter = (gossip: ReadonlyArray<GossipEntry>, last: string): Array<GossipEntry> => {
  const sorted = gossip.map((gossipEntry) => ({ key: keyOf(gossipEntry), gossipEntry }))
    .sort((a, b) => a.key < b.key ? -1 : 1)
  const rotated = [...sorted.filter(({ key }) => key > last), ...sorted.filter(({ key }) => key <= last)]
  return rotated.map(({ gossipEntry }) => gossipEntry)
}

/** A gossip entry without the age of a pong reports its member as PFAIL. */
const isPfail = (gossipEntry: GossipEntry): boolean => gossipEntry.pong === undefined

export class GossipEntries {
  readonly #bus: Bus
  readonly #pinging: Pinging
  readonly #reports: FailureReports
  readonly #handshakes: Handshakes
  readonly #admission: Admission
  readonly #indirect: IndirectStates

  constructor(
    bus: Bus,
    pinging: Pinging,
    reports: FailureReports,
    handshakes: Handshakes,
    admission: Admission,
    indirect: IndirectStates
  ) {
    this.#indirect = indirect
    this.#admission = admission
    this.#bus = bus
    this.#pinging = pinging
    this.#reports = reports
    this.#handshakes = handshakes
  }

  /**
   * Returns the gossip entries for a message to `to`: first the members that are PFAIL, then some random other members.
   * If the receiver is not in the member table, `to` is undefined and the result is empty.
   *
   * If the PFAIL members do not all fit, the next message continues with the rest. None may be left out for good,
   * because any report may be the one that completes a majority.
   *
   * @param newcomers members that have just joined. The gossip entries describe them in place of random members
   */
  make(to: Entry | undefined, newcomers: ReadonlyArray<Entry> = []): Array<GossipEntry> {
    if (to === undefined) return []
    const { clusterSize, context, metadata } = this.#bus.state
    const gossip: Array<GossipEntry> = []
    let room = context.maxDatagramSize - headerOverhead - sizeOfText(context.id) - context.address.length -
      metadata.length
    const fits = (gossipEntry: GossipEntry, reserved: number) =>
      room - sizeOf(gossipEntry) >= reserved && gossip.length < maxGossipEntries
    const add = (gossipEntry: GossipEntry) => {
      room -= sizeOf(gossipEntry)
      gossip.push(gossipEntry)
    }
    // Count the members that a gossip entry can describe: all live ones except this node and the receiver.
    const described = clusterSize - (to.isGone ? 1 : 2)
    const wanted = Math.min(Math.max(minGossipEntries, Math.floor(clusterSize / membersPerGossipEntry)), described)
    const others = newcomers.filter((entry) => entry !== to)
    const isEligible = (entry: Entry) => entry !== to && this.#pinging.hasAnswered(entry) && !newcomers.includes(entry)
    if (others.length < wanted) others.push(...this.#bus.state.choosePeers(wanted - others.length, isEligible))
    // Keep room for `minGossipEntries` of the other members, so that many PFAIL members do not displace them all.
    const sizeOfMinGossipEntries = others.slice(0, minGossipEntries).reduce((sum, { state }) => sum + sizeOf(state), 0)
    const reserved = Math.min(sizeOfMinGossipEntries, Math.floor(room / 2))
    const failing = [...this.#failing(to)]
    const peer = this.#pinging.peer(to)
    const inTurn = peer !== undefined && failing.length > 1 ? continueAfter(failing, peer.lastReported) : failing
    for (const gossipEntry of inTurn) {
      if (!fits(gossipEntry, reserved)) break
      add(gossipEntry)
      if (peer !== undefined) peer.lastReported = keyOf(gossipEntry)
    }
    for (const entry of others) {
      const gossipEntry = this.#gossipEntryOf(entry)
      if (!fits(gossipEntry, 0)) break
      add(gossipEntry)
    }
    return gossip
  }

  *#failing(to: Entry): Iterable<GossipEntry> {
    for (const entry of this.#pinging.pfails) {
      const { address, id, incarnation } = entry.state
      if (entry !== to) yield { id, address, incarnation }
    }
    yield* this.#handshakes.unansweredCandidates(to)
  }

  #gossipEntryOf(entry: Entry): GossipEntry {
    const { address, id, incarnation } = entry.state
    const { pongAt, uptime } = this.#pinging.peer(entry)!
    const pong = Math.min(maxUint32, Math.max(0, Math.ceil(this.#bus.state.now - pongAt)))
    return { id, address, incarnation, pong, uptime }
  }

  /** Handles the gossip entries received from a live member. */
  receive(gossip: ReadonlyArray<GossipEntry>, by: Entry): void {
    for (const gossipEntry of gossip) this.#receive(gossipEntry, by)
  }

  #receive(gossipEntry: GossipEntry, by: Entry): void {
    const { rules, state: { self, table } } = this.#bus
    // Ignore a gossip entry whose incarnation, which begins as a Unix time, is far ahead of this node's clock. A FAIL
    // would take over that incarnation, and other nodes would then refuse the FAIL.
    if (rules.clock.rejectIfAhead(gossipEntry)) return
    const entry = table.get(keyOf(gossipEntry))
    if (entry === self || entry === by) return
    if (!isPfail(gossipEntry) && isNews(gossipEntry, entry)) this.#indirect.onReport(gossipEntry, by)
    if (entry === undefined) {
      this.#admission.verify(by.state.address, gossipEntry, () => this.#handshakes.start(gossipEntry, by))
    } else if (entry.isGone) this.#receiveAboutGone(entry, gossipEntry, by)
    else this.#receiveAboutLive(entry, gossipEntry, by)
  }

  #receiveAboutGone(entry: Entry, gossipEntry: GossipEntry, by: Entry): void {
    const isNewer = gossipEntry.incarnation > entry.state.incarnation
    const isOutdated = !isNewer && (isPfail(gossipEntry) || entry.state.status === "Left")
    if (isOutdated) return this.#bus.sendState(entry, by.state.address)
    // If the sender reaches a member that this node lists as dead or left, start a handshake with the member. This
    // happens for example after a partition.
    if (!isPfail(gossipEntry)) this.#handshakes.start(gossipEntry, by)
  }

  #receiveAboutLive(entry: Entry, gossipEntry: GossipEntry, by: Entry): void {
    if (isPfail(gossipEntry)) this.#reports.add(entry, by, gossipEntry.incarnation)
    else this.#reports.withdraw(entry, by)
    const peer = this.#pinging.peer(entry)
    // The member is gone now if the report has completed a majority.
    if (peer === undefined || entry.isGone) return
    if (gossipEntry.incarnation > entry.state.incarnation) {
      // ping the member, because its answer contains its new state
      if (peer.ping === undefined) this.#pinging.ping(peer)
      return
    }
    const isUndisputed = gossipEntry.incarnation === entry.state.incarnation && !this.#reports.has(entry)
    if (isUndisputed && gossipEntry.pong !== undefined) {
      this.#pinging.onReportedPong(entry, gossipEntry.pong, gossipEntry.uptime ?? 0)
    }
  }
}
