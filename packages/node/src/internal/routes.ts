/** Asks this machine for its addresses, its routes and the addresses of names. Sends nothing to other nodes. */
import * as NodeDns from "@effect/platform-node/NodeDns"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Dns } from "effect/net/Dns"
import * as NetAddress from "effect/net/NetAddress"
import * as Option from "effect/Option"
import * as Dgram from "node:dgram"
import { BlockList, isIP, isIPv6 } from "node:net"
import * as Os from "node:os"
import { setTimeout } from "node:timers/promises"

/** Time that a name service or an extension has for its answer, in milliseconds. */
const answerTimeout = 3000

/** Sleeps in real time. Unlike `Effect.sleep`, it also ends if the program uses a `TestClock`. */
export const sleep = (millis: number) => Effect.promise((signal) => setTimeout(millis, undefined, { signal }))

/** Runs a query for addresses. Returns an empty list if the query fails, or takes longer than `answerTimeout`. */
export const orNone = <E>(question: Effect.Effect<ReadonlyArray<string>, E>): Effect.Effect<ReadonlyArray<string>> =>
  Effect.raceFirst(Effect.orElseSucceed(question, () => []), Effect.as(sleep(answerTimeout), []))

export const isUnspecified = (ip: string): boolean => isIP(ip) !== 0 && /^[0.:]+$/.test(ip)

export const isLoopback = (ip: string): boolean => ip === "::1" || ip.startsWith("127.")

export const isLinkLocal = (ip: string): boolean => /^(169\.254\.|fe[89ab].:)/.test(ip)

export const isPrivate = (ip: string): boolean => /^(10\.|172\.(1[6-9]|2\d|3[01])\.|192\.168\.|f[cd]..:)/.test(ip)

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

/**
 * Returns the addresses of this machine, except loopback and link-local IPv6 addresses. The list is empty in a sandbox
 * that forbids listing the interfaces.
 */
export const ownAddresses = Effect.sync(() => Option.getOrElse(listInterfaces(), () => [])).pipe(
  Effect.map((interfaces) =>
    interfaces.flatMap(([name, addresses = []]) =>
      addresses.filter(({ address }) => !isLoopback(address) && !(isIPv6(address) && isLinkLocal(address))).map((
        { address, internal }
      ) => ({
        ip: address,
        /**
         * True if other machines usually cannot reach this address, for example because it belongs to Docker's bridge.
         */
        isInternal: internal || isLinkLocal(address) || /^(docker|podman|virbr|cni|br-[\da-f]{12})/.test(name)
      }))
    )
  )
)

/** Returns the addresses of a name or of an IP address. Like the transport, it uses the `Dns` service if there is one. */
export const lookup = Effect.fnUntraced(function*(host: string) {
  if (isIP(host) !== 0) return [host]
  const layer = Option.match(yield* Effect.serviceOption(Dns), {
    onNone: () => NodeDns.layer,
    onSome: Layer.succeed(Dns)
  })
  const found = Effect.provide(Dns.use((dns) => dns.lookup(host)), layer)
  return yield* orNone(Effect.map(found, (ips) => ips.map((ip) => NetAddress.formatIp(NetAddress.toCanonical(ip)))))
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

/** Returns the address from which this machine sends to `target`, or `undefined` if it has no route. */
export const sourceFor = (target: string): Effect.Effect<string | undefined> =>
  Effect.acquireUseRelease(
    Effect.try(() => Dgram.createSocket(isIPv6(target) ? "udp6" : "udp4")),
    // Connecting a UDP socket sends nothing. It only makes the kernel select a route and a source address.
    (socket) =>
      Effect.tryPromise(() =>
        new Promise<void>((resolve, reject) =>
          socket.on("error", reject).bind(
            { port: 0, exclusive: true },
            () => socket.once("connect", resolve).connect(9, target)
          )
        ).then(() => socket.address().address)
      ),
    (socket) => Effect.ignore(Effect.try(() => socket.close()))
  ).pipe(
    // Deno does not really connect the socket, and reports `0.0.0.0` or `::`. Guess the address in that case.
    Effect.flatMap((ip) => isUnspecified(ip) ? nearestTo(target) : Effect.succeed(ip)),
    Effect.orElseSucceed(() => undefined)
  )
