import { assert, it } from "@effect/vitest"
import { toInvalidOption } from "../../src/internal/invalidOption.ts"

it.each([
  { code: "ENOENT", syscall: "mkdir", isMentioned: true },
  { code: "EACCES", syscall: "mkdir", isMentioned: false },
  { code: "ENOENT", syscall: "open", isMentioned: false }
])("mentions a read-only file system only if it can be the cause: %j", ({ isMentioned, ...fields }) => {
  const { message } = toInvalidOption("directory", "Choose another one")(Object.assign(new Error(fields.code), fields))
  assert.strictEqual(message.includes("read-only"), isMentioned)
})
