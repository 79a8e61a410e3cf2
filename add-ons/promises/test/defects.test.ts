import { assert, describe, expect, it } from "vitest"
import { GossipError } from "../src/GossipError.ts"
import { simulate } from "../src/testing.ts"

const bug = new Error("my bug")
const logger = { info: () => {}, warn: () => {}, error: () => {} }

/** Starts a node whose listener will fail as soon as time passes. */
const startWithListener = async (listener: () => unknown, allowDefects?: boolean) => {
  const cluster = await simulate({ nodes: ["a", "b"], logger, allowDefects })
  const [a, b] = cluster.nodes
  b.channel("news").subscribe(listener)
  await a.channel("news").publish("tea")
  return cluster
}

const throwBug = (): never => {
  throw bug
}

describe("an exception in a simulated cluster", () => {
  it.each([["throws", throwBug], ["rejects", async () => throwBug()]])(
    "rejects the next call, and no further one, if a listener %s",
    async (_, listener) => {
      await using cluster = await startWithListener(listener)
      await expect(cluster.advance(1000)).rejects.toMatchObject({
        code: "Defect",
        message: expect.stringMatching(/^a listener of channel news has a defect on node b at [\d.]+ s: Error: my bug/),
        cause: bug
      })
    }
  )

  it("ends a waiting `until`", async () => {
    await using cluster = await startWithListener(throwBug)
    await expect(cluster.until(() => false)).rejects.toMatchObject({ cause: bug })
  })

  it("rejects `close` if no call has followed", async () => {
    const cluster = await simulate({ nodes: ["a"], logger })
    await new Promise<void>((resolve) =>
      cluster.nodes[0].onMembers(() => {
        resolve()
        throwBug()
      })
    )
    await expect(cluster.close()).rejects.toMatchObject({ cause: bug })
  })

  it("fails the test if a cron job rejects", async () => {
    await using cluster = await simulate({ nodes: ["a"], logger })
    await cluster.nodes[0].cron("report", "* * * * * *", async () => throwBug())
    await expect(cluster.until(() => false)).rejects.toThrow("the job report has a defect on node a")
  })

  it("does not fail the test with `allowDefects`", async () => {
    await using cluster = await startWithListener(throwBug, true)
    await cluster.advance(1000)
  })

  it("does not fail the test if it is a `GossipError`", async () => {
    const fail = () => Promise.reject(new GossipError("Stopped", "the node has been closed"))
    await using cluster = await startWithListener(fail)
    await cluster.nodes[0].cron("report", "* * * * * *", fail)
    await cluster.advance(3000)
  })

  it("goes only to the caller if the work of a lock throws", async () => {
    await using cluster = await simulate({ nodes: ["a"], logger })
    assert.strictEqual(await cluster.nodes[0].lock("order", throwBug).catch((error: unknown) => error), bug)
  })
})
