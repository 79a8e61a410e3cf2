import { assert, describe, it } from "vitest"
import { read } from "../../../tests/support/layout.ts"

describe("the published packages", () => {
  it("let an application install promises without Effect and without our other packages", () => {
    const { dependencies, peerDependencies } = JSON.parse(read("add-ons/promises/package.json"))
    const required = Object.keys({ ...dependencies, ...peerDependencies })
    assert.deepStrictEqual(required, ["@standard-schema/spec", "socket.io-adapter", "socket.io"])
  })

  it.each(["@msgpack/msgpack", "socket.io-adapter"])("name an exact version of %s, which decides a format", (name) => {
    const { dependencies, devDependencies } = JSON.parse(read("add-ons/promises/package.json"))
    assert.match({ ...dependencies, ...devDependencies }[name], /^\d+\.\d+\.\d+$/)
  })
})
