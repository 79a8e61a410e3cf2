/** The messages between the command `pnpm bench calls` and its processes. */

export const sides = ["pool", "effect", "grpc", "nats"] as const
export type Side = typeof sides[number]

export interface Load {
  /** The number of calls. */
  readonly count: number
  /** How many calls are open at once. */
  readonly lanes: number
  /** The bytes of the text in each request, answer and element. */
  readonly size: number
  /** With this field, each call returns a stream of that many elements. */
  readonly elements?: number
}

/** A process without a load only reports its CPU time. */
export interface Order {
  readonly load: Load
}

export interface Report {
  /** The CPU time since the start of the process. */
  readonly cpuMillis: number
  /** The time that the load has taken. */
  readonly millis: number
  /** The time of each call. */
  readonly latencies: ReadonlyArray<number>
}

export interface Job {
  readonly id: number
  readonly text: string
}

export interface Client {
  /** The worker answers with the job. */
  readonly call: (job: Job) => Promise<Job>
  /** Asks for `job.id` elements, and returns how many have arrived. */
  readonly stream: (job: Job) => Promise<number>
}

/** How a side serves calls, and makes them. `ports` has those of the two workers, or for NATS that of its server first. */
export interface Program {
  readonly serve: (ports: ReadonlyArray<number>, index: number) => Promise<unknown>
  readonly connect: (ports: ReadonlyArray<number>) => Promise<Client>
}

export const host = "127.0.0.1"

/** Makes the elements of a stream one by one, as a live source does. */
export function* elementsOf({ id, text }: Job): Generator<Job> {
  for (let index = 0; index < id; index++) yield { id: index, text }
}
