import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import * as NetAddress from "effect/net/NetAddress"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import type * as Os from "node:os"
import * as addresses from "../../src/internal/addresses.ts"

const ip = NetAddress.ipFromStringUnsafe

const machine = (...entries: ReadonlyArray<readonly [address: string, internal?: boolean]>) => ({
  all: entries.map(([address, internal = false]) => ({ address, internal }) as Os.NetworkInterfaceInfo)
})

const advertised = (bound: string, available: ReturnType<typeof machine>) =>
  NetAddress.formatIp(addresses.advertisable(ip(bound), available))

const reach = (bound: string) =>
  addresses.makeRouting(NetAddress.inetAddressUnsafe(ip(bound), 1), { lookup: () => assert.fail("looked up") })

const route = (bound: string, to: string) =>
  Result.match(reach(bound).route(Address.fromStringUnsafe(to)), {
    onFailure: (reason) => reason._tag,
    onSuccess: ({ datagram, inet }) => [NetAddress.formatInet(datagram), NetAddress.formatInet(inet)]
  })

describe("advertisable", () => {
  it("the advertised address is the bound address", () => {
    assert.strictEqual(advertised("10.1.2.3", machine(["192.168.0.1"])), "10.1.2.3")
    assert.strictEqual(advertised("::1", machine(["192.168.0.1"])), "::1")
  })

  it("for 0.0.0.0, the advertised address is the first IPv4 address that is not internal", () => {
    const available = machine(["127.0.0.1", true], ["::1", true], ["fd00::2"], ["192.168.0.1"], ["10.0.0.1"])
    assert.strictEqual(advertised("0.0.0.0", available), "192.168.0.1")
    assert.strictEqual(advertised("::", available), "fd00::2")
  })

  it("the advertised address is a link-local IPv4 address only if there is no other address, and is never a link-local IPv6 address", () => {
    assert.strictEqual(advertised("0.0.0.0", machine(["169.254.7.7"], ["10.0.0.1"])), "10.0.0.1")
    assert.strictEqual(advertised("0.0.0.0", machine(["169.254.7.7"])), "169.254.7.7")
    assert.strictEqual(advertised("::", machine(["fe80::1"])), "::1")
  })

  it("for ::, the advertised address is an IPv4 address if the machine has no IPv6 address", () => {
    assert.strictEqual(advertised("::", machine(["::1", true], ["fe80::1"], ["172.17.0.2"])), "172.17.0.2")
  })

  it("the advertised address is the loopback address on a machine without a network", () => {
    assert.strictEqual(advertised("0.0.0.0", machine(["127.0.0.1", true])), "127.0.0.1")
    assert.strictEqual(advertised("::", machine()), "::1")
  })

  it("the advertised address can be determined on this machine", () => {
    assert.isFalse(NetAddress.isUnspecified(addresses.advertisable(NetAddress.ipv4Unspecified)))
  })
})

describe("fromNative", () => {
  const from = (host: string, port = 7946) => Option.getOrUndefined(addresses.fromNative(host, port))

  it("writes IPv6 addresses in brackets, and IPv4-mapped addresses as IPv4", () => {
    assert.strictEqual(from("127.0.0.1"), "127.0.0.1:7946")
    assert.strictEqual(from("::1"), "[::1]:7946")
    assert.strictEqual(from("2001:db8:0:0:0:0:0:1"), "[2001:db8::1]:7946")
    assert.strictEqual(from("::ffff:10.0.0.1"), "10.0.0.1:7946")
  })

  it("keeps the zone of a link-local address as a number", () => {
    assert.strictEqual(from("fe80::1%3"), "[fe80::1%3]:7946")
  })

  it("returns None for a source that cannot receive a response", () => {
    assert.isUndefined(from("10.0.0.1", 0))
    assert.isUndefined(from("fe80::1%no-such-interface"))
  })

  it("returns addresses in their canonical form", () => {
    for (const host of ["127.0.0.1", "::1", "::ffff:10.0.0.1", "fe80::1%3", "2001:db8::1"]) {
      const address = from(host)!
      const inet = Option.getOrThrow(addresses.toInet(Address.fromStringUnsafe(address)))
      assert.strictEqual(Option.getOrThrow(addresses.fromInet(inet)), address)
    }
  })
})

describe("route", () => {
  it("accepts only addresses of the bound family", () => {
    assert.deepStrictEqual(route("127.0.0.1", "10.0.0.1:1"), ["10.0.0.1:1", "10.0.0.1:1"])
    assert.deepStrictEqual(route("127.0.0.1", "[::ffff:10.0.0.1]:1"), ["10.0.0.1:1", "10.0.0.1:1"])
    assert.strictEqual(route("0.0.0.0", "[::1]:1"), "Unreachable")
    assert.strictEqual(route("::1", "127.0.0.1:1"), "Unreachable")
  })

  it("for ::, accepts both address families, and maps IPv4 addresses to IPv6 for datagrams", () => {
    assert.deepStrictEqual(route("::", "[::1]:1"), ["[::1]:1", "[::1]:1"])
    assert.deepStrictEqual(route("::", "10.0.0.1:1"), ["[::ffff:10.0.0.1]:1", "10.0.0.1:1"])
  })

  it("refuses host names, so that a peer cannot cause lookups", () => {
    assert.strictEqual(route("127.0.0.1", "seed.example:1"), "Unreachable")
  })

  it("refuses unspecified and multicast addresses", () => {
    for (const to of ["0.0.0.0:1", "255.255.255.255:1", "224.0.0.1:1"]) {
      assert.strictEqual(route("0.0.0.0", to), "Unreachable")
    }
    for (const to of ["[::]:1", "[ff02::1]:1"]) assert.strictEqual(route("::", to), "Unreachable")
  })

  it("keeps a limited number of parsed addresses", () => {
    const { route } = reach("127.0.0.1")
    for (let i = 0; i < 9000; i++) {
      const to = Address.fromStringUnsafe(`10.0.${i >> 8 & 255}.${i & 255}:${1 + i}`)
      assert.isTrue(Result.isSuccess(route(to)))
      assert.strictEqual(Result.getOrThrow(route(to)), Result.getOrThrow(route(to)))
    }
  })
})

it.each([
  { bound: "10.0.0.1", peer: "10.0.0.2:1", source: "10.0.0.1" },
  { bound: "fd00::1", peer: "[fd00::2]:1", source: "fd00::1" },
  { bound: "127.0.0.2", peer: "127.0.0.1:1", source: "127.0.0.2" },
  { bound: "127.0.0.1", peer: "10.0.0.2:1", source: "any address" },
  { bound: "::", peer: "10.0.0.2:1", source: "any address" }
])("a transport that is bound to $bound connects to $peer from $source", ({ bound, peer, source }) => {
  const { localAddress = "any address" } = Result.getOrThrow(reach(bound).route(Address.fromStringUnsafe(peer)))
  assert.strictEqual(localAddress, source)
})
