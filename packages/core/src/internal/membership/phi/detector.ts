/**
 * φ accrual failure detection (Hayashibara et al. 2004).
 *
 * In each interval a node increments its own heartbeat counter, and exchanges the newest counters of all members with
 * one random member. A member is suspected when its heartbeat has not changed for an unusually long time. Key-values
 * spread in the same messages.
 */
import type { Address } from "../../../Address.ts"
import { fnv1a, mix } from "../../base/hash.ts"
import type { Message } from "../../base/message.ts"
import { maxAhead } from "../clockCheck.ts"
import type { FailureDetector, Verdicts } from "../failureDetector.ts"
import { GossipMachine, gossipProtocol } from "../gossipMachine.ts"
import { isSignedDelta, signKeyValues } from "../identity/signedKeyValues.ts"
import type { NodeOptions } from "../machine.ts"
import type { MembershipState } from "../membershipState.ts"
import type { Entry } from "../memberTable.ts"
import { ArrivalWindow, type Expected } from "./arrivalWindow.ts"
import { type Change, KeyValueState, type OwnKeyValues } from "./keyValueState.ts"
import {
  type Digest,
  digestSize,
  type HeartbeatRequest,
  type HeartbeatResponse,
  type KeyValueDelta,
  maxDigests,
  packDigests,
  unpackDigests,
  utf8Size
} from "./messages.ts"
import { gossipSettings, type HeartbeatSettings, messageOverhead, roundsForAll, spreadRounds } from "./settings.ts"

/**
 * When its heartbeat counter reaches this number, a node starts a new generation, so that the counter never overflows.
 */
const lastHeartbeat = 0x8000_0000

/** Number of rounds within which a member must answer a probe sent by `examine`. */
const examinationRounds = 2

/** Upper bounds for the size of a delta and of a key-value in bytes, without the keys and values themselves. */
const deltaOverhead = 40
const keyValueOverhead = 16
const signatureOverhead = 68

/** The heartbeats and key-values of a member. */
interface Peer {
  readonly entry: Entry
  fingerprint: number
  readonly window: ArrivalWindow
  readonly keyValues: KeyValueState
  generation: number
  heartbeat: number
}

/** Returns the number that identifies a member in digests: 48 bits from two hashes. */
export const fingerprintOf = ({ probeName, state: { address } }: Entry): number =>
  fnv1a(`${probeName} ${address}`) * 0x1_0000 + (mix(fnv1a(`${address} ${probeName}`), 0) & 0xffff)

/** A member whose newest key-values the other node does not have. */
interface Missing {
  readonly peer: Pick<Peer, "fingerprint" | "keyValues">
  /** The latest version that the other node has. */
  readonly since: number
}

interface Comparison {
  /** Digests that show the other node newer heartbeats, or ask it for key-values that this node lacks. */
  readonly digests: Array<Digest>
  readonly missing: Array<Missing>
}

export class AccrualDetector implements FailureDetector {
  readonly localHealth = undefined
  readonly #state: MembershipState
  readonly #settings: HeartbeatSettings
  readonly #verdicts: Verdicts
  readonly #own: OwnKeyValues
  readonly #onChange: (change: Change) => void
  readonly #peers = new Map<Entry, Peer>()
  readonly #byFingerprint = new Map<number, Peer>()
  readonly #fingerprint: number
  #heartbeat = 0
  /** Nonce of the last request. Undefined after the answer has arrived. */
  #nonce: number | undefined
  /** Total time for which this process was paused, in milliseconds. The node received no messages in that time. */
  #paused = 0
  /** Maps each member that `examine` is probing to the nonce of the request. */
  readonly #examined = new Map<Entry, number>()
  #isCatchingUp = false
  /** The time at which the computer of this node last woke up from a long sleep. */
  #awakeSince = -Infinity

  constructor(
    state: MembershipState,
    settings: HeartbeatSettings,
    verdicts: Verdicts,
    own: OwnKeyValues,
    onChange: (change: Change) => void
  ) {
    this.#state = state
    this.#settings = settings
    this.#verdicts = verdicts
    this.#own = own
    this.#onChange = onChange
    this.#fingerprint = fingerprintOf(state.self)
    own.begin(state.self.state.incarnation)
  }

  // ---------------------------------------------------------------------------
  // φ
  // ---------------------------------------------------------------------------

  /** The current time of a clock that stops while this process is paused. */
  get #clock(): number {
    return this.#state.now - this.#paused
  }

  get #expected(): Expected {
    const rounds = roundsForAll(this.#state.clusterSize, this.#state.context.maxDatagramSize)
    return { prior: this.#settings.maxInterval * rounds, floor: this.#settings.gossipInterval * rounds }
  }

  #isLate(peer: Peer): boolean {
    return peer.window.phi(this.#clock, this.#expected) >= this.#settings.phiThreshold
  }

  /** φ of each live member other than this node, by name. */
  phis(now: number): Map<string, number> {
    const phis = new Map<string, number>()
    const expected = this.#expected
    for (const { entry, window } of this.#peers.values()) {
      const isListed = !entry.isGone && this.#state.table.ownerOf(entry.state.id) === entry
      if (isListed) phis.set(entry.state.id, window.phi(now - this.#paused, expected))
    }
    return phis
  }

  // ---------------------------------------------------------------------------
  // members
  // ---------------------------------------------------------------------------

  onAlive(entry: Entry): void {
    const known = this.#peers.get(entry)
    if (known !== undefined) {
      // the member may have returned with another key
      this.#byFingerprint.delete(known.fingerprint)
      known.fingerprint = fingerprintOf(entry)
      this.#byFingerprint.set(known.fingerprint, known)
      return known.window.restart(this.#clock)
    }
    const peer: Peer = {
      entry,
      fingerprint: fingerprintOf(entry),
      window: new ArrivalWindow(this.#settings.sampleWindow, this.#clock),
      keyValues: new KeyValueState(),
      generation: 0,
      heartbeat: 0
    }
    this.#peers.set(entry, peer)
    this.#byFingerprint.set(peer.fingerprint, peer)
  }

  onGone(): void {}

  onForgotten(entry: Entry): void {
    this.#examined.delete(entry)
    const peer = this.#peers.get(entry)
    if (peer === undefined) return
    this.#peers.delete(entry)
    this.#byFingerprint.delete(peer.fingerprint)
  }

  /** Uses φ to decide whether a suspected member responds. */
  check(entry: Entry): void {
    const peer = this.#peers.get(entry)
    if (peer === undefined || entry.isGone) return
    if (this.#isLate(peer)) this.#verdicts.isSilent(entry)
    else if (!this.#state.isUnconfirmed(entry)) this.#verdicts.isHeard(entry)
    else this.probe(entry)
  }

  /** Sends a request over a stream. */
  probe(entry: Entry): void {
    const examination = this.#examined.get(entry)
    this.#state.request(entry.state.address, this.#request(), (response) => {
      if (response?._tag !== "HeartbeatResponse") return
      this.#merge(response)
      // this answer must not end a later examination, because the member may have crashed in between
      if (!this.#examined.has(entry) || this.#examined.get(entry) === examination) this.#onAnswer(entry, response)
    })
  }

  /**
   * Handles the response to a probe. The first digest must describe the probed member, because another node may have
   * the address now.
   */
  #onAnswer(entry: Entry, { digests }: typeof HeartbeatResponse.Type): void {
    const [responder] = unpackDigests(digests) ?? []
    if (responder?.fingerprint !== fingerprintOf(entry)) return
    this.#examined.delete(entry)
    this.#verdicts.responds(entry)
  }

  /**
   * Sends a request both in a datagram and over a stream, and suspects the member if no answer arrives. The suspect is
   * declared dead only if no new heartbeats arrive through other members either.
   */
  examine(entry: Entry): void {
    if (this.#examined.has(entry)) return
    const request = this.#request()
    const { incarnation } = entry.state
    this.#examined.set(entry, request.nonce)
    this.#state.context.send(entry.state.address, request, entry.state.id)
    this.probe(entry)
    this.#state.setTimer(examinationRounds * this.#settings.gossipInterval, () => {
      if (this.#examined.get(entry) !== request.nonce) return
      this.#examined.delete(entry)
      if (entry.isGone || this.#state.phase !== "running") return
      // the member has announced a new incarnation since the requests were sent
      if (entry.state.incarnation !== incarnation) return this.examine(entry)
      this.#state.context.count("probes", "failed")
      this.#verdicts.suspect(entry, incarnation)
      this.#verdicts.isSilent(entry)
    })
  }

  readonly probeTime = 0

  onPause(millis: number): boolean {
    this.#paused += millis
    return true
  }

  onSleep(): void {
    this.#awakeSince = this.#state.now
  }

  onRefuted(): void {}

  // ---------------------------------------------------------------------------
  // rounds
  // ---------------------------------------------------------------------------

  start(): void {
    for (const { window } of this.#peers.values()) window.restart(this.#clock)
    // add jitter, so that nodes that start together do not send at the same time
    this.#setTimer(this.#state.context.random.nextDoubleUnsafe() * this.#settings.gossipInterval)
  }

  #setTimer(delay: number): void {
    this.#state.pauseDetector.expect(this.#state.now + delay)
    this.#state.setRoundTimer(delay, () => {
      this.#setTimer(this.#settings.gossipInterval)
      this.#runRound()
    })
  }

  #runRound(): void {
    if (this.#heartbeat >= lastHeartbeat || this.#own.needsGeneration) this.#beginGeneration(this.#generation + 1)
    this.#heartbeat++
    this.#suspectLate()
    const [peer] = this.#state.choosePeers(1)
    if (peer === undefined) return
    const request = this.#request()
    this.#nonce = request.nonce
    this.#state.context.send(peer.state.address, request)
  }

  get #generation(): number {
    return this.#own.state.generation
  }

  #beginGeneration(generation: number): void {
    this.#own.begin(generation)
    this.#heartbeat = 0
  }

  #suspectLate(): void {
    for (const peer of this.#peers.values()) {
      const { entry } = peer
      if (entry.state.status !== "Alive" || !this.#isLate(peer)) continue
      this.#state.context.count("probes", "failed")
      this.#verdicts.suspect(entry, entry.state.incarnation)
      this.#verdicts.isSilent(entry)
    }
  }

  // ---------------------------------------------------------------------------
  // messages
  // ---------------------------------------------------------------------------

  #request(): typeof HeartbeatRequest.Type {
    const { table } = this.#state
    const digests = packDigests(this.#digests())
    return { _tag: "HeartbeatRequest", nonce: this.#state.nonce(), digests, table: table.hash }
  }

  get #ownDigest(): Digest {
    const { generation, version } = this.#own.state
    return { fingerprint: this.#fingerprint, generation, heartbeat: this.#heartbeat, version }
  }

  /**
   * Returns digests of this node and of live members, as many as fit into a datagram. The list starts at a random
   * member, so that each member is included in one of the next rounds.
   */
  #digests(): Array<Digest> {
    const { context, table: { live } } = this.#state
    const digests = [this.#ownDigest]
    let room = context.maxDatagramSize - messageOverhead - digestSize(digests[0]!)
    const start = this.#state.draw(live.length)
    for (let i = 0; i < live.length; i++) {
      const peer = this.#peers.get(live[(start + i) % live.length]!)
      if (peer === undefined || this.#state.isUnconfirmed(peer.entry)) continue
      const digest = digestOf(peer)
      room -= digestSize(digest)
      if (room < 0) break
      digests.push(digest)
    }
    return digests
  }

  receive(from: Address, message: Message): void {
    switch (message._tag) {
      case "HeartbeatRequest": {
        if (this.#state.phase !== "running") return
        const { context, table } = this.#state
        const isMember = table.liveAt(from) !== undefined
        context.send(from, this.#respond(message, isMember, context.maxDatagramSize))
        return this.#verdicts.compareTables(from, message.table)
      }
      case "HeartbeatResponse":
        return this.#onResponse(from, message)
      case "KeyValueUpdate":
        if (this.#state.table.liveAt(from) !== undefined) this.#mergeDeltas(message.deltas)
    }
  }

  respond(_from: Address, message: Message, limit: number): Message | undefined {
    if (message._tag !== "HeartbeatRequest" || this.#state.phase !== "running") return undefined
    return this.#respond(message, true, limit)
  }

  /**
   * @param isMember whether the requester is a member. The response to a non-member is never larger than its request,
   * because the sender address may be forged
   */
  #respond(request: typeof HeartbeatRequest.Type, isMember: boolean, room: number): typeof HeartbeatResponse.Type {
    const { table } = this.#state
    const comparison = this.#compare(request.digests)
    const digests = [this.#ownDigest]
    let left = room - messageOverhead - digestSize(digests[0]!)
    for (const digest of isMember ? comparison.digests : []) {
      // keep the rest of the space for key-values
      if (left < room / 4 || digests.length === maxDigests) break
      left -= digestSize(digest)
      digests.push(digest)
    }
    const { deltas, hasMore } = isMember ? this.#deltas(comparison.missing, left) : { deltas: [], hasMore: false }
    return {
      _tag: "HeartbeatResponse",
      nonce: request.nonce,
      digests: packDigests(digests),
      table: table.hash,
      deltas,
      hasMore
    }
  }

  #onResponse(from: Address, response: typeof HeartbeatResponse.Type): void {
    const { context, table } = this.#state
    const sender = table.liveAt(from)
    if (sender !== undefined && this.#examined.get(sender) === response.nonce) return this.#onAnswer(sender, response)
    if (response.nonce !== this.#nonce) return context.count("drops", "LateAck")
    this.#nonce = undefined
    context.count("probes", "direct")
    const { missing } = this.#merge(response)
    if (missing.length > 0) {
      const { deltas } = this.#deltas(missing, context.maxDatagramSize - messageOverhead)
      if (deltas.length > 0) context.send(from, { _tag: "KeyValueUpdate", deltas })
    }
    if (response.hasMore) this.#catchUp(from)
    this.#verdicts.compareTables(from, response.table, sender)
  }

  /** Requests key-values over a stream, because they do not fit into a datagram. */
  #catchUp(from: Address): void {
    if (this.#isCatchingUp) return
    this.#isCatchingUp = true
    this.#state.request(from, this.#request(), (response) => {
      this.#isCatchingUp = false
      if (response?._tag === "HeartbeatResponse") this.#merge(response)
    })
  }

  #merge({ deltas, digests }: typeof HeartbeatResponse.Type): Comparison {
    const comparison = this.#compare(digests)
    this.#mergeDeltas(deltas)
    return comparison
  }

  /** Merges the digests of another node, and returns what the other node lacks. */
  #compare(packed: Uint8Array): Comparison {
    const comparison: Comparison = { digests: [], missing: [] }
    const expected = this.#expected
    const maxGeneration = this.#state.context.wallClock + maxAhead
    for (const theirs of unpackDigests(packed) ?? []) {
      if (theirs.generation > maxGeneration) continue
      if (theirs.fingerprint === this.#fingerprint) {
        this.continueFrom(theirs)
        const own = { fingerprint: this.#fingerprint, keyValues: this.#own.state }
        compareVersions(own, this.#own.state.generation, theirs, comparison)
        continue
      }
      const peer = this.#byFingerprint.get(theirs.fingerprint)
      if (peer === undefined || peer.entry.isGone) continue
      const order = theirs.generation - peer.generation || theirs.heartbeat - peer.heartbeat
      if (order > 0) this.#onHeartbeat(peer, theirs, expected)
      const lacksValues = compareVersions(peer, peer.generation, theirs, comparison)
      if (order < 0 || lacksValues) comparison.digests.push(digestOf(peer))
    }
    return comparison
  }

  #onHeartbeat(peer: Peer, { fingerprint, generation, heartbeat, version }: Digest, { prior }: Expected): void {
    const { entry } = peer
    const isRestarted = generation > peer.generation
    peer.generation = generation
    peer.heartbeat = heartbeat
    peer.window.add(this.#clock, prior)
    // A member that has restarted without key-values sends no delta, so its former values must be removed here.
    if (isRestarted && version === 0) {
      this.#mergeDeltas([{ fingerprint, generation, since: 0, version: 0, keyValues: [] }])
    }
    if (entry.state.status === "Suspect") this.#verdicts.isHeard(entry)
    const isMissing = entry.isDoubted || this.#state.isUnconfirmed(entry)
    if (isMissing && this.#isNews(entry)) this.#verdicts.responds(entry)
  }

  /**
   * Returns whether a new heartbeat proves that a missing member is running again. A heartbeat that arrives soon after
   * the member went missing is no proof: the last heartbeats from before a crash still spread for some time.
   */
  #isNews(entry: Entry): boolean {
    const missingSince = Math.max(this.#awakeSince, entry.isDoubted ? entry.doubtedAt : -Infinity)
    return this.#state.now - missingSince > spreadRounds(this.#state.clusterSize) * this.#settings.gossipInterval
  }

  /**
   * Handles a peer's digest about this node. If the digest is ahead of this node's own counters, this node moves its
   * counters past it. A corrupted datagram can cause such a digest.
   */
  continueFrom(theirs: Digest): void {
    const { generation, version } = this.#own.state
    if (theirs.generation < generation) return
    if (theirs.generation > generation || theirs.version > version || theirs.heartbeat >= lastHeartbeat) {
      this.#beginGeneration(theirs.generation + 1)
    } else this.#heartbeat = Math.max(this.#heartbeat, theirs.heartbeat)
  }

  // ---------------------------------------------------------------------------
  // key-values
  // ---------------------------------------------------------------------------

  /** Returns the key-values of a member. */
  keyValues(id: string): ReadonlyMap<string, string> {
    if (id === this.#state.context.id) return this.#own.state.values
    const entry = this.#state.table.ownerOf(id)
    return (entry === undefined ? undefined : this.#peers.get(entry))?.keyValues.values ?? new Map()
  }

  #mergeDeltas(deltas: ReadonlyArray<KeyValueDelta>): void {
    for (const delta of deltas) {
      const peer = this.#byFingerprint.get(delta.fingerprint)
      if (peer === undefined || delta.generation !== peer.generation) continue
      if (!isSignedDelta(this.#state, peer.entry, peer.keyValues, delta)) continue
      const { id } = peer.entry.state
      const changes = peer.keyValues.merge(delta)
      if (changes.length > 0) {
        this.#state.context.defer(() => {
          for (const change of changes) this.#onChange({ id, ...change })
        })
      }
    }
  }

  /**
   * Returns deltas that fit into `room` bytes. The list starts at a random member, so that each member is included in
   * one of the next messages.
   */
  #deltas(
    missing: ReadonlyArray<Missing>,
    room: number
  ): { readonly deltas: ReadonlyArray<KeyValueDelta>; readonly hasMore: boolean } {
    const deltas: Array<KeyValueDelta> = []
    let left = room
    let hasMore = false
    const start = this.#state.draw(Math.max(1, missing.length))
    for (const { peer: { fingerprint, keyValues }, since } of [...missing.slice(start), ...missing.slice(0, start)]) {
      if (keyValues === this.#own.state) signKeyValues(this.#state, keyValues)
      const waiting = keyValues.after(since)
      let count = 0
      left -= deltaOverhead
      while (left >= 0 && count < waiting.length) {
        const { key, signature, value } = waiting[count]!
        left -= keyValueOverhead + utf8Size(key) + utf8Size(value) + (signature === undefined ? 0 : signatureOverhead)
        if (left >= 0) count++
      }
      const isWhole = left >= 0
      if (!isWhole) hasMore = true
      if (!isWhole && count === 0) break
      deltas.push({
        fingerprint,
        generation: keyValues.generation,
        since,
        version: isWhole ? keyValues.version : waiting[count - 1]!.version,
        keyValues: waiting.slice(0, count)
      })
    }
    return { deltas, hasMore }
  }
}

const digestOf = ({ fingerprint, generation, heartbeat, keyValues }: Peer): Digest => ({
  fingerprint,
  generation,
  heartbeat,
  // use 0 if the known key-values belong to an earlier generation, because versions of two generations cannot be
  // compared
  version: keyValues.generation === generation ? keyValues.version : 0
})

/**
 * Compares the two nodes' versions of a member's key-values. Adds the member to `missing` if the other node is behind.
 * Returns whether this node is behind.
 *
 * @param generation the current generation of the member
 */
const compareVersions = (
  peer: Missing["peer"],
  generation: number,
  theirs: Digest,
  { missing }: Comparison
): boolean => {
  const { keyValues } = peer
  const version = keyValues.generation === generation ? keyValues.version : 0
  const since = theirs.generation === generation ? theirs.version : 0
  if (since < version) missing.push({ peer, since })
  return since > version
}

/** Makes the protocol that a node runs for `Heartbeat`. */
export const makeProtocol = (
  settings: HeartbeatSettings,
  options: NodeOptions,
  own: OwnKeyValues,
  onChange: (change: Change) => void
) =>
  gossipProtocol({
    name: "heartbeat",
    handles: ["HeartbeatRequest", "HeartbeatResponse", "KeyValueUpdate"],
    probes: ["HeartbeatRequest"],
    make: (context, previous) =>
      new GossipMachine(
        context,
        gossipSettings(settings),
        options,
        (state, verdicts) => new AccrualDetector(state, settings, verdicts, own, onChange),
        previous
      )
  })
