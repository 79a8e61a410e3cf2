/** These results name stored data, so they must never change. */
import { assert, it } from "@effect/vitest"
import { slug } from "../../../src/internal/encoding/slug.ts"

it.each([
  ["default", "default"],
  ["my-shop", "my-shop"],
  ["my_shop", "my-shop-6c8c0c216cf2"],
  ["MyShop", "myshop-d32ea13bee7e"],
  ["shop--2.eu", "shop-2-eu-e042e730cdc4"],
  ["abcdefghijklmnopqrstuvwxyz", "abcdefghijklmnopqrstuvwxyz"],
  ["0123456789", "0123456789"],
  ["größe", "gr-e-d353a2671b67"],
  ["日本", "cf2abf0c5be3"],
  ["a".repeat(32), "a".repeat(32)],
  ["a".repeat(33), `${"a".repeat(32)}-852785c805c7`],
  ["the-shop-of-our-customers-in-northern-europe", "the-shop-of-our-customers-in-nor-4eff3d9cd631"]
])("stores %s under the name %s", (name, expected) => assert.strictEqual(slug(name), expected))
