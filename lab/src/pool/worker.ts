/** Runs jobs in a thread of its own. */
import { parentPort } from "node:worker_threads"
import type { Answer, Job, Results } from "./pool.ts"

// load each module only when it is needed, because loading the simulator takes a second
const run = async (job: Job): Promise<Results[Job["_tag"]]> => {
  switch (job._tag) {
    case "Detection": {
      const { observe } = await import("../membership/detection.ts")
      return observe(job.trial)
    }
    case "Attack": {
      const { observe } = await import("../attack/attacks.ts")
      return observe(job.name, job.trial)
    }
    case "Spread": {
      const { observe } = await import("../epidemics/spread.ts")
      return job.seeds.map((seed) => observe(job.setting, seed))
    }
  }
}

parentPort!.on("message", async (job: Job) => {
  let answer: Answer
  try {
    answer = { _tag: "Done", result: await run(job) }
  } catch (error) {
    answer = { _tag: "Failed", problem: error instanceof Error ? error.message : String(error) }
  }
  // oxlint-disable-next-line require-post-message-target-origin -- a thread has no origin
  parentPort!.postMessage(answer)
})
