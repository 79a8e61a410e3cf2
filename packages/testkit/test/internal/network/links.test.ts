import * as Address from "@effect-gossip/core/Address"
import { assert, describe, it } from "@effect/vitest"
import * as Result from "effect/Result"
import * as Links from "../../../src/internal/network/links.ts"
import * as SimulatedNetwork from "../../../src/SimulatedNetwork.ts"

const addressOf = (index: number) =>
  Address.makeUnsafe({ host: `10.${index >> 16}.${(index >> 8) & 0xff}.${index & 0xff}`, port: 1 })

const baseOf = (options: Partial<SimulatedNetwork.Link>) =>
  Result.getOrThrow(Links.compileAll({ ...SimulatedNetwork.defaults.link, ...options }))

const between = (
  from: ReadonlyArray<Address.Address>,
  to: ReadonlyArray<Address.Address>,
  options: Partial<SimulatedNetwork.Link>
): Links.Setting => ({
  links: { from: new Set(from), to: new Set(to), isTwoWay: false },
  properties: Result.getOrThrow(Links.compile(options))
})

const [one, two, three] = [addressOf(1), addressOf(2), addressOf(3)] as const

describe("links", () => {
  it("links use the latest setting, or the default if there is none", () => {
    const links = new Links.Links(baseOf({ loss: 0.1 }))
    links.add(between([one], [two, three], { loss: 0.2 }))
    assert.strictEqual(links.get(one, two).loss, 0.2)
    links.add(between([one], [two], { loss: 0.3 }))
    assert.deepStrictEqual([links.get(one, two), links.get(one, three)].map((link) => link.loss), [0.3, 0.2])
    assert.strictEqual(links.get(two, one).loss, 0.1)
    links.setBase(baseOf({ loss: 0.4 }))
    assert.strictEqual(links.get(two, one).loss, 0.4)
    links.reset()
    assert.strictEqual(links.get(one, two).loss, 0.4)
  })

  it("links combine settings for different properties", () => {
    const links = new Links.Links(baseOf({ loss: 0.1, duplication: 0.1 }))
    const loss = between([one], [two], { loss: 0.2 })
    const corruption = between([one], [two, three], { corruption: 0.3 })
    links.add(loss)
    links.add(corruption)
    assert.deepInclude(links.get(one, two), { loss: 0.2, duplication: 0.1, corruption: 0.3 })
    assert.deepInclude(links.get(one, three), { loss: 0.1, duplication: 0.1, corruption: 0.3 })
    links.remove(loss)
    assert.deepInclude(links.get(one, two), { loss: 0.1, duplication: 0.1, corruption: 0.3 })
    links.setBase(baseOf({ duplication: 0.4 }))
    assert.deepInclude(links.get(one, two), { loss: 0, duplication: 0.4, corruption: 0.3 })
    links.remove(corruption)
    assert.deepInclude(links.get(one, two), { loss: 0, duplication: 0.4, corruption: 0 })
  })

  it("the cache contains a limited number of links", () => {
    const links = new Links.Links(baseOf({}))
    const sender = addressOf(0)
    links.add(between([sender], [one], { loss: 1 }))
    for (let i = 2; i < 3 * Links.maxCachedLinks; i++) links.get(sender, addressOf(i))
    assert.isAtMost(links.cached(sender), Links.maxCachedLinks)
    assert.strictEqual(links.get(sender, one).loss, 1)
  })

  it("the cache is not used while all links have the same properties", () => {
    const links = new Links.Links(baseOf({}))
    links.add({ links: { from: "all", to: "all", isTwoWay: true }, properties: { loss: 0.5 } })
    for (let i = 2; i < 100; i++) assert.strictEqual(links.get(one, addressOf(i)).loss, 0.5)
    assert.strictEqual(links.cached(one), 0)
  })
})
