import { assert, describe, it } from "vitest"
import { read } from "../../../tests/support/layout.ts"

describe("the published packages", () => {
  it("let an application install promises without Effect and without our other packages", () => {
    const { dependencies, peerDependencies } = JSON.parse(read("add-ons/promises/package.json"))
    const required = Object.keys({ ...dependencies, ...peerDependencies })
    assert.deepStrictEqual(required, ["@standard-schema/spec", "socket.io-adapter", "socket.io"])
  })
})
