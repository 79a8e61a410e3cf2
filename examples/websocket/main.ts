/** Runs a node on WebSockets, and prints the live members whenever they change. `README.md` has the commands. */
import { Address, Membership } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, Layer, Schedule, Schema, Stream } from "effect"
import { Argument, Command } from "effect/cli"
import { isIPv4 } from "node:net"
import * as WebSocketTransport from "./WebSocketTransport.ts"

const printMembers = Membership.Membership.use(({ members }) =>
  Stream.fromEffectSchedule(members, Schedule.spaced("200 millis")).pipe(
    Stream.map((all) => all.map((member) => member.address)),
    Stream.map((addresses) => `I can see ${addresses.sort().join(", ")}`),
    Stream.changes,
    Stream.runForEach(Console.log)
  )
)

const layerNode = (address: Address.Address, seeds: ReadonlyArray<Address.Address>) =>
  NodeGossip.layer({ cluster: "websocket", discovery: "seeds", seeds }).pipe(
    Layer.provide(WebSocketTransport.layer(Address.parts(address)))
  )

const Ipv4Address = Address.AddressFromString.check(Schema.makeFilter((address) => {
  const { host } = Address.parts(address)
  return (isIPv4(host) && host !== "0.0.0.0") || "the IPv4 address of one machine, for example 127.0.0.1:7001"
}))
const addressArgument = (name: string) => Argument.String(name).pipe(Argument.withSchema(Ipv4Address))

Command.make(
  "websocket",
  { address: addressArgument("address"), seeds: Argument.variadic(addressArgument("seed")) },
  ({ address, seeds }) => Effect.provide(printMembers, layerNode(address, seeds))
).pipe(Command.run({ version: "0.1.0" }), Effect.provide(NodeServices.layer), NodeRuntime.runMain)
