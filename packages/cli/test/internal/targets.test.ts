/** These tests only parse flags and variables. They ask no node. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect } from "effect"
import { Command } from "effect/cli"
import * as Targets from "../../src/internal/targets.ts"

const parse = Effect.fnUntraced(function*(flag: string, value: string) {
  const parsed: Array<Targets.Flags> = []
  const command = Command.make("test", Targets.flags(), (flags) => Effect.sync(() => parsed.push(flags)))
  yield* Command.runWith(command, { version: "0" })([flag, value])
  return parsed[0]!
}, Effect.provide(NodeServices.layer))

const errorOf = (flag: string, value: string): Effect.Effect<string> =>
  Effect.match(parse(flag, value), {
    onSuccess: () => "accepted",
    onFailure: (error) => error._tag === "ShowHelp" ? error.errors.map(({ message }) => message).join() : error.message
  })

it.effect.each(["28471", ":28471", "http://28471", "28471/gossip", " 80 "])(
  "refuses --url %j, which has no host",
  (url) => Effect.map(errorOf("--url", url), (error) => assert.include(error, "a host before the port"))
)

it.effect.each(
  [
    ["127.0.0.1:28471", "http://127.0.0.1:28471/"],
    [" localhost:28471 ", "http://localhost:28471/"],
    ["https://1shop/gossip", "https://1shop/gossip"],
    ["[::1]:28471", "http://[::1]:28471/"]
  ] as const
)(
  "reads --url %j",
  ([url, expected]) => Effect.map(parse("--url", url), ({ urls }) => assert.strictEqual(urls[0]!.href, expected))
)

it.effect.each([["2", 2], ["0.5", 0.5], ["30s", 30], ["500ms", 0.5], ["5m", 300], ["5 seconds", 5]] as const)(
  "reads --timeout %s",
  ([text, seconds]) => Effect.map(parse("--timeout", text), ({ timeout }) => assert.strictEqual(timeout, seconds))
)

it.effect.each([["soon", "a duration such as 30s"], ["1h", "from 0.1 to 600"]] as const)(
  "refuses --timeout %s",
  ([text, expected]) => Effect.map(errorOf("--timeout", text), (error) => assert.include(error, expected))
)

it.effect("names the mistake in GOSSIP_LOCAL_DIRECTORY", () =>
  Effect.gen(function*() {
    const variables = ConfigProvider.layer(ConfigProvider.fromEnv({ env: { GOSSIP_LOCAL_DIRECTORY: "~/state" } }))
    const { error } = yield* Effect.flip(Effect.provide(Targets.localNodes, variables))
    assert.include(error, `GOSSIP_LOCAL_DIRECTORY is "~/state", but the path begins with ~`)
  }))
