/**
 * A runner announces its address and its settings in the metadata of its gossip member. This file defines that
 * metadata, and converts it to and from the `Runner` of Effect Cluster.
 */
import { isLive, type Member } from "@effect-gossip/core/Membership"
import * as Metadata from "@effect-gossip/core/Metadata"
import * as Runner from "effect/cluster/Runner"
import * as RunnerAddress from "effect/cluster/RunnerAddress"
import * as Schema from "effect/Schema"

/** The metadata of a member that hosts entities. A member without this metadata is only a client. */
export class RunnerInfo extends Metadata.Service<RunnerInfo>()("@effect-gossip/cluster/Runner", {
  value: Schema.Struct({
    host: Schema.String,
    port: Schema.Int,
    /** The groups of shards that the runner hosts. A member without groups is no runner. */
    groups: Schema.Array(Schema.String),
    /** The relative share of the shards. Two runners with the weights 2 and 1 get about 200 and 100 of 300 shards. */
    weight: Schema.Finite,
    /** The option `shardsPerGroup`. It is present as long as the member may run entities. */
    shards: Schema.optionalKey(Schema.Int),
    /** Whether the shard locks are leases. It is present together with `shards`. */
    hasLeases: Schema.optionalKey(Schema.Boolean),
    /** When the member became a runner, in milliseconds since 1970. It is absent after the runner has withdrawn. */
    since: Schema.optionalKey(Schema.Finite)
  })
}) {}

/** The content of {@link RunnerInfo}. */
export type Info = typeof RunnerInfo.valueSchema.Type

/** The metadata of a member without a running runner. It has no groups, and its other fields are placeholders. */
export const noRunner: Info = { host: "", port: 0, groups: [], weight: 0 }

export const toInfo = ({ address, groups, weight }: Runner.Runner): Info => ({
  host: address.host,
  port: address.port,
  groups,
  weight
})

/** Returns the runner of a live member. */
export const runnerOf = (info: RunnerInfo["Service"], member: Member): Runner.Runner | undefined =>
  isLive(member) ? announcedRunnerOf(info, member) : undefined

// Cache the decoded metadata, because Effect Cluster lists the runners ten times per second.
const infos = new WeakMap<Member, Info>()
const runners = new WeakMap<Member, Runner.Runner>()

/** Returns the metadata of a member, or {@link noRunner} if the member has none. */
export const infoOf = (info: RunnerInfo["Service"], member: Member): Info => {
  const known = infos.get(member)
  if (known !== undefined) return known
  const found = info.of(member)
  if (found._tag !== "Some") return noRunner
  infos.set(member, found.value)
  return found.value
}

/** Returns the runner of a member, even if the member is dead. */
export const announcedRunnerOf = (info: RunnerInfo["Service"], member: Member): Runner.Runner | undefined => {
  const known = runners.get(member)
  if (known !== undefined) return known
  const { groups, host, port, weight } = infoOf(info, member)
  const isRunner = groups.length > 0
  if (!isRunner) return undefined
  const runner = Runner.make({ address: RunnerAddress.make(host, port), groups, weight })
  runners.set(member, runner)
  return runner
}
