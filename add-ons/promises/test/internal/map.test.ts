import type { GossipNode, MapChange, SharedMap } from "@effect-gossip/promises"
import { describe, expect, it } from "vitest"
import { z } from "zod"
import { threeNodes } from "../support.ts"

const maps = ["flags"]

describe("a map", () => {
  it("gives each read a value of its own", async () => {
    const { a } = await threeNodes({ maps })
    const make = () => ({
      list: [{ at: new Date(5000) }],
      bytes: Buffer.from("ab"),
      byName: new Map([["ada", { age: 36 }]]),
      names: new Set(["ada"])
    })
    const flags = a.map<ReturnType<typeof make>>("flags")
    await flags.set("x", make())
    for (let read = 0; read < 4; read++) {
      const value = (await flags.get("x"))!
      expect(value).toStrictEqual(make())
      value.list.pop()!.at.setTime(0)
      value.bytes.fill(0)
      value.byName.get("ada")!.age++
      value.names.clear()
    }
  })

  it("runs its schema in each read, so an expired token is refused", async () => {
    const { a } = await threeNodes({ maps })
    let now = 0
    const tokens = a.map("flags", { schema: z.number().refine((until) => until > now) })
    await tokens.set("x", 5)
    for (let read = 0; read < 4; read++) expect(await tokens.get("x")).toBe(5)
    now = 10
    await expect(tokens.get("x")).rejects.toThrow("does not fit the schema")
    expect(await a.map("flags").get("x")).toBe(5)
  })

  it.each([
    ["no schema", undefined],
    ["an asynchronous schema", z.number().refine(async () => true)]
  ])("keeps the order of calls that nobody awaits, with %s", async (_, schema) => {
    const { a } = await threeNodes({ maps })
    const writer = a.map("flags", { schema })
    const reader = a.map("flags")

    writer.set("x", 1)
    const first = reader.get("x")
    writer.set("x", 2)
    const entries = reader.entries()
    writer.set("y", 3)
    writer.set("x", 4)
    const before = reader.has("x")
    writer.delete("x")
    const after = reader.has("x")

    expect(await Promise.all([first, entries, reader.keys()])).toEqual([1, new Map([["x", 2]]), ["y"]])
    expect(await Promise.all([before, after])).toEqual([true, false])
  })

  it.each([
    ["no schema", undefined],
    ["an asynchronous schema", z.number().refine(async () => true)]
  ])("keeps deleteAll and entriesWithPrefix in the order of calls that nobody awaits, with %s", async (_, schema) => {
    const { a } = await threeNodes({ maps })
    const flags = a.map("flags", { schema })
    await flags.set("other", 0)

    flags.set("k/1", 1)
    flags.deleteAll(new Set(["k/1", "k/2"]))
    flags.set("k/2", 2)
    const first = flags.entriesWithPrefix("k/")
    const keys = ["k/2"]
    flags.deleteAll(keys)
    keys[0] = "other"

    expect(await Promise.all([first, flags.keys()])).toEqual([new Map([["k/2", 2]]), ["other"]])
  })

  it("lets no later write overtake a deleteAll that waits for another key", async () => {
    const { a } = await threeNodes({ maps })
    const flags = a.map("flags")

    await Promise.all([flags.set("x", 1), flags.deleteAll(["x", "y"]), flags.set("y", 2)])

    expect(await flags.entries()).toEqual(new Map([["y", 2]]))
  })

  it("returns an entry with its version and the time that is left", async () => {
    const { a, b, cluster } = await threeNodes({ maps })
    const flags = a.map("flags")
    await flags.set("sale", true, { timeToLive: 10_000 })
    await cluster.advance(4000)

    const entry = (await flags.getEntry("sale"))!
    expect(entry.timeToLive).toBeCloseTo(6000, -2)
    expect(await b.map("flags").getEntry("sale")).toMatchObject({ value: true, version: entry.version })

    await flags.set("sale", true, { timeToLive: Infinity })
    expect(await flags.getEntry("sale")).toMatchObject({ timeToLive: Infinity })
    expect(await flags.getEntry("sale")).not.toMatchObject({ version: entry.version })
    expect(await flags.getEntry("absent")).toBeUndefined()
  })

  it("calls onCaughtUp after the present entries, and is not ready until that call has finished", async () => {
    const { a, cluster } = await threeNodes({ maps })
    await a.map("flags").set("old", true)
    const node = await cluster.start("d")
    const swap = Promise.withResolvers<void>()
    const seen: Array<string> = []
    const onCaughtUp = () => {
      seen.push("caught up")
      return swap.promise
    }

    node.map("flags").subscribe(({ kind }) => seen.push(kind), { onCaughtUp })
    await cluster.advance(1000)
    await a.map("flags").delete("old")
    await cluster.advance(1000)
    expect([seen, node.readiness().ready]).toEqual([["Set", "caught up"], false])

    swap.resolve()
    await cluster.advance(1000)
    expect([seen, node.readiness().ready]).toEqual([["Set", "caught up", "Deleted"], true])
  })

  it("refuses a wrong list of keys, a wrong prefix and a wrong onCaughtUp", async () => {
    const { a } = await threeNodes({ maps })
    const flags = a.map("flags")
    await flags.set("a", 1)

    await expect(flags.deleteAll("ann")).rejects.toMatchObject({ code: "InvalidOption" })
    await expect(flags.deleteAll(["a", 7 as never])).rejects.toMatchObject({ code: "InvalidKey" })
    await expect(flags.entriesWithPrefix(undefined as never)).rejects.toMatchObject({ code: "InvalidKey" })
    expect(() => flags.subscribe(() => {}, { onCaughtUp: true as never })).toThrow("onCaughtUp must be a function")
    expect(await flags.keys()).toEqual(["a"])
  })

  it("reads the earlier value after a write that fails", async () => {
    const { a } = await threeNodes({ maps })
    const flags = a.map("flags", { schema: z.number().refine(async (number) => number > 0) })

    const results = await Promise.allSettled([flags.set("x", 1), flags.set("x", -1), flags.get("x")])

    expect(results).toMatchObject([{ status: "fulfilled" }, { reason: { code: "InvalidPayload" } }, { value: 1 }])
  })

  it("keeps a new process unready until its listener has had the present entries", async () => {
    const { a, cluster } = await threeNodes({ maps })
    for (let key = 0; key < 100; key++) await a.map("flags").set(`${key}`, true)
    const node = await cluster.start("d")
    const database = Promise.withResolvers<void>()
    let handled = 0

    node.map("flags").subscribe(() => database.promise.then(() => handled++))
    await cluster.advance(1000)
    expect(node.readiness()).toEqual({
      ready: false,
      reasons: [expect.stringContaining("flags has not handled the existing entries")]
    })

    database.resolve()
    await cluster.advance(1000)
    expect([handled, node.readiness().ready]).toEqual([100, true])

    node.map("flags").subscribe(() => new Promise(() => {}))
    expect(node.readiness().ready).toBe(true)
  })

  it("shares writes and deletes with all nodes", async () => {
    const { a, b, cluster } = await threeNodes({ maps })

    await a.map("flags").set("on", true)
    await a.map("flags").set("off", false)
    await a.map("flags").set("gone", true)
    await a.map("flags").delete("gone")
    await cluster.advance(1000)

    expect(await b.map("flags").get("off")).toBe(false)
    expect(await b.map("flags").get("gone")).toBeUndefined()
    expect(await b.map("flags").entries()).toEqual(new Map([["on", true], ["off", false]]))
  })

  it("has its content as soon as a new node has started", async () => {
    const { a, cluster } = await threeNodes({ maps })
    await a.map("flags").set("on", true)

    const d = await cluster.start("d")

    expect(await d.map("flags").keys()).toEqual(["on"])
  })

  it("tells a subscriber the present entries, the changes and the expiries", async () => {
    const { a, b, cluster } = await threeNodes({ maps })
    await b.map("flags").set("old", 1)
    const changes: Array<MapChange<unknown>> = []
    b.map("flags").subscribe((change) => changes.push(change))

    await a.map("flags").set("new", 2, { timeToLive: 2000 })
    await cluster.advance(5000)

    expect(changes).toEqual([
      { kind: "Set", key: "old", value: 1 },
      { kind: "Set", key: "new", value: 2 },
      { kind: "Deleted", key: "new" }
    ])
  })

  it("reports a value that the schema rejects as unreadable, and not as absent", async () => {
    const { a, cluster } = await threeNodes({ maps })
    const flags = a.map("flags", { schema: z.boolean() })
    await a.map("flags").set("odd", "yes")
    const changes: Array<MapChange<boolean>> = []
    flags.subscribe((change) => changes.push(change))
    await cluster.advance(100)

    await expect(flags.get("odd")).rejects.toMatchObject({ code: "UnreadableEntry" })
    await expect(flags.entries()).rejects.toMatchObject({ code: "UnreadableEntry" })
    await expect(flags.getEntry("odd")).rejects.toMatchObject({ code: "UnreadableEntry" })
    await expect(flags.entriesWithPrefix("o")).rejects.toMatchObject({ code: "UnreadableEntry" })
    expect(changes).toMatchObject([{ kind: "Unreadable", key: "odd" }])
  })

  const unreadableDataAt = (node: GossipNode) =>
    node.metrics().split("\n")
      .filter((line) => /^gossip_problems.*UnreadableData.* 1$/.test(line) && line.includes(`node="${node.name}"`))
      .map((line) => /severity="(\w+)"/.exec(line)![1])

  it.each([
    { kind: "synchronous", schema: z.boolean() },
    { kind: "asynchronous", schema: z.unknown().refine(async (value) => typeof value === "boolean") }
  ])("reports without a read that the schema rejects all values: $kind", async ({ schema }) => {
    const { a, b, c, cluster } = await threeNodes({ maps })
    b.map("flags", { schema })
    await a.map("flags").set("odd", "yes")
    await cluster.advance(2000)
    c.map("flags", { schema })
    await cluster.advance(2000)
    expect([a, b, c].map(unreadableDataAt)).toEqual([[], ["Error"], ["Error"]])

    await a.map("flags").set("odd", true)
    await cluster.advance(2000)
    expect([a, b, c].map(unreadableDataAt)).toEqual([[], [], []])
  })

  it.each(Object.entries<(flags: SharedMap<boolean, boolean>) => unknown>({
    get: (flags) => flags.get("odd").catch(() => {}),
    entries: (flags) => flags.entries().catch(() => {}),
    subscribe: (flags) => flags.subscribe(() => {})
  }))("reports and logs a single unreadable value that `%s` has met", async (_, read) => {
    const { a, cluster, lines } = await threeNodes({ maps })
    const flags = a.map("flags", { schema: z.boolean() })
    await flags.set("fine", true)
    await a.map("flags").set("odd", "yes")
    await read(flags)
    await cluster.advance(2000)

    expect(unreadableDataAt(a)).toEqual(["Warning"])
    expect(lines.filter(({ message }) => /promises\/maps\/flags.*"odd"/.test(message))).toHaveLength(1)
  })

  it("does not change when the application changes binary data that it has written or read", async () => {
    const { a } = await threeNodes({ maps })
    const blobs = a.map<Buffer>("flags")
    const written = Buffer.of(1)
    await blobs.set("blob", written)

    written.fill(2)
    const read = await blobs.get("blob")
    read!.fill(3)

    expect(await blobs.get("blob")).toEqual(Buffer.of(1))
  })

  it("refuses invalid and oversized values", async () => {
    const { a } = await threeNodes({ maps })

    await expect(a.map("flags", { schema: z.boolean() }).set("x", 1 as never)).rejects
      .toMatchObject({ code: "InvalidPayload" })
    await expect(a.map("flags").set("x", Buffer.alloc(300_000))).rejects.toMatchObject({ code: "EntryTooLarge" })
  })

  it("says how to declare a map that is unknown", async () => {
    const { a } = await threeNodes()

    expect(() => a.map("flags")).toThrow(`maps: ["flags"]`)
  })
})
