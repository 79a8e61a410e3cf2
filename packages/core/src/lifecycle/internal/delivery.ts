/**
 * Gives one cargo to a member that stays.
 *
 * A node first reports itself as leaving, then gives its data, and then checks that the receiver still stays. So if the
 * receiver leaves later, its own hand-over includes the data.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { pause, within } from "../../internal/pause.ts"
import { shuffled, survey } from "../../internal/survey.ts"
import type { Kernel } from "../../node/kernel.ts"
import type { Peer } from "../../node/Protocol.ts"
import type { Cargo, Standing } from "../Lifecycle.ts"

const maxRetryDelay = 400

/** A zone counts as unreachable if none of its members answers within this many milliseconds. */
const zoneTimeout = 1000

/** Maximum number of zones to which a node gives a cargo at the same time. */
const maxConcurrentZones = 16

/** `Last`: no member stays. `Unwanted`: no member can take the cargo. `Unreachable`: the members have died. */
export type Delivery = "Delivered" | "Last" | "Unwanted" | "Unreachable"

/** Tries as long as a live member may still take the cargo. */
export const deliver = Effect.fnUntraced(
  function*(cargo: Cargo, node: Kernel, hasLeft: (id: string) => boolean): Effect.fn.Return<Delivery> {
    const failed = new Set<string>()
    const last = new Map<string, Standing>()
    const ask = (peer: Peer) => Effect.map(cargo.standingOf(peer), (standing) => ({ peer, standing }))
    const endsSurvey = ({ peer, standing }: { readonly peer: Peer; readonly standing: Standing }) =>
      standing === "Staying" && !failed.has(peer.id) || node.directory.isCutOff()
    for (let delay = 25; !node.directory.isCutOff(); delay = Math.min(maxRetryDelay, 2 * delay)) {
      const peers = yield* shuffled(node.members)
      const answers = yield* survey(peers, ask, endsSurvey)
      for (const { peer, standing } of answers) last.set(peer.id, standing)
      const staying = answers.filter(({ standing }) => standing === "Staying").map(({ peer }) => peer)
      const receiver = staying.find(({ id }) => !failed.has(id)) ?? staying[0]
      if (receiver !== undefined) {
        if ((yield* cargo.give(receiver)) && (yield* cargo.standingOf(receiver)) === "Staying") return "Delivered"
        failed.add(receiver.id)
      } else if (answers.every(({ standing }) => standing !== "Silent")) {
        const others = [...last].filter(([id, standing]) => standing !== "Leaving" && !hasLeft(id))
        if (others.length === 0) return "Last"
        return others.every(([, standing]) => standing === "Unable")
          ? "Unwanted"
          : "Unreachable"
      }
      yield* pause(delay)
    }
    return "Unreachable"
  }
)

/**
 * Gives a cargo to one member of each zone that answers. Without this, a zone would get the data only by anti-entropy,
 * which crosses the borders of zones rarely.
 */
export const deliverToZones = (cargo: Cargo, { members }: Kernel): Effect.Effect<void> =>
  Effect.suspend(() => {
    if (members.zone === undefined || members.far.size === 0) return Effect.void
    return Effect.forEach([members.near, ...members.far.values()], (zone) => deliverToZone(cargo, zone), {
      concurrency: maxConcurrentZones,
      discard: true
    })
  })

const deliverToZone = Effect.fnUntraced(function*(cargo: Cargo, zone: ReadonlyArray<Peer>) {
  const ask = (peer: Peer) => Effect.map(cargo.standingOf(peer), (standing) => ({ peer, standing }))
  const isStaying = ({ standing }: { readonly standing: Standing }) => standing === "Staying"
  const answers = yield* within(zoneTimeout, survey(yield* Random.shuffle(zone), ask, isStaying))
  const receiver = answers?.find(isStaying)?.peer
  if (receiver !== undefined) yield* cargo.give(receiver)
})
