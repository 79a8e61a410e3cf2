/** Asks this machine for its addresses, its routes and the addresses of names. Sends nothing to other nodes. */
import * as NodeDns from "@effect/platform-node/NodeDns"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Dns } from "effect/net/Dns"
import * as NetAddress from "effect/net/NetAddress"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Dgram from "node:dgram"
import { BlockList, isIP, isIPv6 } from "node:net"
import * as Os from "node:os"
import * as RealTime from "./realTime.ts"

/** Time limit of a query for addresses, such as a DNS lookup, in milliseconds. */
const answerTimeout = 3000

/** Runs a query for addresses. Returns an empty list if the query fails, or takes longer than `answerTimeout`. */
export const orEmpty = <E>(question: Effect.Effect<ReadonlyArray<string>, E>): Effect.Effect<ReadonlyArray<string>> =>
  Effect.raceFirst(Effect.orElseSucceed(question, () => []), Effect.as(RealTime.sleep(answerTimeout), []))

/** Applies a test for IP addresses to a text. Ignores a zone such as `%eth0`. The result for a host name is false. */
const forText = (test: (ip: NetAddress.IpAddress) => boolean) => (text: string): boolean => {
  const parsed = NetAddress.ipFromString(text.replace(/%.*/, ""))
  return Result.isSuccess(parsed) && test(parsed.success)
}

export const isUnspecified = forText(NetAddress.isUnspecified)

export const isLoopback = forText(NetAddress.isLoopback)

export const isLinkLocal = forText(NetAddress.isLinkLocal)

/** An address such as `::ffff:10.0.0.1` does not count, because it stands for an IPv4 address. */
export const needsIpv6 = forText((ip) => NetAddress.isIpv6Address(NetAddress.toCanonical(ip)))

export const isPrivate = forText((ip) =>
  NetAddress.isIpv4Address(ip) ? NetAddress.isPrivate(ip) : NetAddress.isUniqueLocal(ip)
)

/** Sorts IPv4 before IPv6. */
export const byFamily = (a: string, b: string): number => isIP(a) - isIP(b)

/** Lists the interfaces of this machine. Returns `None` in a sandbox such as systemd's `RestrictAddressFamilies`. */
const listInterfaces = Option.liftThrowable(() => Object.entries(Os.networkInterfaces()))

/** Returns true if this machine can list its interfaces, and none of them has this address. */
export const isForeign = (ip: string): boolean =>
  Option.exists(
    listInterfaces(),
    (interfaces) => interfaces.flatMap(([, addresses = []]) => addresses).every(({ address }) => address !== ip)
  )

export interface OwnAddress {
  readonly ip: string
  /** True if other machines usually cannot reach this address, for example because it belongs to Docker's bridge. */
  readonly isInternal: boolean
}

/** Matches the names of the interfaces that lead to the containers and virtual machines of this machine. */
const containerBridge = /^(docker|podman|virbr|cni|br-[\da-f]{12})/

/**
 * Returns the addresses of this machine, except loopback and link-local IPv6 addresses. The list is empty in a sandbox
 * that forbids listing the interfaces.
 */
export const ownAddresses = Effect.sync(() => {
  const found: Array<OwnAddress> = []
  for (const [name, addresses = []] of Option.getOrElse(listInterfaces(), () => [])) {
    for (const { address: ip, internal } of addresses) {
      if (isLoopback(ip) || (isIPv6(ip) && isLinkLocal(ip))) continue
      found.push({ ip, isInternal: internal || isLinkLocal(ip) || containerBridge.test(name) })
    }
  }
  return found
})

/** Returns the addresses of a name or of an IP address. Like the transport, it uses the `Dns` service if there is one. */
export const lookup = Effect.fnUntraced(function*(host: string) {
  if (isIP(host) !== 0) return [host]
  const layer = Option.match(yield* Effect.serviceOption(Dns), {
    onNone: () => NodeDns.layer,
    onSome: Layer.succeed(Dns)
  })
  const found = Effect.provide(Dns.use((dns) => dns.lookup(host)), layer)
  return yield* orEmpty(Effect.map(found, (ips) => ips.map((ip) => NetAddress.formatIp(NetAddress.toCanonical(ip)))))
})

/**
 * Returns the address of this machine that has the longest prefix in common with `target`. Returns `undefined` if no
 * address has at least 8 bits in common with it.
 */
const nearestTo = Effect.fnUntraced(function*(target: string) {
  const family = isIPv6(target) ? "ipv6" : "ipv4"
  const own = (yield* ownAddresses).map(({ ip }) => ip).filter((ip) => isIP(ip) === isIP(target))
  for (let bits = family === "ipv6" ? 128 : 32; bits >= 8; bits--) {
    const subnet = new BlockList()
    subnet.addSubnet(target, bits, family)
    const nearest = own.find((ip) => subnet.check(ip, family))
    if (nearest !== undefined) return nearest
  }
  return undefined
})

/** The port of the discard protocol. Any port would do, because nothing is sent. */
const discardPort = 9

/** Connects a UDP socket. This sends nothing, and only makes the kernel select a route and a source address. */
const connect = (socket: Dgram.Socket, target: string) =>
  new Promise<void>((resolve, reject) => {
    socket.on("error", reject)
    socket.bind({ port: 0, exclusive: true }, () => socket.once("connect", resolve).connect(discardPort, target))
  })

/** Returns the address from which this machine sends to `target`, or `undefined` if it has no route. */
export const sourceFor = (target: string): Effect.Effect<string | undefined> =>
  Effect.acquireUseRelease(
    Effect.try(() => Dgram.createSocket(isIPv6(target) ? "udp6" : "udp4")),
    (socket) => Effect.tryPromise(() => connect(socket, target).then(() => socket.address().address)),
    (socket) => Effect.ignore(Effect.try(() => socket.close()))
  ).pipe(
    // Deno does not really connect the socket, and reports `0.0.0.0` or `::`. Guess the address in that case.
    Effect.flatMap((ip) => isUnspecified(ip) ? nearestTo(target) : Effect.succeed(ip)),
    Effect.orElseSucceed(() => undefined)
  )
