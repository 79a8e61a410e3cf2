/** These paths are stored format. If one changes, a node starts with empty maps, and reports nothing. */
import { ReplicatedMap } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { defaultParent } from "../../src/internal/localFolder.ts"
import { start, temporaryDirectory } from "../nodes.ts"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Boolean }) {}

it.live.each(
  [
    ["default", "default"],
    ["shop", "shop"],
    ["my_shop", "my-shop-6c8c0c216cf2"],
    ["MyShop", "myshop-d32ea13bee7e"],
    ["the-shop-of-our-customers-in-northern-europe", "the-shop-of-our-customers-in-nor-4eff3d9cd631"]
  ] as const
)("the cluster %s stores its maps in the folder %s", ([cluster, folder]) =>
  Effect.gen(function*() {
    const directory = yield* temporaryDirectory
    const Node = NodeGossip.layer({ cluster, directory, discovery: "seeds", host: "127.0.0.1", port: 0 })
    const { context, stop } = yield* start(Layer.provideMerge(Flags.layer, Node))
    yield* Context.get(context, Flags).set("sale", true)
    yield* stop

    const logs = Fs.globSync("**/*.log", { cwd: directory }).map((path) => path.replaceAll(Path.sep, "/"))
    assert.sameMembers(logs, [
      `${folder}/app-flags-1c151c51ab4d/0/app%2f%46lags@000000000000001.log`,
      `${folder}/last-members-1d2dce1f4694/0/last%20members@000000000000001.log`,
      `${folder}/ready-mark-2a4722fb23ff/0/ready%20mark@000000000000001.log`
    ])
  }))

it("local clusters store their data below the home directory by default", () => {
  assert.strictEqual(defaultParent(), Path.join(Os.homedir(), ".local/state/effect-gossip"))
})
