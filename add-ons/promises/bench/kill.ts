/**
 * The time from `kill -9` of one of three socket.io servers until `fetchSockets` and a broadcast with acknowledgements
 * have completed at another one. Both start right after the kill.
 */
import { Effect, Random } from "effect"
import { io as connectTo } from "socket.io-client"
import type { Build } from "../../../lab/src/shared/builds.ts"
import type { Check } from "../../../lab/src/shared/checks.ts"
import { processes, type Report } from "./orders.ts"
import { startServers } from "./servers.ts"

/** Upper bound for the slowest kill. */
const targetMillis = 2000

const clientsPerServer = 5

/** Connects a client that acknowledges each question, until the scope closes. */
const connect = Effect.fnUntraced(function*(port: number) {
  const options = { transports: ["websocket"], forceNew: true, reconnection: false }
  const client = yield* Effect.acquireRelease(
    Effect.sync(() => connectTo(`http://127.0.0.1:${port}`, options)),
    (client) => Effect.sync(() => client.close())
  )
  client.on("question", (acknowledge) => acknowledge("yes"))
  yield* Effect.callback<void>((resume) => {
    client.once("connect", () => resume(Effect.void))
    client.once("connect_error", (error) => resume(Effect.die(error)))
  })
})

const hasAllClientsOf = (servers: number, { answers }: Report): boolean =>
  answers?.sockets === servers * clientsPerServer && answers.acknowledgements === servers * clientsPerServer

/** Starts a new cluster, and kills its last server. */
const killOne = Effect.fnUntraced(function*(build: Build) {
  const { askAll, askFirst } = yield* startServers(build, "gossip")
  const servers = yield* askAll({})
  for (const { port } of servers) yield* Effect.replicateEffect(connect(port), clientsPerServer)
  const before = yield* askFirst({ request: true })
  // let the cluster become idle, and kill at a random point of the probe interval
  yield* Effect.sleep(yield* Random.nextIntBetween(3000, 4000))
  const killedAt = performance.now()
  process.kill(servers.at(-1)!.pid, "SIGKILL")
  const after = yield* askFirst({ request: true })
  return {
    millis: Math.round(performance.now() - killedAt),
    isComplete: hasAllClientsOf(processes, before) && hasAllClientsOf(processes - 1, after)
  }
}, Effect.scoped)

export const measure = Effect.fnUntraced(function*(build: Build, kills: number) {
  const results = yield* Effect.replicateEffect(killOne(build), kills)
  const millis = results.map((result) => result.millis)
  const incomplete = results.filter((result) => !result.isComplete).length
  const checks: ReadonlyArray<Check> = [
    {
      title: "slowest answers after kill -9",
      value: Math.max(...millis),
      unit: "ms",
      atMost: targetMillis,
      note: `all kills: ${millis.join(", ")}`
    },
    { title: "with missing answers", value: incomplete, unit: "kills", atMost: 0 }
  ]
  return { checks, millis, incomplete, targetMillis }
})
