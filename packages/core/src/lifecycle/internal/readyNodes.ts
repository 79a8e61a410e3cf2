/**
 * Tells a starting node whether its cluster is already running.
 *
 * Some kinds of `Discovery` keep a record for each node, which that node renews while it runs. This class polls the
 * list of the other nodes that have been ready. If the list is not empty, the cluster runs and has data. The starting
 * node must then reach one of the listed nodes, however long that takes.
 *
 * The list matters until this node has been ready itself. After that, the class polls it only while a caller asks for
 * it, by keeping a scope of `consult` open.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { constFalse } from "effect/Function"
import * as Latch from "effect/Latch"
import type { Address } from "../../Address.ts"
import type { ReadyNode, Registration } from "../../membership/Discovery.ts"
import type * as Lifecycle from "../Lifecycle.ts"
import { listNames } from "../waitTexts.ts"

/** Time between two readings of the list, in milliseconds. */
const interval = 1000

/** Timeout for one reading of the list, in milliseconds. */
const timeout = 10_000

export class ReadyNodes implements Lifecycle.ReadyNodes {
  /** Returns whether this node has been ready. From then on, the list matters only during `consult`. */
  hasBeenReady: () => boolean = constFalse
  /**
   * Returns whether this node has left the cluster. It must then stop appearing in the lists of other nodes, because it
   * no longer gives them data, even if its process still runs.
   */
  hasLeft: () => boolean = constFalse
  /** Returns whether a live peer has the address. The discovery asks this before it deletes a record. */
  hasMemberAt: (address: Address) => boolean = constFalse
  /** The latest list. It is undefined until the discovery has answered once. */
  #nodes: ReadonlyArray<ReadyNode> | undefined = []
  readonly #tried = Latch.makeUnsafe(true)
  readonly #emptied = Latch.makeUnsafe()
  /** The number of open scopes of {@link consult}. */
  #consulters = 0
  /** Starts to poll the list, unless the polling already runs. */
  #start: Effect.Effect<unknown> = Effect.void

  /**
   * Polls `list` for as long as the list matters. Ignores failures, because the discovery already reports them when it
   * looks up addresses.
   */
  watch(list: NonNullable<Registration["readyNodes"]>) {
    const update = (nodes: ReadonlyArray<ReadyNode>) => {
      const hasEmptied = nodes.length === 0 && this.#nodes !== undefined && this.#nodes.length > 0
      this.#nodes = nodes
      return hasEmptied ? this.#emptied.release : Effect.void
    }
    const read = list.pipe(
      Effect.timeout(timeout),
      Effect.flatMap(update),
      Effect.exit,
      Effect.andThen(this.#tried.open)
    )
    const body = () => Effect.all([read, Effect.sleep(interval)], { concurrency: 2 })
    let isReading = false
    const continueReading = () => {
      isReading = this.#applies()
      return isReading
    }
    const readAll = Effect.whileLoop({ while: continueReading, body, step: () => {} })
    return Effect.flatMap(Effect.scope, (scope) => {
      this.#start = Effect.suspend(() => {
        if (isReading) return Effect.void
        isReading = true
        this.#nodes = undefined
        this.#tried.closeUnsafe()
        return Effect.forkIn(readAll, scope)
      })
      return this.#start
    })
  }

  readonly consult = Effect.acquireRelease(
    Effect.sync(() => this.#consulters++),
    () => Effect.sync(() => this.#consulters--)
  ).pipe(Effect.andThen(() => this.#start), Effect.andThen(this.#tried.await))

  get mayRun(): boolean {
    return this.#nodes?.length !== 0 && this.#applies()
  }

  /** Waits until the first reading has succeeded or failed. */
  readonly tried = this.#tried.await

  /** Waits until the last of the listed nodes has stopped. */
  readonly emptied = this.#emptied.await

  /**
   * Returns whether a peer is one of the listed nodes. A record counts only if this node has seen it being renewed.
   * Otherwise it could be left over from a crashed process, and the peer could be a new process with the same name and
   * address, but without the data.
   */
  includes({ address, id }: { readonly address: Address; readonly id: string }): boolean {
    return this.#renewed().some((node) => node.name === id && node.address === address)
  }

  areAmong(names: ReadonlyArray<string>): boolean {
    return this.#nodes?.every(({ name }) => names.includes(name)) === true
  }

  describe(reached: ReadonlyArray<string> = []): string | undefined {
    const missing = this.#renewed().filter(({ name }) => !reached.includes(name))
    const all = missing.map(({ address, name }) => `${name} at ${address}`)
    if (all.length === 0 || !this.mayRun) return undefined
    const nodes = listNames(all)
    return reached.length > 0
      ? `the data may be at ${nodes}, which this node cannot reach. Repair the link to these nodes, or stop them`
      : `the cluster runs without this node, which cannot reach ${nodes}. `
        + "Repair the link to one of these nodes, or stop them all"
  }

  /** Returns whether the list matters now. */
  #applies(): boolean {
    return this.#consulters > 0 || !this.hasBeenReady()
  }

  #renewed(): ReadonlyArray<ReadyNode> {
    return this.#nodes?.filter(({ isRenewed }) => isRenewed) ?? []
  }
}

/** The list of the node that is being built. A node without `Discovery` has none. */
export const CurrentReadyNodes = Context.Reference<ReadyNodes | undefined>(
  "@effect-gossip/core/lifecycle/internal/readyNodes",
  { defaultValue: () => undefined }
)
