/**
 * Checks that this release reads what earlier releases have stored and sent, and that it writes the same bytes. Never
 * change an entry of the files in this folder.
 */
import { MessageType } from "socket.io-adapter"
import { describe, expect, it } from "vitest"
import { decode, encode } from "../../src/internal/payloads.ts"
import { decodeMessage, encodeMessage } from "../../src/internal/socketIo/messages.ts"
import { awkwardValues } from "./awkwardValues.ts"
import { readEntries } from "./entries.ts"
import { socketIoMessages } from "./socketIoMessages.ts"

describe("values", () => {
  const committed = readEntries("values.txt")

  it("have a sample for each committed entry", () => {
    expect([...committed.keys()]).toEqual(Object.keys(awkwardValues))
  })

  it.each(Object.entries(awkwardValues))("keep the bytes of %s", (name, { read, written }) => {
    expect(decode(committed.get(name)!)).toEqual(read)
    expect(Buffer.from(encode(written))).toEqual(committed.get(name))
  })
})

describe("the messages of socket.io", () => {
  const committed = readEntries("socket.io.txt")

  it("have a sample of each type", () => {
    const types = Object.values(socketIoMessages).map(({ type }) => MessageType[type])
    const unused = ["INITIAL_HEARTBEAT", "HEARTBEAT", "ADAPTER_CLOSE"]
    expect(new Set([...types, ...unused])).toEqual(
      new Set(Object.values(MessageType).filter((name) => typeof name === "string"))
    )
    expect([...committed.keys()]).toEqual(Object.keys(socketIoMessages))
  })

  it.each(Object.entries(socketIoMessages))("keep the bytes of %s", (name, message) => {
    expect(decodeMessage({ server: message.uid, body: committed.get(name)! }, message.nsp)).toEqual(message)
    expect(Buffer.from(encodeMessage(message))).toEqual(committed.get(name))
  })
})
