import { expect, onTestFinished, test } from "vitest"
import type { LimitOptions } from "../../src/GossipNode.ts"
import { simulate } from "../../src/testing.ts"

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000]

interface Request {
  readonly index: number
  readonly take: (options: LimitOptions) => Promise<boolean>
  /** Returns the time until the end of the present calendar period. */
  readonly until: (period: number) => number
}

/** Sends 100 requests, one each second. Returns how many are admitted, and the warnings. */
const drive = async (request: (request: Request) => Promise<boolean>) => {
  const warnings: Array<string> = []
  const logger = { info() {}, warn: (_: object, line: string) => warnings.push(line), error() {} }
  const cluster = await simulate({ nodes: ["a"], startTime: new Date("2030-01-01T03:00:00Z"), logger })
  onTestFinished(() => cluster.close())
  const take: Request["take"] = async (options) => (await cluster.nodes[0]!.limit("ada", options)).allowed
  const until: Request["until"] = (period) => period - cluster.now().getTime() % period
  let admitted = 0
  for (let index = 0; index < 100; index++) {
    if (await request({ index, take, until })) admitted++
    await cluster.advance(1000)
  }
  return { admitted, warnings }
}

const withJitter = (index: number): number => 15 * minute + index * 7919 % minute

test("a named limit keeps its count when its plan and its window change", async () => {
  const plans = [10, 20, 5, 21]
  const result = await drive(({ index, take, until }) =>
    take({ name: "daily", limit: plans[Math.floor(index / 25)]!, window: until(day) })
  )
  expect(result).toEqual({ admitted: 21, warnings: [] })
})

test("a named limit keeps its count if its window has jitter", async () => {
  const result = await drive(({ index, take }) => take({ name: "login", limit: 5, window: withJitter(index) }))
  expect(result).toEqual({ admitted: 5, warnings: [] })
})

test("two names on one key count separately, although their numbers are equal", async () => {
  const { admitted } = await drive(({ index, take }) => take({ name: `${index % 2}`, limit: 5, window: hour }))
  expect(admitted).toBe(10)
})

test("a key without a name that reaches its number of counts is reported, with the remedy", async () => {
  const { warnings } = await drive(({ index, take }) => take({ limit: 5, window: withJitter(index) }))
  expect(warnings[0]).toMatch(/"ada".*the option `name`/)
})

test("limits without a name keep one count for each window, and a better plan applies at once", async () => {
  const result = await drive(async ({ index, take }) =>
    await take({ limit: 100, window: 1000 }) && take({ limit: index < 50 ? 5 : 20, window: hour })
  )
  expect(result).toEqual({ admitted: 20, warnings: [] })
})
