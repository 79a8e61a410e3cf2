import { assert, describe, it } from "@effect/vitest"
import * as Addresses from "../../../src/Address.ts"
import { ExchangeSizes } from "../../../src/internal/link/exchangeSizes.ts"

const peer = Addresses.makeUnsafe({ host: "10.0.0.1", port: 7946 })
const most = 4 * 1024 * 1024

/**
 * Simulates requests with responses of the maximum allowed size, over a link that carries `speed` bytes per second.
 * Returns the duration of the last request, in milliseconds.
 */
const use = (sizes: ExchangeSizes, speed: number, count: number, latency = 30) => {
  let took = 0
  for (let i = 0; i < count; i++) {
    const answer = sizes.answer(peer)
    took = 2 * latency + answer * 1000 / speed
    if (took > 10_000) sizes.failed(peer, 100, 10_000)
    else sizes.succeeded(peer, 100, answer, took)
  }
  return took
}

describe("ExchangeSizes", () => {
  it("allows requests that take 1 to 3 s, on links from 64 kbit/s to 10 Mbit/s", () => {
    for (const speed of [8000, 32_000, 125_000, 1_250_000]) {
      const took = use(new ExchangeSizes(most), speed, 6)
      assert.isTrue(took > 1000 && took < 3000, `${speed} bytes a second: ${took} ms`)
    }
  })

  it("on a fast link, allows the maximum size of the transport", () => {
    const sizes = new ExchangeSizes(most)
    sizes.succeeded(peer, 200, 200, 2)
    use(sizes, 125_000_000, 2, 1)
    assert.strictEqual(sizes.answer(peer), most)
  })

  it("adapts when a link becomes slower or faster", () => {
    const sizes = new ExchangeSizes(most)
    use(sizes, 1_250_000, 6)
    assert.isBelow(use(sizes, 32_000, 6), 3000)
    use(sizes, 1_250_000, 6)
    assert.isAbove(sizes.answer(peer), 1_000_000)
  })

  it("measures the speed of each direction separately", () => {
    const sizes = new ExchangeSizes(most)
    for (let i = 0; i < 5; i++) {
      const request = sizes.request(peer)
      sizes.succeeded(peer, request, 100, 60 + request * 1000 / 16_000)
      const answer = sizes.answer(peer)
      sizes.succeeded(peer, 100, answer, 60 + answer * 1000 / 1_250_000)
    }
    assert.isBelow(sizes.request(peer), 32_000)
    assert.isAbove(sizes.answer(peer), 1_000_000)
  })

  it("ignores a request that fails immediately", () => {
    const sizes = new ExchangeSizes(most)
    const before = sizes.answer(peer)
    for (let i = 0; i < 10; i++) sizes.failed(peer, 100, 1)
    assert.strictEqual(sizes.answer(peer), before)
  })
})
