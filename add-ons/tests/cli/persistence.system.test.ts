import * as Fs from "node:fs"
import * as Path from "node:path"
import { expect, it } from "vitest"
import { makeMachine } from "../../../packages/cli/test/gateways.ts"

const program = Path.join(import.meta.dirname, "persistenceProgram.ts")

it("a second import with --map restores GossipPersistence", { timeout: 120_000 }, async () => {
  const name = "@effect-gossip/services/Persistence"
  const [lost, restored] = [makeMachine(program), makeMachine(program)]
  await lost.start({ FILL: "yes" })
  Fs.writeFileSync(restored.path("export"), await lost.succeed("map", "export", name))
  Fs.writeFileSync(restored.path("backup"), await lost.succeed("backup", "-"))

  const node = await restored.start()
  for (const file of ["export", "backup"]) {
    expect(await restored.run("map", "import", file)).toMatchObject({ code: 1, err: expect.stringContaining("--map") })
  }
  expect(await restored.succeed("map", "import", "export", "--map", name)).toContain("1 added")
  await node.until(`tea: {"cents":250}`)
  expect(await restored.succeed("map", "import", "backup", "--map", name)).toContain("1 overwritten")
})
