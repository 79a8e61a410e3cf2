import { assert, it } from "vitest"
import { assertPrintable, errorClassesIn } from "./printedErrors.ts"

it("console.error prints the message and the stack of each exported error", async () => {
  const errorClasses = await errorClassesIn("tests/repository/exports.txt")
  assert.isAbove(errorClasses.size, 50)
  errorClasses.forEach(assertPrintable)
})
