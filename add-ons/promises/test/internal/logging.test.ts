import { PassThrough } from "node:stream"
import { format } from "node:util"
import { expect, it, onTestFinished, vi } from "vitest"
import winston from "winston"
import { consoleLogger, make } from "../../src/internal/logging.ts"
import { threeNodes } from "../support.ts"

const fail = () => {
  throw new Error("out of stock")
}

it("passes the message and the exception to a logger of winston", async () => {
  const stream = new PassThrough()
  const logger = winston.createLogger({ level: "error", transports: new winston.transports.Stream({ stream }) })
  const { a, cluster } = await threeNodes({ logger: logger.child({ part: "gossip" }), allowDefects: true })
  a.channel("orders").subscribe(fail)

  await a.channel("orders").publish(1)

  expect(JSON.parse(await cluster.until(() => stream.read()))).toEqual({
    level: "error",
    part: "gossip",
    message: expect.stringContaining("channel orders"),
    err: expect.stringContaining("out of stock")
  })
})

it("refuses a logger that lacks a method", async () => {
  await expect(threeNodes({ logger: { info() {}, error() {} } as never })).rejects.toThrow("has no method warn")
})

it("logs 10 failures in a minute, and later says how many it has skipped", async () => {
  const { a, cluster, lines } = await threeNodes({ allowDefects: true })
  const orders = a.channel("orders")
  orders.subscribe(fail)

  await Promise.all(Array.from({ length: 100 }, (_, order) => orders.publish(order)))
  await cluster.advance(61_000)
  await orders.publish(100)
  await cluster.advance(100)

  const errors = lines.filter(({ level }) => level === "error")
  expect(errors).toHaveLength(11)
  expect(errors[10]!.fields).toMatchObject({ skippedLines: 90 })
})

it("warns of each kind of listener whose promise has not settled for over a minute", async () => {
  const { a, cluster, lines } = await threeNodes({ maps: ["prices"] })
  const hang = () => new Promise(() => {})
  a.channel("orders").subscribe(hang)
  a.map("prices").subscribe(hang)
  a.onMembers(hang)

  await a.channel("orders").publish(1)
  await a.map("prices").set("tea", 3)
  await cluster.advance(90_000)

  const subjects = lines.flatMap(({ message }) => /^a listener of (.+) has been handling/.exec(message)?.[1] ?? [])
  // The listener of the members has hung first, on the present list.
  expect(subjects).toEqual(["the membership", expect.stringContaining("orders"), expect.stringContaining("prices")])
})

const hostile = "x\r\ngossip: forged\u001b[2J\u009b\u2028\u202e"
const escaped = String.raw`x\r\ngossip: forged\u001b[2J\u009b\u2028\u202e`

it("escapes the name of a channel and the problem of a schema, also in fields and in the lines of core", async () => {
  const { a, b, cluster, lines } = await threeNodes({ allowDefects: true })
  const schema = {
    "~standard": { version: 1, vendor: "test", validate: () => ({ issues: [{ message: hostile }] }) }
  } as const
  a.channel(hostile).subscribe(fail)
  a.channel(hostile).subscribe(() => new Promise(() => {}))
  a.channel(hostile, { schema }).subscribe(() => {})
  await cluster.advance(1000)

  await b.channel(hostile).publish(1)
  await cluster.advance(90_000)

  const texts = lines.flatMap(({ fields, message }) => [message, ...Object.values(fields)]).filter((text) =>
    typeof text === "string"
  )
  expect(texts.join()).not.toMatch(/[\p{Control}\u2028\u202e]/u)
  expect(texts).toContain(escaped)
  expect(texts).toContainEqual(expect.stringContaining(`channel ${escaped} has failed`))
  expect(texts).toContainEqual(expect.stringContaining("has been handling"))
})

it("escapes the text of an exception and of its cause, and keeps each frame on its own line", () => {
  const print = vi.spyOn(console, "error").mockImplementation(() => {})
  onTestFinished(() => print.mockRestore())
  const err = new Error(hostile, { cause: new Error(hostile) })
  const likeWinston = { ...consoleLogger, transports: [], error: (line: { err: string }) => console.error(line.err) }

  for (const logger of [consoleLogger, likeWinston, { ...consoleLogger, error: fail }]) {
    make(logger)("error", hostile, { err })

    const text = format(...print.mock.lastCall!)
    expect(text).toContain(`Error: ${escaped}\n    at `)
    expect(text).toContain("[cause]")
    expect(text.replaceAll(/\n(?= {2}|\}$)/g, "")).not.toMatch(/[\p{Control}\u2028\u202e]/u)
  }
})
