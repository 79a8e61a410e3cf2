/**
 * One process: a node with real sockets and a real file. `main.ts` starts it as `server.ts NAME FIRST_PORT DIRECTORY`.
 */
import * as Gossip from "@effect-gossip/core/Gossip"
import { Membership } from "@effect-gossip/core/Membership"
import * as UdpTransport from "@effect-gossip/transport-udp/UdpTransport"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as NodeSocketServer from "@effect/platform-node/NodeSocketServer"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Stdio from "effect/Stdio"
import * as Stream from "effect/Stream"
import * as Fs from "node:fs"
import { busPortOf, execute, FirstPort, host, portOf } from "./commands.ts"
import { Keys } from "./Keys.ts"
import { layerBus, layerNode } from "./node.ts"
import * as Resp from "./resp.ts"
import { Name, names, partnerOf } from "./slots.ts"

const Arguments = Schema.Tuple([Name, Schema.FiniteFromString, Schema.String])
const [name, firstPort, directory] = Schema.decodeUnknownSync(Arguments)(process.argv.slice(2))

/**
 * Stores a value by writing a new file and renaming it, so that a killed process leaves no half-written file. Effect's
 * own store would overwrite the file in place.
 */
const Files = Layer.effect(
  KeyValueStore.KeyValueStore,
  KeyValueStore.KeyValueStore.useSync((files) => ({
    ...files,
    set: (key, value) =>
      Effect.try({
        try: () => {
          Fs.writeFileSync(`${directory}/${key}.new`, value, { flush: true })
          Fs.renameSync(`${directory}/${key}.new`, `${directory}/${key}`)
        },
        catch: (cause) => new KeyValueStore.KeyValueStoreError({ method: "set", key, message: String(cause) })
      })
  }))
).pipe(Layer.provide(KeyValueStore.layerFileSystem(directory)))

const Bus = Gossip.layer({ name, seeds: names.map((seed) => `${host}:${busPortOf(seed, firstPort)}`) }).pipe(
  Layer.provideMerge(layerBus),
  Layer.provide(UdpTransport.layer({ host, port: busPortOf(name, firstPort) })),
  // Log only errors, because otherwise all six nodes would log each change of a member.
  Layer.provide(Layer.succeed(References.MinimumLogLevel, "Error"))
)

const program = Effect.gen(function*() {
  // With `allowHalfOpen`, a client that has sent its last command still gets all replies.
  const server = yield* NodeSocketServer.make({ host, port: portOf(name, firstPort), allowHalfOpen: true })
  yield* Effect.forkScoped(server.run((socket) => Resp.serve(socket, execute)))

  const membership = yield* Membership
  yield* membership.awaitMembers(names.length)
  yield* Effect.repeat((yield* Keys).entries, { until: (keys) => keys !== undefined, schedule: Schedule.spaced(100) })
  yield* Effect.log("is ready")

  // Log only the failures of the other node of this pair, so that each failure appears once.
  const partner = partnerOf(name)
  yield* Stream.runForEach(
    membership.changes,
    (event) => {
      const isFailure = event._tag === "Suspected" || event._tag === "Died"
      if (!isFailure || event.member.id !== partner) return Effect.void
      return Effect.log(`marks ${partner} as ${event._tag === "Died" ? "FAIL" : "PFAIL"}`)
    }
  )
})

// Waits for the end of `main.ts`. Standard input closes then, even if that process is killed.
const parentEnded = Stdio.Stdio.use(({ stdin }) => Stream.runDrain(stdin))

program.pipe(
  Effect.scoped,
  Effect.provide(Layer.provideMerge(layerNode, [Bus, Files])),
  Effect.raceFirst(parentEnded),
  // Log only the message, because a port in use or a broken file needs no stack trace.
  Effect.catch((error) => {
    process.exitCode = 1
    return Effect.logError(error._tag === "SocketServerError" ? error.reason.cause : error.message)
  }),
  Effect.provideService(FirstPort, firstPort),
  Effect.provide([NodeServices.layer, Logger.layer([Logger.make(({ message }) => console.log(String(message)))])]),
  NodeRuntime.runMain
)
