/** Users combine the guides. So the first example of each guide has a layer `App` and a `program` for the same node. */
import { Gossip, Readiness } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Record, type Scope } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { extract } from "../../scripts/doctest.ts"

const root = path.join(import.meta.dirname, "../..")
const output = path.join(root, "build/guides")

const setUp = `const Main = App.pipe(Gossip.provideNode(NodeGossip.layer({ cluster: "shop" })))\n`

/** The result of each guide's program, at a node with the name `a`. */
const results = {
  cluster: "hello",
  leases: "migrated",
  membership: ["a"],
  presence: ["a, lobby"],
  replication: Option.some({ on: true }),
  rpc: ["a has 5"],
  services: 99,
  topics: undefined
}

interface Guide {
  readonly App: Layer.Layer<never, Error, NodeGossip.Services>
  readonly program: Effect.Effect<unknown, Error, NodeGossip.Services | Scope.Scope>
}

const examplesOf = (file: string) => extract(file, fs.readFileSync(path.join(root, file), "utf8"))

const load = (name: string) =>
  Effect.promise((): Promise<Guide> => {
    const { code } = examplesOf(`docs/${name}.md`)[0]!
    assert.include(code, setUp, name)
    const module = path.join(output, `${name}.ts`)
    fs.mkdirSync(output, { recursive: true })
    fs.writeFileSync(module, code.replace(setUp, "export { App, program }\n"))
    return import(/* @vite-ignore */ module)
  })

const runTogether = Effect.fnUntraced(function*<E>(Node: Layer.Layer<NodeGossip.Services, E>) {
  const guides = yield* Effect.all(Record.map(results, (_, name) => load(name)))
  const App = Layer.mergeAll(Layer.empty, ...Object.values(guides).map(({ App }) => App))
  const actual = yield* Effect.all(Record.map(guides, ({ program }) => program), { concurrency: "unbounded" }).pipe(
    Effect.tap(Readiness.Readiness.use((readiness) => readiness.await)),
    Effect.scoped,
    Effect.provide(Gossip.provideNode(App, Node))
  )
  assert.deepStrictEqual(actual, results)
})

const Node = NodeGossip.layer({ cluster: "shop", name: "a" })

it.live("the first examples of the guides run together in one node", () => runTogether(Node))

it("only the guide for tests composes a node by hand", () => {
  const composes = (file: string) => examplesOf(file).some(({ code }) => /\bGossip\.layer\w*\(/.test(code))
  assert.deepStrictEqual(fs.globSync("docs/*.md", { cwd: root }).filter(composes), ["docs/testing.md"])
})
