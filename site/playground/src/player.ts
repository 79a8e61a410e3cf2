/** Plays one run: asks a worker for the ticks that real time demands, and keeps the latest answer. */
import type { Answer, ClusterStatus, Request } from "./run/messages.ts"
import { type Action, maxTicks, type Scenario, tickMillis, ticksPerRound } from "./run/scenario.ts"
import type { Frame } from "./run/session.ts"

/** The build replaces this name with the bundle of `worker.ts`. So the page is one file, and needs no server. */
declare const WORKER_SOURCE: string

const workerUrl = URL.createObjectURL(new Blob([WORKER_SOURCE], { type: "text/javascript" }))

export interface Played {
  readonly frame?: Frame
  readonly status?: ClusterStatus
  readonly problem?: string
}

export class Player {
  /** Virtual seconds per real second. 0 pauses the run. */
  speed = 0
  readonly #worker = new Worker(workerUrl)
  readonly #onChange: (played: Played) => void
  #played: Played = {}
  #actions: Array<Action> = []
  #isBusy = true
  /** The tick that the run should have reached. */
  #target: number
  #paintedAt = performance.now()
  #sentAt = performance.now()
  #statusDueAt = 0
  #isStatusOld = false
  #animation = requestAnimationFrame(() => this.#play())

  constructor(scenario: Scenario, onChange: (played: Played) => void) {
    this.#onChange = onChange
    // a replay skips the wait for the first step
    this.#target = scenario.from ?? Math.max(0, (scenario.steps[0]?.tick ?? 0) - ticksPerRound)
    this.#worker.addEventListener("message", ({ data }) => this.#receive(data))
    this.#worker.addEventListener("error", ({ message }) => this.#receive({ _tag: "Failed", problem: message }))
    this.#send({ _tag: "Start", scenario })
  }

  act(action: Action): void {
    this.#actions.push(action)
  }

  /** Advances to the middle of the next round, when the datagrams of that round have arrived. */
  nextRound(): void {
    const half = ticksPerRound / 2
    this.#target = (Math.floor((this.#target - half) / ticksPerRound) + 1) * ticksPerRound + half
  }

  close(): void {
    cancelAnimationFrame(this.#animation)
    this.#worker.terminate()
  }

  #send(request: Request): void {
    this.#isBusy = true
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker has no target origin
    this.#worker.postMessage(request)
  }

  #receive(answer: Answer): void {
    this.#isBusy = answer._tag === "Failed"
    if (answer._tag === "Frame" && answer.status !== undefined) {
      // the cost of the status grows with the square of the number of nodes, so it gets only a share of the time
      const now = performance.now()
      this.#statusDueAt = now + Math.min(Math.max(10 * (now - this.#sentAt), 500), 4000)
    }
    this.#played = answer._tag === "Failed"
      ? { problem: answer.problem }
      : { ...this.#played, frame: answer.frame, ...answer.status && { status: answer.status } }
    this.#onChange(this.#played)
  }

  /** Runs before each paint, so a hidden page stands still. */
  #play(): void {
    this.#animation = requestAnimationFrame(() => this.#play())
    const now = performance.now()
    const elapsed = now - this.#paintedAt
    this.#paintedAt = now
    const { frame } = this.#played
    if (frame === undefined) return
    // on a slow computer the run slows down, and builds up no backlog
    const limit = Math.max(this.#target, frame.tick + ticksPerRound / 4 * Math.max(1, this.speed))
    this.#target = Math.min(this.#target + elapsed * this.speed / tickMillis, limit, maxTicks)
    if (this.#isBusy) return
    const ticks = Math.min(Math.floor(this.#target) - frame.tick, 5 * ticksPerRound)
    const actions = this.#actions.splice(0)
    const changes = ticks > 0 || actions.length > 0
    const withStatus = (changes || this.#isStatusOld) && now >= this.#statusDueAt
    if (!changes && !withStatus) return
    this.#sentAt = now
    this.#isStatusOld = !withStatus
    this.#send({ _tag: "Advance", actions, ticks, withStatus })
  }
}
