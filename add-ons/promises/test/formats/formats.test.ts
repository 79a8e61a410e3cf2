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

  it("of 0.4.0 keep the hidden cause of an error, and the bytes of a Float32Array", () => {
    const hex = "92c7420483a46e616d65c70604a54572726f72a76d657373616765d504a161a56361757365" +
      "c71e04c71b0482a46e616d65c70604a54572726f72a76d657373616765d504a162c4040000803f"
    const error = { name: "Error", message: "a", cause: { name: "Error", message: "b" } }

    expect(decode(Buffer.from(hex, "hex"))).toEqual([error, Buffer.of(0, 0, 0x80, 0x3f)])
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
