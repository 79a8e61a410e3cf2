/** Runs samples of the guide for applications without Effect as real processes, through a shutdown and a deploy. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect, FileSystem, Schedule } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { save } from "../../../tests/repository/guidePrograms.ts"
import { root, start } from "../../../tests/support/processes.ts"

const guide = Fs.readFileSync(Path.join(root, "add-ons/promises/docs/existing-applications.md"), "utf8")
const folder = Path.join(root, "add-ons/build/recipes/existingApplications")

/** Returns the only sample that contains the text `marker`. */
const sample = (marker: string): string => {
  const samples = Array.from(guide.matchAll(/^```ts.*\n([^]*?)^```/gm), (match) => match[1]!)
  const matching = samples.filter((code) => code.includes(marker))
  assert.lengthOf(matching, 1, `the samples that contain "${marker}"`)
  return matching[0]!
}

/** Returns the variables for the processes of a cluster that no other test shares. */
const makeCluster = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  return { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped(), PORT: "0" }
})

it.live("an open event stream does not block the shutdown", () =>
  Effect.gen(function*() {
    save(`${folder}/stream.ts`, sample("function streamRoom"))
    const route = `app.get("/room", (_, reply) => streamRoom(node, "lobby", reply.hijack().raw))\n`
    const program = sample("await app.close()").replace("await app.listen", `${route}$&`).replace(
      "0.0.0.0",
      "127.0.0.1"
    )
    save(`${folder}/server.ts`, `import { streamRoom } from "./stream.ts"\n${program}`)

    const server = yield* start(`${folder}/server.ts`, [], yield* makeCluster)
    const [url] = yield* server.wrote(/http:\/\/127\.0\.0\.1:\d+/)
    const response = yield* Effect.timeout(Effect.promise(() => fetch(`${url}/room`)), "20 seconds")
    assert.strictEqual(response.headers.get("content-type"), "text/event-stream")
    yield* server.signal("SIGTERM")
    assert.strictEqual(yield* Effect.timeout(server.ended, "20 seconds"), 0)
    // Use the response until here, because the garbage collector would otherwise close its connection.
    yield* Effect.ignore(Effect.tryPromise(() => response.text()))
  }).pipe(Effect.scoped, Effect.provide(NodeServices.layer)))

/** Stands in for `next start`, which calls `register`, and opens its port without waiting for the result. */
const nextStart = `
import { createServer } from "node:http"
import { GET } from "./app/ready/route.ts"
import { register } from "./instrumentation.ts"
import { getNode } from "./lib/gossip.ts"

void register().then(() => console.log("registered"))
const server = createServer(async (request, response) => {
  if (request.url === "/ready") return response.writeHead((await GET()).status).end()
  const flags = (await getNode()).map("flags")
  if (request.method === "POST") await flags.set("sale", true)
  response.end(String(await flags.get("sale")))
}).listen(0, "127.0.0.1", () => console.log(\`http://127.0.0.1:\${server.address().port}\`))
`

it.live.each(["the route /ready", "register"])(
  "a deploy of Next.js that waits for %s keeps the map",
  (awaited) =>
    Effect.gen(function*() {
      for (const file of ["lib/gossip.ts", "instrumentation.ts", "app/ready/route.ts"]) {
        const code = sample(`// ${file}\n`)
          .replace(`import { connection } from "next/server"`, "const connection = async () => {}")
          .replace(/lib\/gossip"/, `lib/gossip.ts"`)
        save(`${folder}/next/${file}`, code)
      }
      save(`${folder}/next/main.ts`, nextStart)
      const env = { ...yield* makeCluster, NEXT_RUNTIME: "nodejs" }
      const startServer = Effect.gen(function*() {
        const server = yield* start(`${folder}/next/main.ts`, [], env)
        const [url] = yield* server.wrote(/http:\S+/)
        const ask = (path: string, method = "GET") => Effect.promise(() => fetch(url + path, { method }))
        const awaitReady = Effect.repeat(ask("/ready"), { until: ({ ok }) => ok, schedule: Schedule.spaced(100) })
        yield* awaited === "register" ? server.wrote(/registered/) : awaitReady
        return { server, ask }
      })

      const old = yield* startServer
      yield* old.ask("/sale", "POST")
      const replacement = yield* startServer
      // Next.js ends its process without closing the node.
      yield* old.server.signal("SIGKILL")
      yield* old.server.ended
      const response = yield* replacement.ask("/sale")
      assert.strictEqual(yield* Effect.promise(() => response.text()), "true")
    }).pipe(Effect.scoped, Effect.provide(NodeServices.layer))
)
