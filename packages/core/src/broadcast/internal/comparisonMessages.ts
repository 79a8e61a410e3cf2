/** Reads and sends the messages of a comparison, which `antiEntropy.ts` shows. `reconciliation/ranges.ts` explains ranges. */
import type { Address } from "../../Address.ts"
import { keyOf } from "../../internal/collections/idMap.ts"
import { rotateAtRandom } from "../../internal/numbers/random.ts"
import type { ItemIndex } from "../../reconciliation/itemIndex.ts"
import { packRanges, type Path, type Range, rangeSize, unpackRanges } from "../../reconciliation/messages.ts"
import { compare, describe, few, root } from "../../reconciliation/ranges.ts"
import type { ComparedAges } from "./comparedAges.ts"
import type { Environment } from "./environment.ts"
import type * as Wire from "./messages.ts"
import type { PendingRequests } from "./pull/pendingRequests.ts"
import { idOf } from "./rumorStore.ts"
import type { Counts } from "./strategies/spreadCounts.ts"

export type RumorDigest = typeof Wire.RumorDigest.Type

/** Whether the sender of a digest `wants` the rumors that it lacks, and whether it `offers` those that its peer lacks. */
type Direction = Pick<RumorDigest, "wants" | "offers">

/**
 * The first digest lists the rumor ids if there are at most this many, so that the peer can answer with rumors at once.
 * The same limit applies to each range in the digest with which a new node pulls.
 */
const maxInlineIds = 32

/** Upper bound for the size of a digest without its ranges, in bytes. */
const maxDigestSize = 54

/**
 * Maximum number of ranges in an answer. These ranges need about 9 kB. The remaining ranges are left to a later
 * comparison.
 */
const maxRanges = 64

/** The rumors that only the peer has, and the ranges that contain them. */
interface RemoteOnly {
  readonly ids: Array<number>
  readonly paths: Set<Path>
}

/**
 * Compares the ranges of a peer's digest with the rumors of this node. Returns the ids that only this node has
 * (`localOnly`), those that only the peer has (`remoteOnly`), and the ranges to compare next (`unresolved`). Skips the
 * remaining ranges if the digest costs too much CPU time.
 */
export const findDifferences = (settled: ItemIndex<number>, ranges: Uint8Array) => {
  const localOnly: Array<number> = []
  const remoteOnly: RemoteOnly = { ids: [], paths: new Set() }
  const unresolved: Array<Path> = []
  const isOverBudget = settled.budget()
  for (const range of unpackRanges(ranges) ?? []) {
    if (isOverBudget()) break
    if (range._tag !== "Hashes" && range._tag !== "Items") continue
    compare(settled, range, {
      remoteOnly: (high, low, path) => {
        remoteOnly.ids.push(idOf(high, low))
        remoteOnly.paths.add(path)
      },
      localOnly: (path, theirs) =>
        settled.forEachIn(path, (high, low) => {
          if (!theirs.has(keyOf(high, low))) localOnly.push(idOf(high, low))
        }),
      unknown: (path) => unresolved.push(path)
    })
  }
  return { localOnly, remoteOnly, unresolved }
}

/** Sends the digests, rumors and requests of a comparison. */
export class ComparisonSender {
  readonly #environment: Environment
  readonly #requests: PendingRequests
  readonly #ages: ComparedAges
  readonly #counts: Counts

  constructor(environment: Environment, requests: PendingRequests, ages: ComparedAges) {
    this.#environment = environment
    this.#requests = requests
    this.#ages = ages
    this.#counts = environment.counts.of("anti-entropy")
  }

  /** Opens a comparison with the checksum of the settled rumors. If these are few, the digest also lists their ids. */
  sendFirstDigest(to: Address, settled: ItemIndex<number>, direction: Direction): void {
    const paths = settled.size <= maxInlineIds ? [root] : []
    this.sendDigest(to, settled, paths, direction, maxInlineIds)
  }

  /**
   * Sends the checksum of the settled rumors, and describes the ranges at these `paths`. A range with at most `maxIds`
   * rumors is described by their ids, and a larger one by the hashes of its 16 parts. Sends several messages if the ranges
   * do not fit into one datagram.
   */
  sendDigest(to: Address, settled: ItemIndex<number>, paths: Array<Path>, direction: Direction, maxIds = few): void {
    const { context, sender } = this.#environment
    const { count, low } = settled.checksum
    const { maxAge } = this.#ages
    const ranges = this.#chooseRanges(paths).map((path) => describe(settled, path, maxIds))
    for (const some of splitBySize(ranges, context.maxDatagramSize - maxDigestSize)) {
      sender.send(to, {
        _tag: "RumorDigest",
        count,
        hash: low,
        ...direction,
        ...(maxAge === undefined ? undefined : { maxAge }),
        ...(some.length === 0 ? undefined : { ranges: packRanges(some) })
      }, this.#counts)
    }
  }

  /** Sends all settled rumors, whether or not the peer has them. */
  pushAll(to: Address, settled: ItemIndex<number>): void {
    const ids: Array<number> = []
    settled.forEachIn(root, (high, low) => ids.push(idOf(high, low)))
    this.#sendRumors(to, ids)
  }

  /** Sends the rumors that the peer lacks, except those that are too young or too old for it (`comparedAges.ts`). */
  push(to: Address, ids: ReadonlyArray<number>, peerMaxAge: number | undefined): void {
    this.#sendRumors(to, ids.filter((id) => this.#ages.isWanted(id, peerMaxAge)))
  }

  /**
   * Asks the peer for the rumors that this node lacks, normally by their ids. But a new node does not want the rumors from
   * before its start (`comparedAges.ts`), and an id does not show the age. So such a node sends another digest of the
   * ranges, which states its maximum age.
   */
  pull(from: Address, settled: ItemIndex<number>, { ids, paths }: RemoteOnly): void {
    if (ids.length === 0) return
    const isNewNode = this.#ages.maxAge !== undefined
    if (isNewNode) this.sendDigest(from, settled, [...paths], { wants: true, offers: false }, maxInlineIds)
    else this.#requests.add(from, { small: ids.filter(isId), large: [], isRepair: true })
  }

  /**
   * Chooses at most `maxRanges` consecutive ranges, beginning at a random one. Under load, the first ranges always
   * differ, so a fixed start would never reach the later ones.
   */
  #chooseRanges(paths: ReadonlyArray<Path>): ReadonlyArray<Path> {
    if (paths.length <= maxRanges) return paths
    return rotateAtRandom(this.#environment.context.random, paths).slice(0, maxRanges)
  }

  /** Sends the rumors with these ids, if the store still holds them. */
  #sendRumors(to: Address, ids: ReadonlyArray<number>): void {
    const { sender, store } = this.#environment
    const rumors = []
    for (const id of ids) {
      const held = store.get(id)
      if (held !== undefined) rumors.push({ rumor: held.rumor, counts: this.#counts })
    }
    sender.respond(to, rumors, this.#counts, { repair: true })
  }
}

/** Divides ranges into groups of at most `maxSize` bytes. Without ranges, the result is one empty group. */
const splitBySize = (ranges: ReadonlyArray<Range>, maxSize: number): ReadonlyArray<ReadonlyArray<Range>> => {
  const groups: Array<Array<Range>> = [[]]
  let size = 0
  for (const range of ranges) {
    if (size > 0 && size + rangeSize(range) > maxSize) {
      groups.push([])
      size = 0
    }
    groups.at(-1)!.push(range)
    size += rangeSize(range)
  }
  return groups
}

// a faulty peer can send numbers that are too large to be rumor ids, so ignore those
const isId = (id: number): boolean => id <= Number.MAX_SAFE_INTEGER
