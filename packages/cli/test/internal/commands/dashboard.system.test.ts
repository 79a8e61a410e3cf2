/** The commands that serve the dashboard, as processes, with a real browser. */
import { NodeGossip } from "@effect-gossip/node"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import * as Path from "node:path"
import { hasBrowser, launchBrowser } from "../../../../../tests/support/browser.ts"
import { startCommand } from "../../../../../tests/support/processes.ts"
import { freePort } from "../../../../../tests/support/servers/freePort.ts"

const token = "the-token-of-production"

const serve = Effect.fnUntraced(function*(...args: ReadonlyArray<string>) {
  const main = Path.join(import.meta.dirname, "../../../src/internal/main.ts")
  const command = yield* startCommand(process.execPath, [main, ...args], { env: { GOSSIP_HTTP_TOKEN: token } })
  const [, link] = yield* command.wrote(/(http:\S+)\s/)
  const headers = { authorization: `Bearer ${token}` }
  assert.strictEqual((yield* Effect.promise(() => fetch(new URL("/api/overview", link), { headers }))).status, 401)
  return { link: link!, stop: Effect.andThen(command.signal("SIGINT"), command.ended) }
})

it.live.runIf(hasBrowser)(
  "the browser gets a new token for each run, and never that of the nodes",
  () =>
    Effect.gen(function*() {
      const [httpPort, port] = [yield* freePort, yield* freePort]
      yield* Layer.build(Layer.provide(NodeGossip.layer({ httpPort, httpToken: token }), Logger.layer([])))
      const browser = yield* launchBrowser
      const page = yield* Effect.promise(() => browser.newPage())
      const sent = new Set<string | undefined>()
      page.on("request", (request) => request.url().includes("/api/") && sent.add(request.headers()["authorization"]))
      const sees = (text: string) => Effect.promise(() => page.getByText(text).first().waitFor())
      const dashboard = serve("dashboard", "--url", `127.0.0.1:${httpPort}`, "--port", String(port))

      const first = yield* dashboard
      yield* Effect.promise(() => page.goto(first.link))
      yield* sees("Members")
      yield* first.stop
      const second = yield* dashboard
      yield* sees("open the link that it has printed")
      yield* Effect.promise(() => page.goto(second.link))
      yield* sees("Members")
      assert.deepStrictEqual([...sent], [first, second].map(({ link }) => `Bearer ${link.split("#token=")[1]}`))
    }).pipe(Effect.provide(NodeServices.layer))
)

it.live("the page of `dev` does not accept the token of the nodes", () =>
  serve("dev", "-n", "1", "--dashboard-port", "0", Path.join(import.meta.dirname, "../../fixtures/node.ts")).pipe(
    Effect.flatMap(({ stop }) => stop),
    Effect.provide(NodeServices.layer)
  ))
