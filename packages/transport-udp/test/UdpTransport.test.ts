import * as Address from "@effect-gossip/core/Address"
import { Transport } from "@effect-gossip/core/Transport"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { assert, describe, it } from "@effect/vitest"
import * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Dns from "effect/net/Dns"
import * as Scope from "effect/Scope"
import * as Dgram from "node:dgram"
import { isMainThread } from "node:worker_threads"
import {
  bytes,
  eventually,
  filled,
  freeAddress,
  listen,
  live6,
  open,
  portOf,
  reasonOf,
  refused,
  tagOf,
  take,
  udp,
  untilRefused,
  withMetrics
} from "./utils.ts"

/** A name service with fixed addresses. */
const names = {
  "six-first.test": ["::1", "127.0.0.1"],
  "both.test": ["127.0.0.1", "::1", "127.0.0.2"],
  "six.test": ["::1"]
}
const withNames = Effect.provide(Dns.layerStatic({ hosts: names }))

/** A handler that responds with the request itself. */
const echo = (_from: Address.Address, request: Uint8Array) => Effect.succeed(request)

describe("options", () => {
  const bad: ReadonlyArray<readonly [option: keyof UdpTransport.Options, value: unknown]> = [
    ["port", 70_000],
    ["port", -1],
    ["port", 1.5],
    ["port", Number.NaN],
    ["port", "7946"],
    ["host", ""],
    ["host", "not a host"],
    ["host", "1.2.3.4.5"],
    ["host", "127.0.0.1:7946"],
    ["host", "fe80::1%eth0"],
    ["host", null],
    ["advertise", ""],
    ["advertise", "10.0.0.1:0"],
    ["advertise", "10.0.0.1:70000"],
    ["advertise", "not a host"],
    ["advertise", "0.0.0.0"],
    ["advertise", "[::]:7946"],
    ["advertise", "224.0.0.1"],
    ["advertise", 7],
    ["maxDatagramSize", 0],
    ["maxDatagramSize", -1],
    ["maxDatagramSize", 65_508],
    ["maxDatagramSize", Number.POSITIVE_INFINITY],
    ["maxExchangeSize", 0],
    ["maxExchangeSize", 2 ** 32],
    ["kernelReceiveBufferSize", -1],
    ["kernelSendBufferSize", 0.5],
    ["streamTimeout", 0],
    ["streamTimeout", -1],
    ["streamTimeout", Number.POSITIVE_INFINITY],
    ["streamTimeout", "soon"],
    ["maxInboundStreams", 0],
    ["maxOutboundStreams", -5]
  ]
  it.live.each(bad)(
    "an invalid option fails with an error that names the option: %s = %j",
    ([option, value]) =>
      Effect.gen(function*() {
        const reason = yield* reasonOf(open({ [option]: value }))
        assert.strictEqual(reason._tag, "InvalidOption")
        assert.include(reason.message, `option ${option}:`)
      })
  )

  it.live("options are read from Config", () =>
    Effect.gen(function*() {
      const transport = yield* Transport.pipe(
        Effect.provide(UdpTransport.layerConfig({
          host: Config.String("HOST"),
          port: Config.Port("PORT").pipe(Config.withDefault(0)),
          advertise: Config.String("ADVERTISE"),
          streamTimeout: Config.Duration("TIMEOUT")
        }))
      )
      assert.match(transport.address, /^10\.9\.8\.7:\d+$/)
    }).pipe(
      Effect.provideService(
        ConfigProvider.ConfigProvider,
        ConfigProvider.fromUnknown({ HOST: "127.0.0.1", ADVERTISE: "10.9.8.7", TIMEOUT: "3 seconds" })
      )
    ))

  it.live("options are read from Config with the option names as keys", () =>
    Effect.gen(function*() {
      const transport = yield* Effect.provide(Transport, UdpTransport.layerConfig())
      assert.match(transport.address, /^127\.0\.0\.1:\d+$/)
      assert.strictEqual(transport.maxDatagramSize, 1200)
    }).pipe(
      Effect.provideService(
        ConfigProvider.ConfigProvider,
        ConfigProvider.fromUnknown({ host: "127.0.0.1", port: "0", maxDatagramSize: "1200" })
      )
    ))

  it.live("a missing option in Config causes a ConfigError", () =>
    Effect.gen(function*() {
      const layer = UdpTransport.layerConfig({ host: Config.String("HOST"), port: Config.Port("PORT") })
      const error = yield* Effect.flip(Effect.provide(Transport, layer))
      assert.strictEqual(error._tag, "ConfigError")
    }).pipe(Effect.provideService(ConfigProvider.ConfigProvider, ConfigProvider.fromUnknown({ HOST: "127.0.0.1" }))))

  it.live("options have the documented defaults", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      assert.strictEqual(transport.maxDatagramSize, 1400)
      assert.strictEqual(transport.maxExchangeSize, 4 * 1024 * 1024)
    }))
})

describe("binding", () => {
  it.live("with port 0, the transport uses the same free port for datagrams and streams", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      yield* b.serve(echo)
      yield* a.send(b.address, bytes(1))
      assert.deepStrictEqual((yield* take(receiver, 1))[0]!.payload, bytes(1))
      assert.deepStrictEqual(yield* a.exchange(b.address, bytes(2)), bytes(2))
    }))

  it.live("with port 0, each transport gets a different port", () =>
    Effect.gen(function*() {
      const transports = yield* Effect.all(Array.from({ length: 50 }, () => open()), { concurrency: "unbounded" })
      assert.strictEqual(new Set(transports.map((transport) => transport.address)).size, 50)
    }))

  it.live("the transport uses the given port", () =>
    Effect.gen(function*() {
      const address = yield* freeAddress
      assert.strictEqual((yield* open({ port: portOf(address) })).address, address)
    }))

  it.live("binding fails if the TCP port is in use, and the error states what to do", () =>
    Effect.gen(function*() {
      const { address } = yield* listen(() => {})
      const reason = yield* reasonOf(open({ port: portOf(address) }))
      assert.strictEqual(reason._tag, "AddressInUse")
      assert.include(reason.message, `${address}/tcp is already in use`)
      assert.include(reason.message, "choose another port")
      // the UDP port is still free, so the failed transport has left no socket open
      yield* udp({ port: portOf(address) })
    }))

  it.live("binding fails if the UDP port is in use, and releases the TCP port", () =>
    Effect.gen(function*() {
      const port = (yield* udp()).address().port
      const reason = yield* reasonOf(open({ port }))
      assert.strictEqual(reason._tag, "AddressInUse")
      assert.include(reason.message, `127.0.0.1:${port}/udp is already in use`)
      yield* listen(() => {}, { port })
    }))

  it.live("binding fails for the port of another transport", () =>
    Effect.gen(function*() {
      const { address } = yield* open()
      assert.strictEqual(yield* tagOf(open({ port: portOf(address) })), "AddressInUse")
    }))

  it.live("binding fails for an address of another machine, and the error states what to do", () =>
    Effect.gen(function*() {
      const reason = yield* reasonOf(open({ host: "198.51.100.7" }))
      assert.strictEqual(reason._tag, "AddressNotAvailable")
      assert.include(reason.message, "198.51.100.7:0/tcp is not an address of this machine")
    }))

  it.live("binding fails for an unknown host name, and the error states what to do", () =>
    Effect.gen(function*() {
      const reason = yield* reasonOf(open({ host: "no-such-host.test" }))
      assert.strictEqual(reason._tag, "UnknownHost")
      assert.include(reason.message, "no-such-host.test: check its spelling")
    }).pipe(withNames))

  it.live("binding fails for a port that requires privileges, and the error states what to do", (context) =>
    Effect.gen(function*() {
      // Root may bind any port, so the process briefly switches to another user. A worker thread cannot switch users.
      if (process.getuid?.() === 0 && isMainThread) {
        yield* Effect.acquireRelease(
          Effect.sync(() => process.seteuid!(65_534)),
          () => Effect.sync(() => process.seteuid!(0))
        )
      }
      const plain = yield* Effect.exit(Effect.scoped(listen(() => {}, { port: 1 })))
      if (Exit.isSuccess(plain)) return context.skip("this machine reserves no ports")
      const reason = yield* reasonOf(open({ port: 1 }))
      assert.strictEqual(reason._tag, "PermissionDenied")
      assert.include(reason.message, "choose a port of 1024 or above")
    }))

  it.live("the transport can bind to a host name that the operating system can look up", () =>
    Effect.gen(function*() {
      const transport = yield* open({ host: "localhost" })
      yield* transport.serve(echo)
      assert.deepStrictEqual(yield* transport.exchange(transport.address, bytes(1)), bytes(1))
    }))

  it.live("the transport binds to the IPv4 address of a host name if it has one", () =>
    Effect.gen(function*() {
      assert.match((yield* open({ host: "six-first.test" })).address, /^127\.0\.0\.1:\d+$/)
    }).pipe(withNames))

  live6("uses IPv6 for ::1", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open({ host: "::1" }), yield* open({ host: "[::1]" })]
      assert.match(a.address, /^\[::1\]:\d+$/)
      const receiver = yield* b.datagrams
      yield* b.serve((from, request) => Effect.succeed(bytes(Address.parts(from).host === "::1" ? 1 : 0, ...request)))
      yield* a.send(b.address, bytes(7))
      assert.deepStrictEqual(yield* take(receiver, 1), [{ from: a.address, payload: bytes(7) }])
      assert.deepStrictEqual(yield* a.exchange(b.address, bytes(8)), bytes(1, 8))
    }))

  live6("uses both families for ::, and identifies IPv4 peers by their IPv4 address", () =>
    Effect.gen(function*() {
      const [both, v4, v6] = [yield* open({ host: "::" }), yield* open(), yield* open({ host: "::1" })]
      const receiver = yield* both.datagrams
      yield* both.serve((from) => Effect.succeed(new TextEncoder().encode(Address.parts(from).host)))
      const port = portOf(both.address)

      yield* v4.send(Address.makeUnsafe({ host: "127.0.0.1", port }), bytes(4))
      yield* v6.send(Address.makeUnsafe({ host: "::1", port }), bytes(6))
      const packets = yield* take(receiver, 2)
      assert.sameDeepMembers(packets, [
        { from: v4.address, payload: bytes(4) },
        { from: v6.address, payload: bytes(6) }
      ])

      const [receiver4, receiver6] = [yield* v4.datagrams, yield* v6.datagrams]
      yield* both.send(v4.address, bytes(44))
      yield* both.send(v6.address, bytes(66))
      assert.deepStrictEqual((yield* take(receiver4, 1))[0]!.payload, bytes(44))
      assert.deepStrictEqual((yield* take(receiver6, 1))[0]!.payload, bytes(66))

      const answer = yield* v4.exchange(Address.makeUnsafe({ host: "127.0.0.1", port }), bytes())
      assert.strictEqual(new TextDecoder().decode(answer), "127.0.0.1")
    }))
})

describe("the advertised address", () => {
  it.live("the advertised address is the bound address by default", () =>
    Effect.gen(function*() {
      assert.match((yield* open()).address, /^127\.0\.0\.1:[1-9]\d*$/)
    }))

  it.live("the advertised address has the bound port if the option `advertise` contains only a host", () =>
    Effect.gen(function*() {
      const transport = yield* open({ advertise: "10.9.8.7" })
      yield* transport.serve(echo)
      const bound = Address.makeUnsafe({ host: "127.0.0.1", port: portOf(transport.address) })
      assert.match(transport.address, /^10\.9\.8\.7:/)
      assert.deepStrictEqual(yield* transport.exchange(bound, bytes(1)), bytes(1))
    }))

  it.live("the advertised address has the port from the option `advertise`", () =>
    Effect.gen(function*() {
      assert.strictEqual((yield* open({ advertise: "10.9.8.7:1234" })).address, "10.9.8.7:1234")
      assert.strictEqual((yield* open({ advertise: "[2001:db8:0::1]:1234" })).address, "[2001:db8::1]:1234")
      assert.match((yield* open({ advertise: "2001:db8::1" })).address, /^\[2001:db8::1\]:\d+$/)
      assert.strictEqual((yield* open({ advertise: "[::ffff:10.9.8.7]:1234" })).address, "10.9.8.7:1234")
    }))

  it.live("a host name in `advertise` resolves to an address of the same family as the bound address", () =>
    Effect.gen(function*() {
      assert.strictEqual((yield* open({ advertise: "six-first.test:1234" })).address, "127.0.0.1:1234")
      assert.strictEqual((yield* open({ advertise: "six.test:1234" })).address, "[::1]:1234")
      assert.strictEqual(yield* tagOf(open({ advertise: "no-such-host.test" })), "UnknownHost")
    }).pipe(withNames))

  it.live("a transport bound to 0.0.0.0 advertises one of this host's addresses", () =>
    Effect.gen(function*() {
      const transport = yield* open({ host: "0.0.0.0" })
      assert.notInclude(transport.address, "0.0.0.0")
      yield* transport.serve(echo)
      assert.deepStrictEqual(yield* transport.exchange(transport.address, bytes(1)), bytes(1))
    }))
})

describe("resolve", () => {
  it.live("`resolve` returns a numeric address unchanged", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      for (const text of ["10.0.0.1:7946", "[::1]:7946", "[0:0:0:0:0:0:0:1]:7946"]) {
        assert.deepStrictEqual(yield* transport.resolve(Address.fromStringUnsafe(text)), [
          Address.fromStringUnsafe(text)
        ])
      }
    }))

  it.live("`resolve` returns all reachable addresses of a host name in the order that DNS returns them", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      const found = yield* transport.resolve(Address.fromStringUnsafe("both.test:7946"))
      assert.deepStrictEqual<ReadonlyArray<string>>(found, ["127.0.0.1:7946", "127.0.0.2:7946"])
    }).pipe(withNames))

  live6("returns addresses of both families to a transport on ::", () =>
    Effect.gen(function*() {
      const transport = yield* open({ host: "::" })
      const found = yield* transport.resolve(Address.fromStringUnsafe("both.test:7946"))
      assert.deepStrictEqual<ReadonlyArray<string>>(found, ["127.0.0.1:7946", "[::1]:7946", "127.0.0.2:7946"])
    }).pipe(withNames))

  it.live("`resolve` fails for a host name without a reachable address", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      for (const text of ["no-such-host.test:7946", "six.test:7946"]) {
        assert.strictEqual(yield* tagOf(transport.resolve(Address.fromStringUnsafe(text))), "UnknownHost")
      }
      yield* transport.send(transport.address, bytes(1))
    }).pipe(withNames))

  it.live("`resolve` asks the operating system by default", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      const found = yield* transport.resolve(Address.fromStringUnsafe("localhost:7946"))
      assert.isTrue(found.some((address) => address === "127.0.0.1:7946"))
    }))
})

describe("datagrams", () => {
  it.live("datagrams arrive with the address of their sender", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      yield* a.send(b.address, bytes(1, 2, 3))
      assert.deepStrictEqual(yield* take(receiver, 1), [{ from: a.address, payload: bytes(1, 2, 3) }])
    }))

  it.live("datagrams come from the bound address, and not from the advertised one", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open({ advertise: "10.9.8.7" }), yield* open()]
      const receiver = yield* b.datagrams
      yield* a.send(b.address, bytes(1))
      assert.strictEqual((yield* take(receiver, 1))[0]!.from, `127.0.0.1:${portOf(a.address)}`)
    }))

  it.live("datagrams are received as plain byte arrays with their own memory", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      yield* a.send(b.address, bytes(1))
      yield* a.send(b.address, bytes(2))
      const [one, two] = yield* take(receiver, 2)
      assert.strictEqual(Object.getPrototypeOf(one!.payload), Uint8Array.prototype)
      one!.payload.fill(9)
      assert.deepStrictEqual(two!.payload, bytes(2))
    }))

  it.live("a datagram may be empty", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      yield* a.send(b.address, bytes())
      assert.deepStrictEqual((yield* take(receiver, 1))[0]!.payload, bytes())
    }))

  it.live("a datagram can have the maximum size, and a larger one fails with TooLarge", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const receiver = yield* b.datagrams
      const reason = yield* reasonOf(a.send(b.address, filled(1401)))
      assert.deepInclude(reason, { _tag: "TooLarge", what: "datagram", size: 1401, limit: 1400 })
      yield* a.send(b.address, filled(1400))
      assert.deepStrictEqual((yield* take(receiver, 1))[0]!.payload, filled(1400))
    }))

  it.live("a datagram can have 65,507 bytes", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open({ maxDatagramSize: 65_507 }), yield* open()]
      const receiver = yield* b.datagrams
      yield* a.send(b.address, filled(65_507))
      assert.deepStrictEqual((yield* take(receiver, 1))[0]!.payload, filled(65_507))
    }))

  it.live("datagrams fail with Unreachable if the address is a host name or of the other address family", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      for (const to of ["localhost:7946", "[::1]:7946", "255.255.255.255:7946"]) {
        assert.strictEqual(yield* tagOf(transport.send(Address.fromStringUnsafe(to), bytes(1))), "Unreachable")
      }
    }))

  it.live("a datagram can be sent to a port where nothing listens", () =>
    Effect.gen(function*() {
      const [a, b, nobody] = [yield* open(), yield* open(), yield* freeAddress]
      const receiver = yield* a.datagrams
      for (let i = 0; i < 200; i++) yield* a.send(nobody, bytes(i))
      yield* Effect.sleep("20 millis")
      yield* b.send(a.address, bytes(1))
      assert.deepStrictEqual((yield* take(receiver, 1))[0]!.payload, bytes(1))
    }))

  it.live("datagrams are dropped if no receiver is open", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      yield* a.send(b.address, bytes(1))
      yield* Effect.sleep("50 millis")
      const receiver = yield* b.datagrams
      yield* a.send(b.address, bytes(2))
      assert.deepStrictEqual((yield* take(receiver, 1)).map((packet) => packet.payload[0]), [2])
    }))

  it.live("only one receiver gets datagrams at a time: the next one waits until the first one closes", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      const scope = yield* Scope.make()
      const first = yield* Scope.provide(transport.datagrams, scope)
      const second = yield* Effect.forkScoped(transport.datagrams, { startImmediately: true })
      yield* Effect.sleep("20 millis")
      assert.isUndefined(second.pollUnsafe())
      yield* Scope.close(scope, Exit.void)
      const receiver = yield* Fiber.join(second)
      yield* transport.send(transport.address, bytes(1))
      assert.strictEqual((yield* take(receiver, 1)).length, 1)
      assert.isUndefined((yield* Effect.forkChild(first.pull, { startImmediately: true })).pollUnsafe())
    }))

  it.live("datagrams fail with Closed if the socket cannot be used any more", () =>
    Effect.gen(function*() {
      const transport = yield* open()
      closeNatively(portOf(transport.address))
      assert.strictEqual(yield* tagOf(transport.send(transport.address, bytes(1))), "Closed")
    }))
})

describe("exchange", () => {
  const pair = Effect.gen(function*() {
    return [yield* open(), yield* open()] as const
  })

  for (const size of [0, 1, 1400, 65_536, 1_000_000, 4 * 1024 * 1024]) {
    it.live(`a request can get a response of ${size} bytes`, () =>
      Effect.gen(function*() {
        const [a, b] = yield* pair
        yield* b.serve((_from, request) => Effect.succeed(request.map((byte) => byte ^ 0xff)))
        const answer = yield* a.exchange(b.address, filled(size))
        assert.isTrue(Buffer.compare(answer, filled(size).map((byte) => byte ^ 0xff)) === 0)
      }))
  }

  it.live("a request fails with TooLarge if the request is above the limit, and sends nothing", () =>
    Effect.gen(function*() {
      const a = yield* open({ maxExchangeSize: 100 })
      let streams = 0
      const { address } = yield* listen(() => streams++)
      const reason = yield* reasonOf(a.exchange(address, filled(101)))
      assert.deepInclude(reason, { _tag: "TooLarge", what: "request", size: 101, limit: 100 })
      yield* Effect.sleep("20 millis")
      assert.strictEqual(streams, 0)
    }))

  it.live("a request fails with Refused if the request is above the limit of the peer", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open({ maxExchangeSize: 100 })]
      yield* b.serve(echo)
      assert.strictEqual(yield* tagOf(a.exchange(b.address, filled(2_000_000))), "Refused")
      assert.strictEqual(yield* refused("tooLarge"), 1)
    }).pipe(withMetrics))

  it.live("a request fails with TooLarge if the response is above the limit", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open({ maxExchangeSize: 100 }), yield* open({ maxExchangeSize: 100 })]
      yield* b.serve(() => Effect.succeed(filled(101)))
      const reason = yield* reasonOf(a.exchange(b.address, bytes(1)))
      assert.deepInclude(reason, { _tag: "TooLarge", what: "answer", size: 101, limit: 100 })
      assert.strictEqual(yield* refused("handler"), 1)
    }).pipe(withMetrics))

  it.live("a request fails with Unreachable if nothing listens at the address", () =>
    Effect.gen(function*() {
      const a = yield* open()
      const reason = yield* reasonOf(a.exchange(yield* freeAddress, bytes(1)))
      assert.strictEqual(reason._tag, "Unreachable")
    }))

  it.live("a request fails with Unreachable if the address is a host name or of the other address family", () =>
    Effect.gen(function*() {
      const a = yield* open()
      for (const to of ["localhost:7946", "[::1]:7946"]) {
        assert.strictEqual(yield* tagOf(a.exchange(Address.fromStringUnsafe(to), bytes(1))), "Unreachable")
      }
    }))

  it.live("a request fails with Refused if the peer has no handler", () =>
    Effect.gen(function*() {
      const [a, b] = yield* pair
      assert.strictEqual(yield* tagOf(a.exchange(b.address, bytes(1))), "Refused")
      assert.strictEqual(yield* refused("unserved"), 1)
    }).pipe(withMetrics))

  it.live("a request fails with Refused if the handler dies, throws or is interrupted; the next request succeeds", () =>
    Effect.gen(function*() {
      const [a, b] = yield* pair
      yield* b.serve((_from, request) => {
        switch (request[0]) {
          case 1:
            return Effect.die("no")
          case 2:
            return Effect.interrupt
          case 3:
            throw new Error("no")
          default:
            return Effect.succeed(request)
        }
      })
      for (const kind of [1, 2, 3]) assert.strictEqual(yield* tagOf(a.exchange(b.address, bytes(kind))), "Refused")
      assert.deepStrictEqual(yield* a.exchange(b.address, bytes(4)), bytes(4))
      assert.strictEqual(yield* refused("handler"), 3)
    }).pipe(withMetrics))

  it.live("a request fails with TimedOut if the peer sends nothing", () =>
    Effect.gen(function*() {
      const a = yield* open({ streamTimeout: "100 millis" })
      const { address, open: streams } = yield* listen((socket) => socket.resume())
      assert.strictEqual(yield* tagOf(a.exchange(address, bytes(1))), "TimedOut")
      yield* eventually("closed stream", () => streams.size, (size) => size === 0)
    }))

  it.live("a request fails with TimedOut if the peer never reads a large request, and leaves no socket", () =>
    Effect.gen(function*() {
      const a = yield* open({ streamTimeout: "100 millis", maxExchangeSize: 64 * 1024 * 1024 })
      const { address } = yield* listen((socket) => socket.pause())
      const before = sockets()
      assert.strictEqual(yield* tagOf(a.exchange(address, new Uint8Array(64 * 1024 * 1024))), "TimedOut")
      // one socket is left, because the silent peer is in the same process and keeps its end of the stream open
      yield* eventually("one socket less", sockets, (now) => now <= before + 1)
    }))

  it.live("a request fails with TimedOut if the peer sends only a byte from time to time", () =>
    Effect.gen(function*() {
      const a = yield* open({ streamTimeout: "150 millis" })
      const { address } = yield* listen((socket) => {
        socket.write(bytes(0, 0, 1, 0))
        const timer = setInterval(() => socket.write(bytes(0)), 10)
        socket.on("close", () => clearInterval(timer))
      })
      assert.strictEqual(yield* tagOf(a.exchange(address, bytes(1))), "TimedOut")
    }))

  it.live("a request fails with Refused if the response is incomplete", () =>
    Effect.gen(function*() {
      const a = yield* open()
      for (const part of [bytes(), bytes(0, 0), bytes(0, 0, 0, 3, 1, 2)]) {
        const { address } = yield* listen((socket) => socket.end(part))
        assert.strictEqual(yield* tagOf(a.exchange(address, bytes(1))), "Refused")
      }
    }))

  it.live("a request fails with Refused if the peer sends extra bytes after its response", () =>
    Effect.gen(function*() {
      const a = yield* open()
      const { address } = yield* listen((socket) => socket.end(bytes(0, 0, 0, 1, 1, 2)))
      assert.strictEqual(yield* tagOf(a.exchange(address, bytes(1))), "Refused")
    }))

  it.live("a request fails with Refused if the peer resets the stream", () =>
    Effect.gen(function*() {
      const a = yield* open()
      const { address } = yield* listen((socket) => socket.once("data", () => socket.resetAndDestroy()))
      assert.strictEqual(yield* tagOf(a.exchange(address, bytes(1))), "Refused")
    }))

  it.live("a request fails with TooLarge at once if the peer announces 4 GiB", () =>
    Effect.gen(function*() {
      const a = yield* open()
      const { address } = yield* listen((socket) => socket.write(bytes(255, 255, 255, 255)))
      const reason = yield* reasonOf(a.exchange(address, bytes(1)))
      assert.deepInclude(reason, { _tag: "TooLarge", what: "answer", size: 0xffff_ffff })
    }))

  it.live("interrupting a request closes its stream, which interrupts the handler of the peer", () =>
    Effect.gen(function*() {
      const [a, b] = yield* pair
      const started = yield* Deferred.make<void>()
      const interrupted = yield* Deferred.make<void>()
      yield* b.serve(() =>
        Deferred.succeed(started, void 0).pipe(
          Effect.andThen(Effect.never),
          Effect.onInterrupt(() => Deferred.succeed(interrupted, void 0))
        )
      )
      const asking = yield* Effect.forkChild(a.exchange(b.address, bytes(1)))
      yield* Deferred.await(started)
      yield* Fiber.interrupt(asking)
      yield* Deferred.await(interrupted).pipe(Effect.timeout("5 seconds"))
      yield* untilRefused("gone", 1)
    }).pipe(withMetrics))

  it.live("the handlers of several requests run concurrently", () =>
    Effect.gen(function*() {
      const [a, b] = yield* pair
      const all = yield* Deferred.make<void>()
      let running = 0
      yield* b.serve((_from, request) =>
        Effect.suspend(() => ++running === 20 ? Deferred.succeed(all, void 0) : Deferred.await(all)).pipe(
          Effect.as(request)
        )
      )
      const answers = yield* Effect.all(Array.from({ length: 20 }, (_, i) => a.exchange(b.address, bytes(i))), {
        concurrency: "unbounded"
      })
      assert.deepStrictEqual(answers.map((answer) => answer[0]), Array.from({ length: 20 }, (_, i) => i))
    }))

  it.live("the transport opens at most maxOutboundStreams streams at the same time", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open({ maxOutboundStreams: 3 }), yield* open()]
      let running = 0
      let most = 0
      yield* b.serve((_from, request) =>
        Effect.acquireUseRelease(
          Effect.sync(() => most = Math.max(most, ++running)),
          () => Effect.as(Effect.sleep("5 millis"), request),
          () => Effect.sync(() => running--)
        )
      )
      yield* Effect.all(Array.from({ length: 12 }, (_, i) => a.exchange(b.address, bytes(i))), {
        concurrency: "unbounded"
      })
      assert.strictEqual(most, 3)
    }))

  it.live("the transport can send a request to its own address", () =>
    Effect.gen(function*() {
      const a = yield* open()
      yield* a.serve(echo)
      assert.deepStrictEqual(yield* a.exchange(a.address, bytes(1)), bytes(1))
    }))
})

describe("serve", () => {
  it.live("only one handler is active at a time: the next one waits until the first one ends", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const scope = yield* Scope.make()
      yield* Scope.provide(b.serve(() => Effect.succeed(bytes(1))), scope)
      const second = yield* Effect.forkScoped(b.serve(() => Effect.succeed(bytes(2))), { startImmediately: true })
      assert.deepStrictEqual(yield* a.exchange(b.address, bytes()), bytes(1))
      assert.isUndefined(second.pollUnsafe())
      yield* Scope.close(scope, Exit.void)
      yield* Fiber.join(second)
      assert.deepStrictEqual(yield* a.exchange(b.address, bytes()), bytes(2))
    }))

  it.live("requests are refused when the scope of `serve` has closed, and a new handler can start", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      for (let i = 0; i < 3; i++) {
        yield* Effect.scoped(Effect.gen(function*() {
          yield* b.serve(echo)
          assert.deepStrictEqual(yield* a.exchange(b.address, bytes(i)), bytes(i))
        }))
        assert.strictEqual(yield* tagOf(a.exchange(b.address, bytes(i))), "Refused")
      }
    }))

  it.live("when the scope of `serve` closes, running handlers are interrupted and their requests are refused", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      const started = yield* Deferred.make<void>()
      let interrupted = false
      const scope = yield* Scope.make()
      yield* Scope.provide(
        b.serve(() =>
          Deferred.succeed(started, void 0).pipe(
            Effect.andThen(Effect.never),
            Effect.onInterrupt(() => Effect.sync(() => interrupted = true))
          )
        ),
        scope
      )
      const asking = yield* Effect.forkChild(tagOf(a.exchange(b.address, bytes(1))))
      yield* Deferred.await(started)
      yield* Scope.close(scope, Exit.void)
      assert.isTrue(interrupted)
      assert.strictEqual(yield* Fiber.join(asking), "Refused")
    }))

  it.live("a handler inherits the context of the fiber that called `serve`", () =>
    Effect.gen(function*() {
      const [a, b] = [yield* open(), yield* open()]
      yield* b.serve(() =>
        Effect.map(Effect.currentSpan, (span) => new TextEncoder().encode(span.name)).pipe(Effect.orDie)
      ).pipe(Effect.withSpan("serving"))
      assert.strictEqual(new TextDecoder().decode(yield* a.exchange(b.address, bytes())), "serving")
    }))
})

// -----------------------------------------------------------------------------
// open sockets of the process
// -----------------------------------------------------------------------------

const sockets = () => process.getActiveResourcesInfo().filter((name) => /^(TCP|UDP)/.test(name)).length

/** Closes a UDP socket directly, bypassing the transport that owns it. */
const closeNatively = (port: number) => {
  // only this internal function of Node.js gives access to the socket
  const handles = (process as unknown as { _getActiveHandles: () => ReadonlyArray<unknown> })._getActiveHandles()
  const socket = handles.find((handle): handle is Dgram.Socket => {
    try {
      return handle instanceof Dgram.Socket && handle.address().port === port
    } catch {
      // ignore sockets that are already closed
      return false
    }
  })
  assert.isDefined(socket)
  socket!.close()
}
