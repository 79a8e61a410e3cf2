/** Which runs of a job are repeated after a stop, a crash or a lost lease, and which are not. */
import type { CronOptions, CronRun, GossipNode } from "@effect-gossip/promises"
import { EventEmitter, once } from "node:events"
import { describe, expect, test } from "vitest"
import { aborted, threeNodes } from "../support.ts"

const nightly = "0 3 * * *"

const beforeThree = () => threeNodes({ startTime: new Date("2030-01-01T02:59:55Z"), allowDefects: true })

/** Schedules a job at three nodes, and waits for its first attempt. `times` has the scheduled time of each attempt. */
const startJob = async (schedule: string, job: (run: CronRun, node: GossipNode) => unknown, options?: CronOptions) => {
  const { cluster, lines } = await beforeThree()
  const times: Array<string> = []
  let first: GossipNode | undefined
  const boot = (node: GossipNode) =>
    node.cron("invoices", schedule, (run) => {
      first ??= node
      times.push(run.scheduledAt.toISOString().slice(14, 19))
      return job(run, node)
    }, options)
  for (const node of cluster.nodes) await boot(node)
  const holder = await cluster.until(() => first)
  const repetitions = () =>
    lines.flatMap(({ message }) => /invoices repeats its run for .*, because (.*)/.exec(message)?.[1] ?? [])
  return { boot, cluster, holder, lines, repetitions, times }
}

const fail = (): never => {
  throw new Error("the query has failed")
}

/** Returns a job whose database is closed at the first node that runs it. */
const failAtFirstNode = () => {
  let closing: GossipNode | undefined
  return (_: CronRun, node: GossipNode) => {
    closing ??= node
    if (node === closing) fail()
  }
}

describe("a run that fails", () => {
  test.for(["close", "crash"])("is repeated if a %s follows", async (end) => {
    const { cluster, holder, times } = await startJob(nightly, failAtFirstNode())
    await cluster.advance(30_000)
    await (end === "close" ? holder.close() : cluster.crash(holder))
    await cluster.advance(15_000)
    expect(times).toEqual(["00:00", "00:00"])
  })

  test("is not repeated if the stop comes more than a minute later", async () => {
    const { cluster, holder, times } = await startJob(nightly, failAtFirstNode())
    await cluster.advance(62_000)
    await holder.close()
    await cluster.advance(10_000)
    expect(times).toEqual(["00:00"])
  })

  test("is repeated together with the later runs that have failed before the stop", async () => {
    const { cluster, holder, times } = await startJob("*/10 * * * * *", failAtFirstNode())
    await cluster.advance(22_000)
    await holder.close()
    await cluster.advance(10_000)
    expect(times).toEqual(["00:00", "00:10", "00:20", "00:00", "00:10", "00:20", "00:30"])
  })

  test("is not repeated after a minute, although all later runs have failed too", async () => {
    const { cluster, holder, times } = await startJob("*/20 * * * * *", failAtFirstNode())
    await cluster.advance(85_000)
    await holder.close()
    await cluster.advance(10_000)
    expect(times.slice(5)).toEqual(["00:40", "01:00", "01:20"])
  })

  test("is not repeated if a later run has succeeded", async () => {
    const failFirstRun = ({ scheduledAt }: CronRun) => scheduledAt.getUTCSeconds() === 0 && fail()
    const { cluster, holder, times } = await startJob("*/10 * * * * *", failFirstRun)
    await cluster.advance(12_000)
    await holder.close()
    await cluster.advance(10_000)
    expect(times).toEqual(["00:00", "00:10", "00:20"])
  })

  test.for([3, 1])("because of a bug gets at most %d attempts in a rolling deploy", async (maxAttempts) => {
    const { boot, cluster, times } = await startJob(nightly, fail, { maxAttempts })
    await cluster.advance(10_000)
    for (const node of [...cluster.nodes]) {
      await boot(await cluster.start(`${node.name}2`))
      await node.close()
      await cluster.advance(8000)
    }
    expect(times.length).toBeLessThanOrEqual(maxAttempts)
  })

  test("does not loop if its process shuts down after each failure, and is restarted", async () => {
    const { boot, cluster, times } = await startJob(nightly, fail)
    for (const node of cluster.nodes) await node.close()
    for (let start = 0; start < 6; start++) {
      const node = await cluster.start("a")
      const before = times.length
      await boot(node)
      for (let second = 0; second < 40 && times.length === before; second++) await cluster.advance(1000)
      await node.close()
    }
    expect(times).toHaveLength(3)
  })
})

/** Stops the holder while the job waits for `step`, which takes `stepMillis`. */
const stopInStep = async (
  job: (run: CronRun, step: Promise<void>, node: GossipNode) => Promise<unknown>,
  { stepMillis = 500, ...options }: CronOptions & { readonly stepMillis?: number } = {}
) => {
  const step = Promise.withResolvers<void>()
  const started = await startJob(nightly, (run, node) => job(run, step.promise, node), options)
  const closed = started.holder.close()
  await started.cluster.advance(stepMillis)
  step.resolve()
  await closed
  await started.cluster.advance(5000)
  return started
}

describe("the log names the cause of a repetition", () => {
  const never = () => new Promise<void>(() => {})
  const stop = "a stop has aborted it"
  const crash = "its node has crashed or lost the lease"
  const failure = "it has failed shortly before its node stopped, crashed or lost the lease"

  test("after a stop", async () => {
    const { repetitions } = await stopInStep(({ signal }, step) => step.then(() => signal.throwIfAborted()))
    expect(repetitions()).toEqual([stop])
  })

  test("after a failure, and then after a stop of the second attempt", async () => {
    const nodes: Array<GossipNode> = []
    const { cluster, holder, repetitions } = await startJob(nightly, ({ signal }, node) => {
      if (nodes.push(node) === 1) fail()
      return nodes.length === 2 && aborted(signal)
    })
    await cluster.advance(1000)
    await holder.close()
    await (await cluster.until(() => nodes[1])).close()
    await cluster.advance(5000)
    expect(repetitions()).toEqual([failure, stop])
  })

  test("for each run, if one has failed and the next one has crashed", async () => {
    let attempts = 0
    const job = () => ++attempts === 1 ? fail() : attempts === 2 && never()
    const { cluster, holder, repetitions } = await startJob("*/10 * * * * *", job)
    await cluster.advance(12_000)
    await cluster.crash(holder)
    await cluster.advance(20_000)
    expect(repetitions()).toEqual([failure, crash])
  })
})

describe("a run that returns after its abort", () => {
  type Job = (signal: AbortSignal, step: Promise<void>) => Promise<unknown>

  const countAttempts = async (job: Job): Promise<number> =>
    (await stopInStep(({ signal }, step) => job(signal, step))).times.length

  test.for<[string, Job]>([
    ["reads `aborted`", (signal, step) => step.then(() => signal.aborted)],
    ["reads `reason`", (signal, step) => step.then(() => signal.reason)],
    ["catches `throwIfAborted`", (signal, step) => step.then(() => signal.throwIfAborted()).catch(() => {})],
    ["has a listener", (signal, step) => Promise.race([aborted(signal), step])],
    ["has set `onabort`", (signal, step) => {
      // oxlint-disable-next-line unicorn/prefer-add-event-listener -- the test is about this property
      signal.onabort = () => {}
      return step
    }],
    ["reads a signal of `AbortSignal.any`", (signal, step) => {
      const derived = AbortSignal.any([signal, new AbortController().signal])
      return step.then(() => derived.aborted)
    }],
    ["swallows the error of an aborted call", (signal, step) => {
      return Promise.race([once(new EventEmitter(), "answer", { signal }).catch(() => {}), step])
    }],
    ["has checked its signal only before its last step", async (signal, step) => {
      signal.throwIfAborted()
      if (!signal.aborted) await step
    }],
    ["has passed its signal only to an earlier step", async (signal, step) => {
      const server = new EventEmitter()
      const answer = once(server, "answer", { signal })
      server.emit("answer")
      await answer
      await step
    }]
  ])("is repeated if it %s", async ([, job]) => {
    expect(await countAttempts(job)).toBe(2)
  })

  test("is repeated if it has spread its argument", async () => {
    expect((await stopInStep((run, step) => Promise.all([{ ...run }, step]))).times).toHaveLength(2)
  })

  test("is repeated if it takes a lock for each customer, and catches the errors", async () => {
    const { times } = await stopInStep(async ({ signal }, step, node) => {
      for (const customer of ["ada", "bob", "eve"]) {
        signal.throwIfAborted()
        await step.then(() => node.lock(customer, () => {})).catch(() => {})
      }
    })
    expect(times).toHaveLength(2)
  })

  test.for([300, 8000])("is not repeated if it has never taken its signal, after %d ms", async (stepMillis) => {
    const { repetitions, times } = await stopInStep(({ token }, step) => step.then(() => token), { stepMillis })
    expect(times).toHaveLength(1)
    expect(repetitions()).toEqual([])
  })

  test.for([300, 8000])("has finished with maxAttempts 1, and causes a warning, after %d ms", async (stepMillis) => {
    const options = { stepMillis, maxAttempts: 1 }
    const { lines, times } = await stopInStep(({ signal }, step) => step.then(() => signal.aborted), options)
    expect(times).toHaveLength(1)
    expect(lines.find(({ message }) => /invoices.*maxAttempts/.test(message))?.level).toBe("warn")
  })

  test("is not repeated if it has stopped its own job", async () => {
    const { cluster } = await beforeThree()
    let sent = 0
    for (const node of cluster.nodes) {
      const job = await node.cron("launch", nightly, async ({ signal }) => {
        // `fetch` leaves such a listener behind.
        signal.addEventListener("abort", () => {})
        await Promise.resolve(sent++)
        await job.stop()
      })
    }
    await cluster.until(() => sent > 0)
    await cluster.advance(10_000)
    expect(sent).toBe(1)
  })

  test("is not repeated if it has closed its own node", async () => {
    const { cluster, times } = await startJob(nightly, ({ signal }, node) => {
      signal.throwIfAborted()
      void node.close()
    })
    await cluster.advance(60_000)
    expect(times).toHaveLength(1)
  })

  test.for([1, 2])(
    "closes at most %d nodes, its maxAttempts, if it awaits the close of its own node",
    async (maxAttempts) => {
      const { cluster, times } = await startJob(nightly, (_, node) => node.close(), { maxAttempts })
      await cluster.advance(180_000)
      expect(times).toHaveLength(maxAttempts)
    }
  )

  test("closes one node with maxAttempts 1, if it closes its own node inside a lock", async () => {
    const options = { maxAttempts: 1 }
    const { cluster, times } = await startJob(nightly, (_, node) => node.lock("recycle", () => node.close()), options)
    await cluster.advance(180_000)
    expect(times).toHaveLength(1)
  })

  test("is repeated if it has closed its own node, and then throws", async () => {
    let isFirst = true
    const { cluster, times } = await startJob(nightly, async (_, node) => {
      if (!isFirst) return
      isFirst = false
      await node.close()
      throw new Error("the work has failed")
    })
    await cluster.advance(120_000)
    expect(times).toHaveLength(2)
  })
})

test("a run that throws at its abort is repeated even with maxAttempts 1, and does not delay the stop", async () => {
  const job = ({ signal }: CronRun) => aborted(signal).then(() => signal.throwIfAborted())
  const { cluster, holder, times } = await startJob(nightly, job, { maxAttempts: 1 })
  const before = cluster.now().getTime()
  await holder.close()
  // PM2 kills a process after 1.6 s.
  expect(cluster.now().getTime() - before).toBeLessThan(1600)
  await cluster.advance(3000)
  expect(times).toHaveLength(2)
})

test("the times between a stop and the next start count as missed", async () => {
  const { a, cluster } = await beforeThree()
  const times: Array<number> = []
  const schedule = () =>
    a.cron("invoices", "*/10 * * * * *", ({ scheduledAt }) => times.push(scheduledAt.getUTCSeconds()))
  const job = await schedule()
  await cluster.until(() => times.length > 0)
  await job.stop()
  await cluster.advance(25_000)
  await schedule()
  await cluster.advance(2000)
  expect(times).toEqual([0, 20])
})

test("a new schedule does not apply to the past", async () => {
  const { a, cluster } = await beforeThree()
  const times: Array<string> = []
  const schedule = (cron: string) =>
    a.cron("invoices", cron, ({ scheduledAt }) => times.push(scheduledAt.toISOString().slice(14, 19)))
  const job = await schedule("0,30 * * * * *")
  await cluster.advance(25_000)
  await job.stop()
  await schedule("15,45 * * * * *")
  await cluster.advance(10_000)
  expect(times).toEqual(["00:00"])
})
