/** These names are stored format. If one changes, a cluster loses its leases and its entities, and reports nothing. */
import { slug } from "@effect-gossip/core/AddOn"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { DatabaseSync } from "node:sqlite"
import { start, temporaryDirectory } from "../../../../../packages/node/test/nodes.ts"
import { objectPrefixOf } from "../../../src/internal/node/leaseStores.ts"
import { NodeDatabase } from "../../../src/internal/nodeDatabase.ts"

const WithLeases = (options: LeaseNode.Options) =>
  Layer.provideMerge(Lease.layer(), LeaseNode.layer({ host: "127.0.0.1", leaveTimeout: 0, socket: false, ...options }))

const tablesIn = (file: string): ReadonlyArray<unknown> => {
  const database = new DatabaseSync(file)
  const rows = database.prepare("SELECT name FROM sqlite_master WHERE type = 'table'").all()
  database.close()
  return rows.map(({ name }) => name)
}

const user = Os.platform() === "win32" ? "user" : Os.userInfo().uid
const host = Os.platform() === "darwin" ? "mac" : slug(Os.hostname())

describe.each([
  { cluster: "default", folder: "default", table: "gossip_leases", objects: "gossip" },
  { cluster: "shop", folder: "shop", table: "gossip_leases_shop", objects: "gossip-shop" },
  {
    cluster: "my_shop",
    folder: "my-shop-6c8c0c216cf2",
    table: "gossip_leases_my_shop_6c8c0c216cf2",
    objects: "gossip-my-shop-6c8c0c216cf2"
  },
  {
    cluster: "MyShop",
    folder: "myshop-d32ea13bee7e",
    table: "gossip_leases_myshop_d32ea13bee7e",
    objects: "gossip-myshop-d32ea13bee7e"
  },
  {
    cluster: "the-shop-of-our-customers-in-northern-europe",
    folder: "the-shop-of-our-customers-in-nor-4eff3d9cd631",
    table: "gossip_leases_the_shop_of_our_customers_in_nor_4eff3d9cd631",
    objects: "gossip-the-shop-of-our-customers-in-nor-4eff3d9cd631"
  }
])("the cluster $cluster", ({ cluster, folder, objects, table }) => {
  it.live("keeps the paths of its SQLite files", () =>
    Effect.gen(function*() {
      const localDirectory = yield* temporaryDirectory
      const { context } = yield* start(WithLeases({ cluster, localDirectory }))
      yield* Context.get(context, NodeDatabase).openDatabase!("entities")

      const leases = Path.join(`${folder}.${user}.${host}`, "leases.sqlite")
      const entities = Path.join(`${folder}.${user}.${host}.data`, "entities.sqlite")
      assert.sameMembers(Fs.globSync("*/*.sqlite", { cwd: localDirectory }), [leases, entities])
      assert.deepStrictEqual(tablesIn(Path.join(localDirectory, leases)), ["gossip_leases"])
    }))

  it.live("keeps the name of its table of leases", () =>
    Effect.gen(function*() {
      const file = Path.join(yield* temporaryDirectory, "shop.db")
      const { stop } = yield* start(WithLeases({ cluster, databaseUrl: `sqlite:${file}` }))
      yield* stop
      assert.deepStrictEqual(tablesIn(file), [table])
    }))

  it("keeps the names of its Kubernetes objects", () => assert.strictEqual(objectPrefixOf(cluster), objects))
})
