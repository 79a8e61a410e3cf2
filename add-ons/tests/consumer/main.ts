/** `pnpm add-ons test:consumer`: installs the add-ons as a user does, and checks the programs in their READMEs. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Path from "node:path"
import type { Manager } from "../../../tests/consumer/install.ts"
import { parseReadme } from "../../../tests/consumer/readmes.ts"
import {
  checkProductionInstall,
  checkProject,
  checkRelease,
  checkWithPnpm,
  createProjects,
  followReadmes,
  step
} from "../../../tests/consumer/steps.ts"
import * as Typings from "../../../tests/consumer/typings.ts"
import { findInPackages } from "../../../tests/support/layout.ts"
import { root } from "../../../tests/support/processes.ts"
import { ignoreShellVariables } from "../../../tests/support/shellVariables.ts"
import * as Postgres from "../servers/postgres.ts"
import * as DynamicImports from "./dynamicImports.ts"
import * as Promises from "./promises.ts"

ignoreShellVariables()

const readmes = findInPackages("README.md").filter((file) => file.startsWith("add-ons/")).map(parseReadme)

/** These two READMEs create the project, and install the test runner. */
const setUp = ["README.md", "packages/testkit/README.md"].map(parseReadme)

/** This program needs the driver for SQLite, which no command names: the package manager must install it by itself. */
const nodeWithLeases = `import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Layer } from "effect"

Lease.layer().pipe(Layer.provide(LeaseNode.layer({ cluster: "shop" })), Layer.launch, NodeRuntime.runMain)
`

const program = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  yield* Console.log("This takes about three minutes.")
  const projects = yield* createProjects(readmes, { all: 2, "all-pnpm": 2, "promises-npm": 3, "promises-pnpm": 3 })
  yield* checkRelease(readmes)
  const addOns = Path.join(root, "add-ons")
  yield* step("compiled the samples of the guides against the built typings", Typings.checkSamples(addOns))
  yield* followReadmes(projects.all, [...setUp, ...readmes])
  yield* checkProject(projects.all.folder)
  yield* checkProductionInstall(projects.all.folder)
  // `promises` has a command of the same name, which only its own projects may get
  const command = yield* fs.realPath(Path.join(projects.all.folder, "node_modules/.bin/effect-gossip"))
  Assert.match(command, /@effect-gossip\/cli\//)
  yield* checkWithPnpm(projects["all-pnpm"], nodeWithLeases)

  const postgres = yield* Postgres.start
  yield* step(
    "each dynamic import worked under tsx in a CommonJS project",
    DynamicImports.check(projects.all.folder, yield* postgres.create("commonjs"))
  )
  const checkPromises = Effect.fnUntraced(function*(manager: Manager) {
    const { folder, installs: [tarball] } = projects[`promises-${manager}`]
    const databaseUrl = yield* postgres.create(manager)
    yield* step(
      `installed only @effect-gossip/promises with ${manager}, and used it beside Effect 3`,
      Promises.check({ project: folder, tarball: tarball!, manager, databaseUrl })
    )
  })
  yield* Effect.all([checkPromises("npm"), checkPromises("pnpm")], { concurrency: 2 })
})

program.pipe(
  Effect.scoped,
  Effect.timeout("20 minutes"),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
