import { EntityStoreError } from "@effect-gossip/cluster/EntityStore"
import { LeaseError, LeaseStoreFailed, NoLeaseStore } from "@effect-gossip/lease/Lease"
import { Data, Equal, Redacted } from "effect"
import { inspect } from "node:util"
import { assert, it } from "vitest"
import { assertPrintable, errorClassesIn } from "../../tests/repository/printedErrors.ts"

it("console.error prints the message and the stack of each exported error of the add-ons", async () => {
  const errorClasses = await errorClassesIn("add-ons/tests/exports.txt")
  assert.isAbove(errorClasses.size, 10)
  errorClasses.forEach(assertPrintable)
})

it("console.error prints the remedy of a reason, while the JSON and Equal use only the fields", () => {
  const make = () => new LeaseError({ reason: new NoLeaseStore({ node: "LeaseNode" }) })
  const error = make()
  assert.isTrue(Equal.equals(error, make()))
  assert.match(inspect(error), /^LeaseError: this program uses leases.*Set GOSSIP_DATABASE_URL/)
  assert.deepStrictEqual(JSON.parse(JSON.stringify(error)), {
    _tag: "LeaseError",
    reason: { _tag: "NoLeaseStore", node: "LeaseNode" }
  })
})

it("console.error prints no password from the message of a cause that hides it", () => {
  class DriverError extends Data.TaggedError("DriverError")<{ readonly url: Redacted.Redacted }> {
    override get message() {
      return `cannot connect to ${Redacted.value(this.url)}`
    }
  }
  const cause = new DriverError({ url: Redacted.make("postgres://ann:hunter2@db/shop") })
  const errors = [
    new LeaseError({ reason: new LeaseStoreFailed({ operation: "open", cause }) }),
    new EntityStoreError({ operation: "open", cause })
  ]
  for (const error of errors) {
    const printed = inspect(error, { depth: null })
    assert.include(printed, "cannot connect to postgres://<redacted>@db/shop")
    assert.notInclude(printed, "hunter2")
  }
})
