/** Executes the Redis commands that clients send. */
import { Quorum } from "@effect-gossip/core/ClusterBus"
import { Membership } from "@effect-gossip/core/Membership"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { ClusterState } from "./ClusterState.ts"
import { Keys } from "./Keys.ts"
import * as Resp from "./resp.ts"
import { claimOfPair, claimOfSlot, type Name, names, partnerOf, slotOf } from "./slots.ts"

/** The port on which the first node serves clients. The other nodes use the following ports. */
export const FirstPort = Context.Reference("examples/slots/FirstPort", { defaultValue: () => 7001 })
export const host = "127.0.0.1"
export const portOf = (name: Name, firstPort: number) => firstPort + names.indexOf(name)
export const busPortOf = (name: Name, firstPort: number) => portOf(name, firstPort) + 10_000

export const maxKeys = 10_000

/** Runs a command if this node serves the key. Otherwise it redirects the client, or says why no node can answer. */
const withKey = Effect.fnUntraced(
  function*(key: string, run: (entries: ReadonlyMap<string, string>) => Effect.Effect<string>) {
    const { get, isDown, self } = yield* ClusterState
    // Refuse the command without a quorum, because the majority may have replaced this primary.
    const quorum = yield* Quorum.use(({ state }) => state)
    if (quorum.status === "Lost") return Resp.error(`CLUSTERDOWN ${self} does not reach a majority of the nodes`)

    const slot = slotOf(key)
    const { primary } = claimOfSlot((yield* get).claims, slot)
    if (isDown(primary)) return Resp.error(`CLUSTERDOWN ${primary}, the primary of slot ${slot}, is down`)
    if (primary !== self) return Resp.error(`MOVED ${slot} ${host}:${portOf(primary, yield* FirstPort)}`)

    const entries = yield* Keys.use(({ entries }) => entries)
    if (entries === undefined) return Resp.error(`CLUSTERDOWN ${self} has no keys, and waits for its replica`)
    return yield* run(entries)
  }
)

const flags = { Alive: "", Suspect: ",fail?", Dead: ",fail", Left: ",fail" }

/** One line for each node, in the format of Redis. The times of the last ping and pong are always 0. */
const clusterNodes = Effect.gen(function*() {
  const { get, self } = yield* ClusterState
  const { claims } = yield* get
  const membership = yield* Membership
  const firstPort = yield* FirstPort
  return names.map((name) => {
    const { epoch, first, last, primary } = claimOfPair(claims, name)
    const status = membership.getUnsafe(name)?.status ?? "Dead"
    return [
      name,
      `${host}:${portOf(name, firstPort)}@${busPortOf(name, firstPort)}`,
      `${name === self ? "myself," : ""}${name === primary ? "master" : "slave"}${flags[status]}`,
      name === primary ? "-" : primary,
      `0 0 ${epoch}`,
      status === "Alive" ? "connected" : "disconnected",
      ...name === primary ? [`${first}-${last}`] : []
    ].join(" ") + "\n"
  }).join("")
})

/** For each range of slots: its first and last slot, its primary, and its replica unless that is down. */
const clusterSlots = Effect.gen(function*() {
  const { get, isDown } = yield* ClusterState
  const { claims } = yield* get
  const firstPort = yield* FirstPort
  const node = (name: Name) => Resp.array([Resp.bulk(host), Resp.integer(portOf(name, firstPort)), Resp.bulk(name)])
  return Resp.array(claims.map(({ first, last, primary }) => {
    const replica = partnerOf(primary)
    const nodes = isDown(replica) ? [primary] : [primary, replica]
    return Resp.array([Resp.integer(first), Resp.integer(last), ...nodes.map(node)])
  }))
})

/** The format of `INFO` and `CLUSTER INFO`: one line for each field. */
const infoReply = (fields: Record<string, string | number>) =>
  Resp.bulk(Object.entries(fields).map(([name, value]) => `${name}:${value}\r\n`).join(""))

/**
 * The reply to `INFO`. ioredis sends this command on each new connection, and waits if the server is still loading its
 * keys from a disk.
 */
const info = Effect.gen(function*() {
  const { ownClaim, self } = yield* ClusterState
  const role = (yield* ownClaim).primary === self ? "master" : "slave"
  return infoReply({ redis_version: Resp.redisVersion, redis_mode: "cluster", loading: 0, role })
})

/**
 * The reply to `CLUSTER INFO`. The state is `ok` while this node reaches a majority, even if a primary and its replica
 * are both down, because the other primaries still serve their slots.
 */
const clusterInfo = Effect.gen(function*() {
  const { currentEpoch } = yield* ClusterState.use(({ get }) => get)
  const quorum = yield* Quorum.use(({ state }) => state)
  return infoReply({
    cluster_state: quorum.status === "Lost" ? "fail" : "ok",
    cluster_known_nodes: names.length,
    cluster_current_epoch: currentEpoch
  })
})

const usage = "GET key, SET key value, DBSIZE, PING, INFO, HELLO, QUIT, " +
  "CLUSTER INFO, CLUSTER NODES, CLUSTER SLOTS, CLUSTER KEYSLOT key"

/** Executes a command, and returns the reply in RESP. */
export const execute = Effect.fnUntraced(function*(words: ReadonlyArray<string>) {
  const keys = yield* Keys
  const is = (command: string, argumentCount: number) => {
    const name = command.split(" ")
    return words.length === name.length + argumentCount && name.every((word, i) => word === words[i]!.toUpperCase())
  }
  const [, key = "", value = ""] = words

  if (is("GET", 1)) return yield* withKey(key, (entries) => Effect.succeed(Resp.bulk(entries.get(key))))
  if (is("SET", 2)) {
    return yield* withKey(key, (entries) =>
      entries.size >= maxKeys && !entries.has(key)
        ? Effect.succeed(Resp.error(`OOM a node keeps at most ${maxKeys} keys`))
        : Effect.as(keys.set(key, value), Resp.status("OK")))
  }
  if (is("DBSIZE", 0)) return Resp.integer((yield* keys.entries)?.size ?? 0)
  if (is("PING", 0)) return Resp.status("PONG")
  if (is("INFO", 0) || is("INFO", 1)) return yield* info
  if (is("CLUSTER INFO", 0)) return yield* clusterInfo
  if (is("CLUSTER SLOTS", 0)) return yield* clusterSlots
  if (is("CLUSTER NODES", 0)) return Resp.bulk(yield* clusterNodes)
  if (is("CLUSTER KEYSLOT", 1)) return Resp.integer(slotOf(words[2]!))
  // `redis-cli` also gets this error when it asks for `COMMAND DOCS` at its start. It then uses its built-in help.
  return Resp.error(`ERR unknown command or wrong arguments. This example knows: ${usage}`)
})
