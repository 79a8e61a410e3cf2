import { assert, it } from "@effect/vitest"
import * as path from "node:path"
import { expectOutput, programsOf, save } from "../../tests/repository/guidePrograms.ts"
import { guides } from "../../tests/support/layout.ts"

const folder = path.join(import.meta.dirname, "../build/guides/together")

/** Users combine these guides. So the first program of each has a layer `App` and a `program`, and ends in the same way. */
const combinable = ["cluster", "leases", "membership", "presence", "rate-limits", "replication", "rpc", "topics"]

const ending = `const Main = App.pipe(Gossip.provideNode(LeaseNode.layer({ cluster: "shop" })))
program.pipe(Effect.scoped, Effect.provide(Main), NodeRuntime.runMain)
`

it.live("the first programs of the guides also work together in one process", () => {
  const programs = combinable.map((name) => {
    const program = programsOf(guides.find((file) => file.endsWith(`docs/${name}.md`))!)[0]!
    // The guides without leases use `NodeGossip`, which `LeaseNode` can replace.
    const code = program.code.replace("NodeGossip.layer", "LeaseNode.layer")
    assert.include(code, ending, name)
    save(`${folder}/${name}.ts`, code.replace(ending, "export { App, program }\n"))
    return program
  })
  const code = `
    import { Gossip } from "@effect-gossip/core"
    import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
    import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
    import { Effect, Layer } from "effect"

    const guides = await Promise.all(${JSON.stringify(combinable)}.map((name) => import(\`./\${name}.ts\`)))
    const App = Layer.mergeAll(...guides.map((guide) => guide.App))
    const program = Effect.all(guides.map((guide) => guide.program), { concurrency: "unbounded" })
    ${ending}`
  const lines = programs.flatMap((program) => program.lines)
  return expectOutput(folder, { code, nodes: "2", terminals: 1, lines, variables: { NODE_ENV: undefined } })
})
