import { assert, describe, it } from "@effect/vitest"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Effect from "effect/Effect"
import { HttpServer } from "effect/http/HttpServer"
import * as HttpServerRequest from "effect/http/HttpServerRequest"
import * as HttpServerResponse from "effect/http/HttpServerResponse"
import * as NetAddress from "effect/net/NetAddress"
import { onTestFinished, vi } from "vitest"
import { LocalMachine } from "../../../src/node/localMachine.ts"
import * as GossipHttp from "../../../src/observability/GossipHttp.ts"

const token = "0123456789abcdef"
const bearer = { authorization: `Bearer ${token}` }
const login = { authorization: `Basic ${btoa(`ada:${token}`)}` }
const loopback = "127.0.0.1:80"
const all = "0.0.0.0:80"

/** Returns the status of a read and of a write. */
const ask = Effect.fnUntraced(function*(listener: string, options: GossipHttp.GuardOptions, headers: object = {}) {
  const address = listener.startsWith("/")
    ? NetAddress.unixPathAddress(listener)
    : NetAddress.inetAddressFromStringUnsafe(listener)
  const guard = yield* Effect.provideService(GossipHttp.makeGuard(options), HttpServer, {
    address,
    serve: () => Effect.void
  })
  const request = new Request("http://localhost/", { headers: { host: "localhost:80", ...headers } })
  const responses = yield* Effect.provideService(
    Effect.forEach([guard.read, guard.write], (check) => check(Effect.succeed(HttpServerResponse.text("")))),
    HttpServerRequest.HttpServerRequest,
    HttpServerRequest.fromWeb(request)
  )
  return responses.map(({ status }) => status)
})

const cases: Record<string, [...Parameters<typeof ask>, expected: [read: number, write: number]]> = {
  "loopback allows only reading without a token": [loopback, {}, {}, [200, 403]],
  "loopback of IPv6 allows reading": ["[::1]:80", {}, { host: "[::1]:80" }, [200, 403]],
  "loopback refuses a rebound DNS name": [loopback, {}, { host: "127.0.0.1.evil.example" }, [403, 403]],
  "loopback refuses a request through a proxy": [loopback, {}, { "x-forwarded-for": "10.0.0.1" }, [403, 403]],
  "loopback refuses another origin": [loopback, {}, { origin: "http://localhost:81" }, [403, 403]],
  "loopback refuses a script of another site": [loopback, {}, { "sec-fetch-site": "same-site" }, [403, 403]],
  "a link from another site may read": [
    loopback,
    {},
    { "sec-fetch-site": "cross-site", "sec-fetch-dest": "document" },
    [200, 403]
  ],
  "loopback needs the token if it has one": [loopback, { token }, {}, [401, 401]],
  "another listener refuses a loopback `Host`": [all, {}, {}, [403, 403]],
  "the bearer token allows everything": [all, { token }, { ...bearer, host: "a.example", via: "proxy" }, [200, 200]],
  "a wrong token allows nothing": [all, { token }, { authorization: `Bearer ${token}0` }, [401, 401]],
  "the login of a browser allows only reading": [all, { token }, login, [200, 401]],
  "another site cannot use the login": [all, { token }, { ...login, "sec-fetch-site": "cross-site" }, [403, 403]],
  "a Unix socket needs a token": ["/run/app.sock", {}, {}, [403, 403]],
  "a private socket allows everything": ["/run/app.sock", { privateSocket: true }, {}, [200, 200]],
  "`privateSocket` does not open a port": [all, { privateSocket: true }, {}, [403, 403]]
}

describe("GossipHttp.makeGuard", () => {
  for (const [title, [listener, options, headers, expected]] of Object.entries(cases)) {
    it.effect(title, () => Effect.map(ask(listener, options, headers), (got) => assert.deepStrictEqual(got, expected)))
  }

  it.effect.each([
    { NODE_ENV: "production" },
    { NODE_ENV: "staging" },
    { NODE_ENV: "development", FLY_MACHINE_ID: "1" }
  ])(
    "with %o, loopback needs a token unless the server is dedicated, because a proxy can look like a local user",
    (env) =>
      Effect.gen(function*() {
        assert.deepStrictEqual(yield* ask(loopback, {}), [403, 403])
        assert.deepStrictEqual(yield* ask(loopback, { token }, bearer), [200, 200])
        assert.deepStrictEqual(yield* ask(loopback, { dedicated: true }), [200, 403])
      }).pipe(Effect.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env }))))
  )

  it.effect("without NODE_ENV, loopback needs a token unless the server is dedicated", () =>
    Effect.gen(function*() {
      vi.stubEnv("NODE_ENV", undefined)
      onTestFinished(() => {
        vi.unstubAllEnvs()
      })
      assert.deepStrictEqual(yield* ask(loopback, {}), [403, 403])
      assert.deepStrictEqual(yield* ask(loopback, { token }, bearer), [200, 200])
      assert.deepStrictEqual(yield* ask(loopback, { dedicated: true }), [200, 403])
      vi.stubEnv("NODE_ENV", "development")
      assert.deepStrictEqual(yield* ask(loopback, {}), [200, 403])
    }).pipe(Effect.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env: {} })))))

  it.effect("loopback needs a token in development too, if other machines can reach the node", () =>
    Effect.map(
      Effect.provideService(ask(loopback, {}), LocalMachine, { isOnNetwork: true }),
      (statuses) => assert.deepStrictEqual(statuses, [403, 403])
    ))

  it.effect("ignores a line break after GOSSIP_HTTP_TOKEN, and refuses an empty or short value", () =>
    Effect.gen(function*() {
      const make = (GOSSIP_HTTP_TOKEN: string) =>
        Effect.provide(
          GossipHttp.makeGuard(),
          ConfigProvider.layer(ConfigProvider.fromEnv({ env: { GOSSIP_HTTP_TOKEN } }))
        )
      yield* make(`${token}\n`)
      for (const value of ["", "\n", "short"]) {
        assert.include((yield* Effect.flip(make(value))).message, "GOSSIP_HTTP_TOKEN")
      }
    }))

  it.effect("reads the token from GOSSIP_HTTP_TOKEN", () =>
    Effect.gen(function*() {
      assert.deepStrictEqual(yield* ask(all, {}, bearer), [200, 200])
    }).pipe(Effect.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env: { GOSSIP_HTTP_TOKEN: token } })))))

  it.effect("refuses a short token without showing it", () =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(GossipHttp.makeGuard({ token: "hunter2" }))
      assert.include(message, "16 to 512")
      assert.notInclude(message, "hunter2")
    }))
})
