/** Runs in the user's project: the installed dashboard must serve its page without React. */
import { Dashboard } from "@effect-gossip/dashboard"
import { Effect } from "effect"
import { HttpRouter } from "effect/http"
import assert from "node:assert/strict"

const token = "a-token-for-the-tests"
const { dispose, handler } = HttpRouter.toWebHandler(Dashboard.layerFrom({ overview: Effect.never }, { token }))
const response = await handler(
  new Request("http://localhost/dashboard", { headers: { authorization: `Bearer ${token}` } })
)

assert.equal(response.status, 200)
assert.match(await response.text(), /Who sees whom/)
await assert.rejects(import("react"))
await dispose()
