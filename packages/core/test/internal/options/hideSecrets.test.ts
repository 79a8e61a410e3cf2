/** Tests that error messages hide the credentials of a URL. */
import { assert, describe, it } from "@effect/vitest"
import { hidePasswords } from "../../../src/internal/options/hideSecrets.ts"

describe("hidePasswords", () => {
  it.each([
    ["postgres://app:p@ss@db/shop", "postgres://<redacted>@db/shop"],
    ["postgres://db/shop?password=secret&ssl=1", "postgres://db/shop?password=<redacted>&ssl=1"],
    ["postgres://db/shop?password=@secret&ssl=1", "postgres://<redacted>&ssl=1"],
    ["postgres://app@db/shop?PASSWORD=top@secret failed", "postgres://<redacted> failed"],
    ["postgres://db/shop?password=secret&user=app@shop", "postgres://<redacted>@shop"]
  ])("hides the whole password of %s", (text, expected) => assert.strictEqual(hidePasswords(text), expected))
})
