/**
 * The queue of tasks that are ready to run.
 *
 * Tasks run in rounds. A round consists of all tasks that are ready at its start, sorted by priority number, as in
 * Effect's `MixedScheduler`. A task that is added later waits for the next round, so that no task waits forever.
 */
import { RingBuffer } from "@effect-gossip/core/internal/testing"

type Task = () => void

export class RunQueue {
  /** Tasks of priority 0. Nearly all tasks have this priority. */
  readonly #tasks = new RingBuffer<Task>()
  /** Tasks of other priorities, in ascending order. */
  #others: Array<{ readonly priority: number; readonly tasks: Array<Task> }> = []
  /** Tasks of the current round, in the order in which they run. */
  #round: Array<Task> = []
  #cursor = 0

  push(task: Task, priority: number): void {
    if (priority === 0) this.#tasks.push(task)
    else this.#pushOther(task, priority)
  }

  shift(): Task | undefined {
    if (this.#cursor === this.#round.length) {
      // If all tasks have the priority 0, their order of arrival is already the order of the rounds.
      if (this.#others.length === 0) return this.#tasks.shift()
      this.#startRound()
    }
    const task = this.#round[this.#cursor]
    this.#cursor++
    return task
  }

  get isEmpty(): boolean {
    return this.#tasks.size === 0 && this.#others.length === 0 && this.#cursor >= this.#round.length
  }

  #startRound(): void {
    const round: Array<Task> = []
    const others = this.#others
    this.#others = []
    let index = 0
    for (; index < others.length && others[index]!.priority < 0; index++) round.push(...others[index]!.tasks)
    for (let task = this.#tasks.shift(); task !== undefined; task = this.#tasks.shift()) round.push(task)
    for (; index < others.length; index++) round.push(...others[index]!.tasks)
    this.#round = round
    this.#cursor = 0
  }

  #pushOther(task: Task, priority: number): void {
    let index = 0
    while (index < this.#others.length && this.#others[index]!.priority < priority) index++
    const bucket = this.#others[index]
    if (bucket !== undefined && bucket.priority === priority) bucket.tasks.push(task)
    else this.#others.splice(index, 0, { priority, tasks: [task] })
  }
}
