/** Tests the pull of one list. The test plays the peers: n1 owns the list, and n2 has reported it. */
import { assert, describe, it } from "vitest"
import type { Address } from "../../../src/Address.ts"
import type { Peer, ProtocolContext } from "../../../src/node/Protocol.ts"
import { OwnList, type Stage } from "../../../src/presence/internal/list.ts"
import type { Message, Part } from "../../../src/presence/internal/messages.ts"
import { Pulls } from "../../../src/presence/internal/pulls.ts"
import { packSlots } from "../../../src/presence/internal/slot.ts"
import { PresenceTable } from "../../../src/presence/internal/table.ts"
import { Harness } from "../../support/harness.ts"

const peers: ReadonlyArray<Peer> = ["n1", "n2"].map((id) => ({ id, address: `${id}:7946` as Address }))

const original = new OwnList("n1", 7, () => {})
for (let index = 0; index < 100; index++) original.set({ service: "played", key: `${index}`, value: "" })

/** Returns the slots of the list with versions above `from`, up to `to`. */
const slotsOf = (from: number, to: number): typeof Part.Type => ({
  count: original.count,
  slots: packSlots(original.after(from).slice(0, to - from), Infinity).bytes,
  hasMore: to < original.count
})

const noList: typeof Part.Type = { slots: new Uint8Array(), hasMore: false }

const startPull = () => {
  const members = {
    size: 2,
    at: (index: number) => peers[index],
    get: (name: string) => peers.find(({ id }) => id === name)
  }
  const harness = Object.assign(new Harness(), { members })
  const table = new PresenceTable("n0", 1)
  table.setOwner("n1", original.id)
  const list = table.lists.get("n1")!
  const pulls = new Pulls(harness as unknown as ProtocolContext<Message>, table)
  pulls.add(list, "n2", original.count, 0)
  pulls.advance()
  return {
    harness,
    list,
    /** The peers with an open request. */
    asked: () => harness.requests.map(({ to }) => to.split(":")[0]),
    /** Answers the oldest open request. Without a part, the request fails. */
    respond: (part: typeof Part.Type | undefined, isSynced = false) => {
      const response = part && { _tag: "PresenceDelta", parts: [part], isSynced }
      harness.requests.shift()!.onResponse(response as never)
    }
  }
}

describe("a pull", () => {
  it.each<[string, ReadonlyArray<typeof Part.Type | undefined>, boolean, Stage]>([
    ["loads a list in several parts", [slotsOf(0, 50), slotsOf(50, 100)], false, "Loaded"],
    ["has not loaded it after the first part", [slotsOf(0, 50)], true, "Loading"],
    ["still expects the list if its requests fail", [undefined, undefined], true, "Loading"],
    ["still expects it if a new peer lacks it", [noList], false, "Loading"],
    ["no longer expects it if a synced peer lacks it", [noList], true, "Unavailable"],
    ["no longer expects it if the owner lacks it", [noList, noList], false, "Unavailable"],
    ["loads it nevertheless if the next peer has it", [noList, slotsOf(0, 100)], true, "Loaded"]
  ])("%s", (_title, parts, isSynced, expected) => {
    const { list, respond } = startPull()
    for (const part of parts) respond(part, isSynced)
    assert.strictEqual(list.stage, expected)
  })

  it("also asks the owner if its first peer only trickles the list", () => {
    const { asked, harness, respond } = startPull()
    for (let version = 0; version < 50 && !asked().includes("n1"); version++) {
      respond(slotsOf(version, version + 1))
      harness.advance(100)
    }
    assert.include(asked(), "n1")
  })

  it("turns to the owner if its first peer promises more, but sends the same slots again", () => {
    const { asked, respond } = startPull()
    respond(slotsOf(0, 10))
    respond(slotsOf(0, 10))
    assert.deepStrictEqual(asked(), ["n1"])
  })
})
