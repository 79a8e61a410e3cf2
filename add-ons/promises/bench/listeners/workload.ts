/** The part that the programs of `pnpm add-ons bench listeners` share. Each program measures one kind of listener. */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises"

/** The heap of one listener, in bytes. */
export interface Heap {
  readonly idle: number
  /**
   * After each listener has had an event. This is what the end of the listeners frees, because a node also retains the
   * messages that it has published.
   */
  readonly used: number
}

export interface Workload<Handle> {
  /**
   * Starts a listener with a function of its own, which calls `countEvent`. Returns what an application would keep to
   * end that listener.
   */
  readonly listen: (index: number) => Handle | Promise<Handle>
  readonly end: (handle: Handle, index: number) => unknown
  /** Causes one event for each of `count` listeners. */
  readonly notify: (count: number) => Promise<unknown>
}

/** A program has the arguments `KIND COUNT`. */
export const kind: string = process.argv[2]!
const count: number = Number(process.argv[3])

let events: number = 0

export const countEvent = (): void => {
  events++
}

export const channelOf = (index: number): string => `user:${index}`

/** Returns the function `notify` of listeners that have a channel each. */
export const publishToEach =
  (publish: (channel: string) => Promise<unknown>): Workload<never>["notify"] => async (count) => {
    for (let index = 0; index < count; index++) await publish(channelOf(index))
  }

const settledHeap = async (): Promise<number> => {
  await sleep(500)
  gc!()
  return process.memoryUsage().heapUsed
}

/** Prints a `Heap` as the last line, and ends the process. */
export const measureHeap = async <Handle>({ end, listen, notify }: Workload<Handle>): Promise<never> => {
  const handles: Array<Handle | undefined> = Array.from({ length: count })
  const before = await settledHeap()
  for (let index = 0; index < count; index++) {
    handles[index] = await listen(index)
    if (index % 1000 === 0) await nextTurn()
  }
  const idle = await settledHeap()
  await notify(count)
  const hasNotifiedAll = (): boolean => events >= count
  while (!hasNotifiedAll()) await sleep(10)
  const used = await settledHeap()
  await Promise.all(handles.map((handle, index) => end(handle!, index)))
  handles.fill(undefined)
  const ended = await settledHeap()
  const heap: Heap = { idle: (idle - before) / handles.length, used: (used - ended) / handles.length }
  await new Promise((resolve) => process.stdout.write(`${JSON.stringify(heap)}\n`, resolve))
  return process.exit(0)
}
