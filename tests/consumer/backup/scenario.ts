/** `check.ts` runs this file, and names the project in `CONSUMER_PROJECT`. */
import * as Fs from "node:fs"
import * as Path from "node:path"
import { it } from "vitest"
import { backUpAndRestore } from "../../../packages/cli/test/backupScenario.ts"
import { gatewayProgram, makeMachine } from "../../../packages/cli/test/gateways.ts"

it("the installed command backs up and restores nodes that run on the installed packages", async () => {
  const project = process.env["CONSUMER_PROJECT"]!
  // The copy imports the packages of the project.
  const program = Path.join(project, "gateway.ts")
  Fs.copyFileSync(gatewayProgram, program)
  await backUpAndRestore(makeMachine(program, Path.join(project, "node_modules/.bin/effect-gossip")))
})
