import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem } from "effect"
import { FetchHttpClient, HttpClient } from "effect/http"
import { startCommand } from "../../../tests/support/processes.ts"

it.live("a stopping process finishes its job, and another cluster takes none", () =>
  Effect.gen(function*() {
    const cwd = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
    const startServer = Effect.fnUntraced(function*(cluster: string) {
      const env = { PORT: "0", BUILD_TIME: "8 seconds", GOSSIP_LOCAL_DIRECTORY: cwd, GOSSIP_CLUSTER: cluster }
      const server = yield* startCommand(process.execPath, [`${import.meta.dirname}/main.ts`], { cwd, env })
      const [, url] = yield* server.wrote(/Listening on (\S+)\s/)
      return { ...server, url }
    })

    const staging = yield* startServer("farm-staging")
    const first = yield* startServer("farm")
    for (const commit of "abc") yield* HttpClient.post(`${first.url}/builds/${commit}`)
    yield* first.wrote(/(compiling .*){3}/s)
    // The fourth job waits, because a process has three workers.
    yield* HttpClient.post(`${first.url}/builds/d`)
    yield* first.signal("SIGTERM")
    yield* first.ended

    const second = yield* startServer("farm")
    yield* second.wrote(/compiling d/)
    assert.deepStrictEqual(yield* (yield* HttpClient.get(`${second.url}/builds/a`)).json, ["built a"])
    assert.notMatch(yield* second.output, /compiling [abc]/)
    assert.notInclude(yield* staging.output, "compiling")
  }).pipe(Effect.provide([NodeServices.layer, FetchHttpClient.layer])))
