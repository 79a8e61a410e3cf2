import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Path from "node:path"
import { start } from "../../tests/support/processes.ts"
import { freePort } from "../../tests/support/servers/freePort.ts"

const main = Path.join(import.meta.dirname, "main.ts")

const seeing = (...addresses: Array<string>) => `^I can see ${addresses.sort().join(", ")}$`

it.live("a restarted process and a healthy one find each other while a third process is frozen", () =>
  Effect.gen(function*() {
    const freeAddress = Effect.map(freePort, (port) => `127.0.0.1:${port}`)
    const [a, b, c] = yield* Effect.all([freeAddress, freeAddress, freeAddress])
    const startAs = (name: string, address: string) => start(main, [address, c, a], { GOSSIP_NAME: name })
    const [healthy, old, frozen] = yield* Effect.all([startAs("healthy", a), startAs("old", b), startAs("frozen", c)])
    for (const { wrote } of [healthy, old, frozen]) yield* wrote(new RegExp(seeing(a, b, c), "m"))

    yield* frozen.signal("SIGSTOP")
    yield* old.signal("SIGKILL")
    yield* old.ended
    // The frozen process is a seed of the new one, so the new process keeps dialing it.
    const restarted = yield* startAs("restarted", b)
    yield* restarted.wrote(/listens at/)
    yield* Effect.all([
      restarted.wrote(new RegExp(seeing(a, b), "m")),
      healthy.wrote(new RegExp(`member restarted .*joined[^]*${seeing(a, b)}`, "m"))
    ]).pipe(Effect.timeout("30 seconds"))
    assert.notMatch(yield* healthy.output, /member restarted .* died/)
    assert.notMatch(yield* restarted.output, /member healthy .* died/)
  }).pipe(Effect.provide(NodeServices.layer)))
