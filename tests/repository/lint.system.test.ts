/**
 * Tests the lint rules. Each fixture is a piece of code that is checked as if it were in the given file, with the
 * configuration of this repository. The fixture states which rule must report the code, or that no rule may report it.
 */
import * as fs from "node:fs"
import * as os from "node:os"
import * as path from "node:path"
import { assert, describe, it } from "vitest"
import { findInPackages } from "../support/layout.ts"
import { root, runSync } from "../support/processes.ts"

const globals = [
  ...["Date", "performance", "setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval"],
  ...["clearImmediate", "queueMicrotask", "requestAnimationFrame", "crypto", "process", "Buffer", "console", "fetch"],
  ...["WebSocket", "WeakRef", "FinalizationRegistry", "Bun", "Deno", "window", "navigator", "require", "global"]
]

interface Fixture {
  readonly file: string
  /**
   * The code of the fixture. Each `$` is replaced by a different number, so that fixtures in the same file do not
   * declare the same name.
   */
  readonly code: string
  /** The rule that must report the code, or `undefined` if no rule may report it. */
  readonly rule: string | undefined
}

const forbidden = (rule: string, files: ReadonlyArray<string>, codes: ReadonlyArray<string>): ReadonlyArray<Fixture> =>
  files.flatMap((file) => codes.map((code) => ({ file, code, rule })))

const deterministic = [
  "packages/core/src/Gossip.ts",
  "packages/core/src/membership/internal/probing.ts",
  "packages/core/test/Gossip.test.ts",
  "add-ons/lease/src/Lease.ts",
  "packages/testkit/src/VirtualTime.ts",
  "packages/testkit/test/VirtualTime.test.ts"
]

const runsInVirtualTime = [
  "packages/core/src/membership/Membership.ts",
  "packages/testkit/src/internal/virtualTime/eventLoop.ts"
]

const imports = (file: string, ...specifiers: ReadonlyArray<string>): ReadonlyArray<Fixture> =>
  specifiers.map((specifier) => ({
    file,
    code: `import * as X$ from "${specifier}"\nX$.f()`,
    rule: "imports(packages)"
  }))

const mayImport = (file: string, ...specifiers: ReadonlyArray<string>): ReadonlyArray<Fixture> =>
  specifiers.map((specifier) => ({ file, code: `import * as X$ from "${specifier}"\nX$.f()`, rule: undefined }))

const core = (module: string) => `packages/core/src/${module}.ts`

const specifierOf = (file: string, target: string) =>
  path.posix.relative(path.posix.dirname(file), target).replace(/^(?!\.\.)/, "./")

/** Imports of modules of core by a module of core. */
const between = (rule: string | undefined, from: string, ...targets: ReadonlyArray<string>): ReadonlyArray<Fixture> =>
  imports(core(from), ...targets.map((to) => specifierOf(core(from), core(to)))).map((found) => ({ ...found, rule }))

const impure = (file: string, ...specifiers: ReadonlyArray<string>): ReadonlyArray<Fixture> =>
  imports(file, ...specifiers).map((fixture) => ({ ...fixture, rule: "imports(pure-state-machines)" }))

const allowed = (file: string, code: string): Fixture => ({ file, code, rule: undefined })

const typeImport = (specifier: string) => `import type { X as X$ } from "${specifier}"\nexport type Y$ = X$`

/** The folders of core, each with the folders that it may import. */
const rows: Record<string, ReadonlyArray<string>> = {
  transport: [],
  reconciliation: [],
  crdt: [],
  node: ["transport"],
  membership: ["transport", "node"],
  lifecycle: ["transport", "node", "membership"],
  rpc: ["transport", "node", "membership", "lifecycle"],
  broadcast: ["transport", "node", "membership", "lifecycle", "reconciliation"],
  replication: ["transport", "node", "membership", "lifecycle", "broadcast", "reconciliation", "crdt"],
  presence: ["transport", "node", "membership", "lifecycle", "broadcast", "replication"],
  observability: ["transport", "node", "membership", "lifecycle", "broadcast"]
}

const folders = Object.keys(rows)

const stateMachine = core("membership/internal/swim")

/** The ways in which a file becomes a state machine. */
const stateMachines = {
  [stateMachine]: "export const x$ = { name: \"swim\", messages: [], make: () => 1 }",
  [core("topic/Inline")]: "export const x$ = (attach: (_: object) => void) => attach({ messages: [], make() {} })",
  [core("topic/internal/streams/round")]:
    "import type { ProtocolContext } from \"../../../node/Protocol.ts\"\nexport type X$ = ProtocolContext",
  [core("rpc/internal/calls")]:
    "import type * as Protocol from \"../../node/Protocol.ts\"\nexport type X$ = Protocol.Machine",
  [core("broadcast/internal/flood")]:
    "import type { StrategyInstance } from \"../Strategy.ts\"\nexport type X$ = StrategyInstance",
  [core("crdt/internal/counter")]: "/**\n * Counters.\n *\n * @pure\n */"
}

const fixtures: ReadonlyArray<Fixture> = [
  // time, randomness and I/O
  ...forbidden("eslint(no-restricted-globals)", deterministic, globals.map((name) => `export const x$ = ${name}`)),
  ...forbidden("eslint(no-restricted-globals)", deterministic.slice(0, 1), [
    "export const x$ = new Date()",
    "export const x$ = Date.now()",
    "export const x$ = globalThis.Date.now()",
    "export const x$ = globalThis[\"performance\"].now()",
    "export const x$ = typeof process"
  ]),
  ...forbidden("eslint(no-restricted-properties)", deterministic, [
    "export const x$ = Math.random()",
    "export const x$ = Math[\"random\"]()",
    "export const { random: x$ } = Math"
  ]),
  ...deterministic.flatMap((file) => imports(file, "node:fs", "node:timers/promises", "fs", "@effect/platform-node")),

  // results that can differ between two runs of one seed
  ...forbidden("determinism(same-every-run)", runsInVirtualTime, [
    "export const x$ = new Promise<void>(() => {})",
    "export const x$ = Promise.resolve(1)",
    "export const x$ = globalThis.Promise.resolve(1)",
    "export const x$ = { f: async () => {} }",
    "export async function x$() {}",
    "export const x$ = (p: PromiseLike<void>) => p.then(() => {})",
    "export const x$ = await 1",
    "for await (const x of []) void x",
    "export const x$ = () => import(\"./x.ts\")",
    "export const x$ = new Intl.Collator()",
    "export const x$ = (0).toLocaleString()",
    "export const x$ = \"a\".localeCompare(\"b\")",
    "export const x$ = \"i\".toLocaleUpperCase()",
    "export const x$ = \"a\"[\"localeCompare\"](\"b\")",
    "export const x$ = AbortSignal.timeout(1)",
    "export const x$ = new SharedArrayBuffer(1)",
    "export const x$ = Reflect.get(globalThis, \"x\")",
    "export const x$ = (name: \"Date\") => globalThis[name]",
    "export const x$ = eval",
    "import { promise as x$ } from \"effect/Effect\"\nexport const y$ = x$",
    ...["promise", "tryPromise", "runPromise", "runPromiseExit", "runFork", "runCallback", "fiberId"].map((name) =>
      `import * as Effect$ from "effect/Effect"\nexport const x$ = Effect$.${name}`
    ),
    "import * as DateTime$ from \"effect/DateTime\"\nexport const x$ = DateTime$.nowUnsafe()",
    "import * as Hash$ from \"effect/Hash\"\nexport const x$ = Hash$.random({})",
    ...["HashMap", "HashSet", "TxHashMap", "crypto/SecureRandom"].map((name) =>
      `import * as X$ from "effect/${name}"\nexport const x$ = X$`
    ),
    "export * from \"effect/HashMap\""
  ]),
  ...forbidden("determinism(exact-math)", runsInVirtualTime, [
    ...["log", "log10", "log2", "exp", "pow", "sin", "cos", "tanh", "atan2", "cbrt", "hypot"].map((name) =>
      `export const x$ = Math.${name}`
    ),
    "export const x$ = Math[\"log\"](1)",
    "export const { log: x$ } = Math",
    "export const x$ = (n: number) => 2 ** n",
    "export const x$ = 2 ** 0.5"
  ]),

  // core depends only on effect
  ...imports("packages/core/src/Gossip.ts", "@effect-gossip/testkit", "@effect-gossip/testkit/VirtualTime"),
  ...imports("packages/core/src/Gossip.ts", "@effect-gossip/transport-udp", "../../testkit/src/index.ts", "vitest"),
  ...imports("packages/core/test/Gossip.test.ts", "@effect-gossip/transport-udp", "../../node/src/NodeGossip.ts"),
  ...imports("packages/testkit/src/VirtualTime.ts", "@effect-gossip/transport-udp", "@effect/platform-node/NodeSocket"),
  ...imports("packages/testkit/src/VirtualTime.ts", "../../core/src/internal/x.ts", "vitest", "@effect/vitest"),
  ...imports("packages/testkit/src/TransportSuite.ts", "@effect-gossip/transport-udp", "node:net"),
  ...imports(
    "packages/transport-udp/src/UdpTransport.ts",
    "@effect-gossip/testkit",
    "../../core/src/transport/Transport.ts"
  ),

  ...imports("packages/testkit/src/VirtualTime.ts", "./Vitest.ts", "./TransportSuite.ts", "../test/x.ts"),
  // the packages form no cycle
  ...imports("packages/core/src/Gossip.ts", "@effect-gossip/lease"),
  ...imports("add-ons/lease/src/Lease.ts", "@effect-gossip/testkit", "../../../packages/core/src/node/directory.ts"),
  ...imports("packages/node/src/NodeGossip.ts", "@effect-gossip/lease"),
  ...imports("packages/testkit/src/Simulation.ts", "@effect-gossip/lease"),
  ...imports("add-ons/lease/src/index.ts", "./LeaseNode.ts", "./LeaseTest.ts"),
  // nothing outside of `add-ons` uses an add-on
  ...imports("examples/demo/main.ts", "@effect-gossip/cluster", "../../add-ons/tests/servers/postgres.ts"),
  ...imports("packages/core/test/files.system.test.ts", "@effect-gossip/lease/LeaseTest"),
  // an add-on uses no private file of the library
  ...imports(
    "add-ons/cluster/src/ClusterTest.ts",
    "@effect-gossip/core/internal",
    "@effect-gossip/core/internal/testing"
  ),
  ...imports("add-ons/services/src/X.ts", "@effect-gossip/cluster", "node:fs"),
  ...imports("add-ons/promises/src/Join.ts", "socket.io-adapter", "./socket.io.ts", "./testing.ts"),

  // a folder imports its own files, the root, and the files that are directly in the folders of its row
  ...folders.flatMap((folder) => {
    const others = folders.filter((other) => other !== folder)
    const row = rows[folder]!
    return [`${folder}/A`, `${folder}/internal/deep/a`].flatMap((from) => [
      ...between(undefined, from, `${folder}/B`, `${folder}/internal/b`, "Address", "internal/b", "internal/deep/b"),
      ...between(undefined, from, ...row.flatMap((to) => [`${to}/B`, `${to}/b`])),
      ...between(
        "imports(folders)",
        from,
        ...others.flatMap((to) => row.includes(to) ? [] : [`${to}/B`, `${to}/b`])
      ),
      ...between("imports(folders)", from, ...others.flatMap((to) => [`${to}/internal/B`, `${to}/internal/b`])),
      ...between("imports(folders)", from, "index", "Gossip", "testing", "allMessages", "unknown/B")
    ])
  }),
  ...between("imports(folders)", "unknown/A", "Address"),
  ...forbidden("imports(folders)", ["add-ons/lease/src/internal/a.ts"], [typeImport("../Lease.ts")]),
  ...forbidden("imports(folders)", [core("node/A")], [typeImport("../transport/../topic/C.ts")]),

  // the root imports no folder, except in the files that put the folders together
  ...["A", "internal/a", "internal/deep/a"].flatMap((from) => [
    ...between(undefined, from, "Address", "internal/b"),
    ...between("imports(folders)", from, "Gossip", "allMessages", ...folders.map((to) => `${to}/B`))
  ]),
  ...["Gossip", "allMessages"].flatMap((from) => between(undefined, from, "topic/B", "node/internal/b")),

  // the folders of cluster import only downwards
  ...mayImport("add-ons/cluster/src/internal/shards/leases/a.ts", "../b.ts", "../../messages/b.ts", "../../b.ts"),
  ...forbidden(
    "imports(folders)",
    ["add-ons/cluster/src/internal/shards/a.ts"],
    ["../runner/b.ts", "../durable/work/b.ts", "../../ClusterStatus.ts", "../unknown/b.ts"].map(typeImport)
  ),

  // cycles
  ...forbidden("import(no-cycle)", [core("internal/first")], ["export * from \"./second.ts\""]),
  ...forbidden("import(no-cycle)", [core("internal/second")], ["export * from \"./first.ts\""]),
  ...forbidden("import(no-cycle)", [core("broadcast/first")], [typeImport("./second.ts")]),
  ...forbidden("import(no-cycle)", [core("broadcast/second")], [typeImport("./first.ts")]),

  // all forms of an import count
  ...forbidden(
    "imports(folders)",
    [core("internal/message")],
    [
      "export type { X as X$ } from \"../node/B.ts\"",
      "export * from \"../node/B.ts\"",
      "export const x$ = () => import(\"../node/B.ts\")",
      "export type Y$ = import(\"../node/B.ts\").X",
      typeImport("../node/B.ts"),
      typeImport("../Gossip.js")
    ]
  ),

  // state machines, and all files that they load, are pure
  ...Object.entries(stateMachines).flatMap(([file, code]) => [allowed(file, code), ...impure(file, "effect/Effect")]),
  ...impure(stateMachine, ...["Clock", "Random", "Queue", "Ref", "Fiber", "Layer"].map((name) => `effect/${name}`)),
  ...impure(stateMachine, "effect", "../../internal/x.ts", "../Service.ts"),
  ...impure(stateMachine, "../../internal/compiled.js", "../../internal/documented.ts"),
  ...mayImport(core("internal/compiled"), "effect/Effect"),
  allowed(core("internal/documented"), "export {\n  /** A node's value. */\n  void as y$\n} from \"effect/Effect\""),
  allowed(core("internal/x"), "import { y$ } from \"./y.ts\"\nexport { y$ }"),
  allowed(core("internal/y"), "import {\n  void as y$\n} from \"effect/Effect\"\nexport { y$ }"),
  ...["membership/Service", "membership/OtherService", "membership/internal/argument"].flatMap((module) =>
    mayImport(core(module), "effect/Effect")
  ),
  ...forbidden(
    "imports(pure-state-machines)",
    [stateMachine],
    [
      "export const x$ = () => import(\"effect/Effect\")",
      "export * from \"effect/Effect\"",
      typeImport("./argument.ts")
    ]
  ),
  allowed(stateMachine, typeImport("effect/Stream")),
  allowed(stateMachine, typeImport("../OtherService.ts")),
  allowed(core("node/internal/actor"), "import type { Machine } from \"../Protocol.ts\"\nexport type X$ = Machine"),
  ...mayImport(core("node/internal/actor"), "effect/Queue"),

  // style rules
  ...imports("packages/core/src/Gossip.ts", "effect"),
  {
    file: "packages/core/src/Gossip.ts",
    code: "import * as Effect$ from \"effect/Effect\"\nexport type X$ = Effect$.Effect<void>",
    rule: "typescript(consistent-type-imports)"
  },
  { file: "packages/core/src/Gossip.ts", code: "export const x$: any = 1", rule: "typescript(no-explicit-any)" },
  { file: "packages/core/src/Gossip.ts", code: "const x$ = 1", rule: "eslint(no-unused-vars)" },
  { file: "packages/transport-udp/src/Udp.ts", code: "console.log(1)", rule: "eslint(no-console)" },

  // code that no rule may report
  ...runsInVirtualTime.flatMap((file) =>
    [
      "export const x$ = (p: Promise<void>) => p",
      "export const x$ = 2 ** 31 - 1",
      "export const x$ = Math.sqrt(2) + Math.LN2 + Math.ceil(1.5) + Math.imul(1, 2) + Math.clz32(1)",
      "export const x$ = [\"b\", \"a\"].sort()",
      "export const x$ = Object.keys({ 2: 0, 1: 0 })",
      "export const x$ = Array.from(new Map([[{}, 1]]))",
      "export const x$ = new WeakMap<object, number>()",
      "export const x$ = \"I\".toLowerCase()",
      "export const x$ = globalThis.Object",
      "import type * as HashMap$ from \"effect/HashMap\"\nexport type X$ = HashMap$.HashMap<string, number>",
      "import * as Map$ from \"effect/MutableHashMap\"\nexport const x$ = Map$.empty<string, number>()",
      ...["sync", "callback", "runSync", "runForkWith"].map((name) =>
        `import * as Effect$ from "effect/Effect"\nexport const x$ = Effect$.${name}`
      )
    ].map((code) => ({ file, code, rule: undefined }))
  ),
  { file: "packages/core/test/x.test.ts", code: "export const x$ = async () => Math.log(2)", rule: undefined },
  { file: "packages/testkit/src/Vitest.ts", code: "export const x$ = async () => {}", rule: undefined },
  ...mayImport(stateMachine, "effect/Option", "effect/Schema", "effect/Duration", "./b.ts", "../../internal/b.ts"),
  ...mayImport(stateMachine, "../../Address.ts", "effect/encoding/SchemaBinary", "@noble/hashes/sha2.js"),
  ...mayImport("packages/core/src/Gossip.ts", "effect/encoding"),
  ...mayImport("packages/core/test/Gossip.test.ts", "../../testkit/src/internal/traceHash.ts"),
  ...mayImport("packages/core/test/files.system.test.ts", "node:fs"),
  ...mayImport("packages/core/test/membership/Swim.test.ts", "../../src/membership/internal/x.ts", "effect", "vitest"),
  ...mayImport(
    "packages/core/test/membership/Swim.test.ts",
    "@effect/vitest",
    "@effect-gossip/testkit",
    "effect/testing"
  ),
  ...mayImport("add-ons/promises/src/socket.io.ts", "socket.io-adapter"),
  ...mayImport("add-ons/promises/src/testing.ts", "@effect-gossip/testkit/Simulation"),
  ...mayImport("packages/testkit/src/VirtualTime.ts", "@effect-gossip/core/Transport", "effect/Scheduler"),
  ...mayImport("packages/testkit/src/TransportSuite.ts", "@effect/vitest", "@effect-gossip/core/Transport"),
  ...mayImport("packages/transport-udp/src/Udp.ts", "node:dgram", "@effect/platform-node/NodeDatagramSocket"),
  ...mayImport("examples/demo/main.ts", "node:child_process", "effect", "@effect-gossip/core"),
  { file: "examples/demo/main.ts", code: "console.log(Date.now(), Math.random(), process.pid)", rule: undefined },
  { file: "packages/transport-udp/src/Udp.ts", code: "export const x$ = Buffer.alloc(1)", rule: undefined },
  { file: "packages/core/src/Gossip.ts", code: "export const x$ = Math.floor(1)", rule: undefined },
  {
    file: "packages/core/test/bench.test.ts",
    code:
      "// oxlint-disable-next-line no-restricted-globals -- measures wall time\nexport const x$ = performance.now()",
    rule: undefined
  }
]

/** Returns the names of the rules that have reported each fixture, in the order of the fixtures. */
const lint = (): ReadonlyArray<ReadonlyArray<string>> => {
  const files = new Map<string, { readonly lines: Array<string>; readonly owners: Array<number> }>()
  for (const [index, fixture] of fixtures.entries()) {
    const file = files.get(fixture.file) ?? { lines: [], owners: [] }
    files.set(fixture.file, file)
    for (const line of fixture.code.replaceAll("$", String(index)).split("\n")) {
      file.lines.push(line)
      file.owners.push(index)
    }
  }
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "effect-gossip-lint-"))
  try {
    for (const file of [".oxlintrc.json", "scripts/lint/imports.ts", "scripts/lint/determinism.ts"]) {
      fs.cpSync(path.join(root, file), path.join(directory, file))
    }
    for (const [name, file] of files) {
      fs.mkdirSync(path.dirname(path.join(directory, name)), { recursive: true })
      fs.writeFileSync(path.join(directory, name), file.lines.join("\n"))
    }
    const oxlint = runSync(path.join(root, "node_modules/.bin/oxlint"), [
      "--format=json",
      "packages",
      "add-ons",
      "examples"
    ], {
      cwd: directory
    })
    const { diagnostics }: { diagnostics: ReadonlyArray<Diagnostic> } = JSON.parse(oxlint.stdout)
    const reported: Array<Array<string>> = fixtures.map(() => [])
    for (const { code, filename, labels } of diagnostics) {
      // ignore unrelated reports about the files that fixtures import
      if (code.startsWith("import(") && code !== "import(no-cycle)") continue
      const owner = files.get(filename)?.owners[(labels[0]?.span.line ?? 0) - 1]
      if (owner === undefined) throw new Error(`${code} in ${filename} belongs to no fixture`)
      reported[owner]?.push(code)
    }
    return reported
  } finally {
    fs.rmSync(directory, { recursive: true, force: true })
  }
}

interface Diagnostic {
  readonly code: string
  readonly filename: string
  readonly labels: ReadonlyArray<{ readonly span: { readonly line: number } }>
}

describe("lint", () => {
  const reported = lint()
  const results = fixtures.map((fixture, index) => ({ ...fixture, reports: reported[index]! }))

  for (const rule of new Set(fixtures.flatMap(({ rule }) => rule ?? []))) {
    it(`${rule} reports each of its fixtures`, () => {
      assert.deepStrictEqual(results.filter((result) => result.rule === rule && !result.reports.includes(rule)), [])
    })
  }

  it("no rule reports the allowed code", () => {
    assert.deepStrictEqual(results.filter(({ reports, rule }) => rule === undefined && reports.length > 0), [])
  })

  it("no source file turns a rule for imports off", () => {
    const turnsOff = (file: string) => /lint-disable.*\bimports\//.test(fs.readFileSync(path.join(root, file), "utf8"))
    assert.deepStrictEqual(findInPackages("src/**/*.ts").filter(turnsOff), [])
  })
})
