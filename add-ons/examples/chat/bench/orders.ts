/** The orders that `pnpm add-ons bench soak` gives to its processes. */

/** The share of the load that one process produces. Rates are per second. */
export interface Load {
  /** Messages of a topic. */
  readonly messages: number
  /** Messages that the lobby stores. */
  readonly lines: number
  readonly writes: number
  readonly visits: number
  /** The keys to write. No other process writes them at the same time. */
  readonly rooms: ReadonlyArray<string>
}

/** The work that the chat has acknowledged to one process. */
export interface Work {
  messages: number
  lines: number
  writes: number
  visits: number
  /** The last subject of each room. */
  readonly subjects: Record<string, string>
}

export interface Sample {
  /** Share of one core since the last sample. */
  readonly cpu: number
  /** Heap and buffers after a full garbage collection, in MB. */
  readonly heap: number
}

/** The chat as one process sees it. */
export interface View {
  readonly received: number
  readonly lines: number
  readonly visits: number
  readonly subjects: Record<string, string>
}

export interface Orders {
  /** Waits until the node is ready. */
  readonly ready: () => void
  readonly begin: (load: Load) => void
  readonly sample: () => Sample
  readonly view: () => View
  /** Ends the load. */
  readonly finish: () => Work
  /** Leaves the cluster, and returns the longest stall of the event loop since the node started, in milliseconds. */
  readonly leave: () => number
}

export interface Order {
  readonly order?: keyof Orders
  readonly load?: Load | undefined
}
