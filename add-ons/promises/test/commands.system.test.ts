import * as Fs from "node:fs"
import * as Path from "node:path"
import { expect, it } from "vitest"
import { makeMachine } from "../../../packages/cli/test/gateways.ts"

it("the command shows and takes the values of a map, and its schema checks them", { timeout: 120_000 }, async () => {
  const { path, run, start, succeed } = makeMachine(Path.join(import.meta.dirname, "commands.program.ts"))
  const node = await start()
  const flags = "promises/maps/flags"
  expect(await succeed("map", "get", flags, "beta")).toBe(`{"share":1,"users":{"$set":["ada"]}}\n`)
  expect(await run("map", "set", flags, "sale", `{"share":"all"}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining("share")
  })
  await succeed("map", "set", flags, "sale", `{"share":0.5}`)
  const exported = await succeed("map", "export", flags)
  Fs.writeFileSync(path("flags"), exported)
  await succeed("map", "delete", flags, "sale")
  await succeed("map", "import", "flags")
  expect(await node.order("sale")).toEqual({ share: 0.5 })
  expect((await succeed("map", "export", flags)).split("\n").toSorted()).toEqual(exported.split("\n").toSorted())
})
