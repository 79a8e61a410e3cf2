import { Effect, Number as Numbers, Schema } from "effect"
import { run, startCommand } from "../processes.ts"
import { freePort } from "./freePort.ts"

export class RedisMissing extends Schema.TaggedError<RedisMissing>()("RedisMissing", {}) {
  override get message() {
    return "redis-server is missing: on Debian run `apt-get install redis-server`"
  }
}

/** Runs a Redis server without persistence until the scope closes. */
export const startRedis = Effect.gen(function*() {
  const port = String(yield* freePort)
  const server = yield* Effect.mapError(
    startCommand("redis-server", ["--port", port, "--bind", "127.0.0.1", "--save", ""]),
    () => new RedisMissing()
  )
  yield* server.wrote(/Ready to accept/)
  const cpuMicros = Effect.map(
    run("redis-cli", ["-p", port, "info", "cpu"]),
    (info) =>
      1e6 * Numbers.sumAll(Array.from(info.matchAll(/used_cpu_(?:sys|user):(\S+)/g), ([, seconds]) => Number(seconds)))
  )
  return { ...server, url: `redis://127.0.0.1:${port}`, cpuMicros }
})
