/** One process of the example: a node on UDP with an HTTP API for the flags. */
import { ReplicaStore } from "@effect-gossip/core"
import * as Gossip from "@effect-gossip/core/Gossip"
import { Membership } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as UdpTransport from "@effect-gossip/transport-udp/UdpTransport"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Command, Flag as CliFlag } from "effect/cli"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import { HttpServer } from "effect/http"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Stdio from "effect/Stdio"
import * as Stream from "effect/Stream"
import { createServer } from "node:http"
import * as NodeModule from "node:module"
import * as Api from "./api.ts"
import { Flags } from "./flags.ts"

const port = (name: string, description: string) =>
  CliFlag.Int(name).pipe(
    CliFlag.filter((port) => port >= 0 && port <= 65_535, () => "a port, 0 to 65535"),
    CliFlag.withDescription(`${description}. Default: any free port`),
    CliFlag.withDefault(0)
  )

const flags = {
  name: CliFlag.String("name").pipe(CliFlag.withDescription("Name of the node, unique in the cluster")),
  http: port("http", "Port of the HTTP API on 127.0.0.1"),
  port: port("port", "Port of the node for UDP and TCP"),
  seeds: CliFlag.String("seed").pipe(
    CliFlag.withDescription("Address (host:port) of a running node to join. Can be repeated"),
    CliFlag.atLeast(0)
  ),
  directory: CliFlag.String("directory").pipe(
    CliFlag.withDescription("Directory for the flags. Default: the flags are only in memory"),
    CliFlag.optional
  ),
  onDamage: CliFlag.Literals("on-damage", ["fail", "recover"]).pipe(
    CliFlag.withDescription(
      "What to do if files in the directory are damaged: fail, or recover the undamaged part. Default: fail"
    ),
    CliFlag.withDefault("fail")
  ),
  attended: CliFlag.Boolean("attended").pipe(
    CliFlag.withDescription("End when the standard input closes"),
    CliFlag.withDefault(false),
    CliFlag.withHidden
  )
}

const run = Effect.fnUntraced(function*(attended: boolean) {
  const membership = yield* Membership
  const server = yield* HttpServer.HttpServer
  const { address } = yield* membership.self
  yield* Console.log(`gossip address ${address}, API at ${HttpServer.formatAddress(server.address)}`)
  // write the compile cache now, because a killed process does not write it when it ends
  yield* Effect.sync(NodeModule.flushCompileCache)
  const stdio = yield* Stdio.Stdio
  yield* (attended ? Effect.ignore(Stream.runDrain(stdio.stdin)) : Effect.never)
})

export const command = Command.make("node", flags, ({ attended, directory, http, name, onDamage, port, seeds }) => {
  const store = Option.match(directory, {
    onNone: () => ReplicaStore.layerMemory,
    onSome: (directory) => ReplicaStore.layerFileSystem({ directory, onDamage })
  })
  const Node = Flags.layer.pipe(
    Layer.provideMerge(Gossip.layer({ name, ...(seeds.length > 0 && { seeds }) })),
    Layer.provide(Swim.layer()),
    Layer.provide(store),
    Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port }))
  )
  const Server = Api.layer.pipe(
    Layer.provideMerge(NodeHttpServer.layer(createServer, {
      host: "127.0.0.1",
      port: http,
      gracefulShutdownTimeout: "1 second"
    }))
  )
  return run(attended).pipe(Effect.provide(Server), Effect.provide(Node))
}).pipe(
  Command.withDescription("Runs one node until Ctrl-C."),
  Command.withExamples([
    { command: "feature-flags node --name a --http 8081 --port 7946", description: "The first node" },
    {
      command: "feature-flags node --name b --http 8082 --seed 127.0.0.1:7946 --directory /tmp/b",
      description: "A second node, which stores the flags"
    },
    { command: `curl -X PUT -d '{"on":true}' '127.0.0.1:8081/flags/dark-mode?stable=5s'`, description: "Sets a flag" }
  ])
)
