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
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { Address } from "../../../Address.ts"
import type { ReadyNode, Registration } from "../../../membership/Discovery.ts"
import type * as Lifecycle from "../../Lifecycle.ts"
import { listNames } from "../../waitTexts.ts"

/** Time between two readings of the list, in milliseconds. */
const interval = 1000

/** Timeout for one reading of the list, in milliseconds. */
const timeout = 10_000

/** The facts that a starting node knows about the list. */
export interface ReadyList extends Lifecycle.ReadyNodes {
  /** Waits until the first reading has succeeded or failed. */
  readonly tried: Effect.Effect<void>
  /** Waits until the last of the listed nodes has stopped. */
  readonly emptied: Effect.Effect<void>
}

/** The list of a node that has no `Discovery`, or one without records. It is always empty. */
export const none: ReadyList = {
  consult: Effect.void,
  mayRun: false,
  tried: Effect.void,
  emptied: Effect.never,
  includes: () => false,
  areAmong: () => true,
  describe: () => undefined
}

/** The list is `Unknown` from each start of the polling until the discovery has answered. */
type List = { readonly _tag: "Unknown" } | { readonly _tag: "Listed"; readonly nodes: ReadonlyArray<ReadyNode> }

interface Dependencies {
  readonly read: NonNullable<Registration["readyNodes"]>
  /** Returns whether this node has been ready. From then on, the list matters only during `consult`. */
  readonly hasBeenReady: () => boolean
  /** The polling ends when this scope closes. */
  readonly scope: Scope.Scope
}

export class ReadyNodes implements ReadyList {
  readonly #dependencies: Dependencies
  #list: List = { _tag: "Unknown" }
  #isPolling = false
  readonly #tried = Latch.makeUnsafe()
  readonly #emptied = Latch.makeUnsafe()
  /** The number of open scopes of {@link consult}. */
  #consulters = 0
  readonly tried = this.#tried.await
  readonly emptied = this.#emptied.await

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies
  }

  /** Starts to poll the list, unless the polling already runs. */
  readonly start: Effect.Effect<unknown> = Effect.suspend(() => {
    if (this.#isPolling) return Effect.void
    this.#isPolling = true
    this.#list = { _tag: "Unknown" }
    this.#tried.closeUnsafe()
    return Effect.forkIn(this.#poll(), this.#dependencies.scope)
  })

  /**
   * Polls for as long as the list matters. Ignores failures, because the discovery already reports them when it looks up
   * addresses.
   */
  #poll(): Effect.Effect<void> {
    const read = this.#dependencies.read.pipe(
      Effect.timeout(timeout),
      Effect.flatMap((nodes) => this.#update(nodes)),
      Effect.exit,
      Effect.andThen(this.#tried.open)
    )
    return Effect.gen({ self: this }, function*() {
      while (this.#applies()) yield* Effect.all([read, Effect.sleep(interval)], { concurrency: 2 })
      this.#isPolling = false
    })
  }

  #update(nodes: ReadonlyArray<ReadyNode>): Effect.Effect<unknown> {
    const hadNodes = this.#list._tag === "Listed" && this.#list.nodes.length > 0
    this.#list = { _tag: "Listed", nodes }
    return hadNodes && nodes.length === 0 ? this.#emptied.release : Effect.void
  }

  readonly consult = Effect.acquireRelease(
    Effect.sync(() => this.#consulters++),
    () => Effect.sync(() => this.#consulters--)
  ).pipe(Effect.andThen(this.start), Effect.andThen(this.#tried.await))

  get mayRun(): boolean {
    const mayHaveNodes = this.#list._tag === "Unknown" || this.#list.nodes.length > 0
    return mayHaveNodes && this.#applies()
  }

  /**
   * Returns whether a peer is one of the listed nodes. A record counts only if this node has seen it being renewed.
   * Otherwise it could be left over from a crashed process, and the peer could be a new process with the same name and
   * address, but without the data.
   */
  includes({ address, id }: { readonly address: Address; readonly id: string }): boolean {
    return this.#renewed().some((node) => node.name === id && node.address === address)
  }

  areAmong(names: ReadonlyArray<string>): boolean {
    return this.#list._tag === "Listed" && this.#list.nodes.every(({ name }) => names.includes(name))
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
    return this.#consulters > 0 || !this.#dependencies.hasBeenReady()
  }

  #renewed(): ReadonlyArray<ReadyNode> {
    return this.#list._tag === "Listed" ? this.#list.nodes.filter(({ isRenewed }) => isRenewed) : []
  }
}
