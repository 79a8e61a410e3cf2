/** Starts the membership of a node, leaves the cluster, and joins again. */
import type { Address } from "../../../Address.ts"
import type { MembershipState } from "../membershipState.ts"
import type { MemberUpdate } from "../messages.ts"
import type { MemberRemoval } from "../table/memberRemoval.ts"
import type { UpdateRules } from "../table/updateRules.ts"
import type { Joining, OnJoined } from "./joining.ts"

/** The functions that each protocol implements to take part in the cluster, and to leave it. */
export interface JoinAndLeaveSteps {
  /** Starts the protocol's timers. `isRejoining` is true if the node had left the cluster before. */
  readonly participate: (isRejoining: boolean) => void
  /** Immediately announces this node's leave to some members. */
  readonly sendLeave: () => void
  /** Returns whether the node has announced its leave often enough. */
  readonly hasSentLeave: () => boolean
}

export class JoinAndLeave {
  readonly #state: MembershipState
  readonly #rules: UpdateRules
  readonly #removal: MemberRemoval
  readonly #joining: Joining
  readonly #steps: JoinAndLeaveSteps
  /** Callbacks that run when the node has left. */
  #onLeft: Array<() => void> = []

  constructor(
    state: MembershipState,
    rules: UpdateRules,
    removal: MemberRemoval,
    joining: Joining,
    steps: JoinAndLeaveSteps
  ) {
    this.#state = state
    this.#rules = rules
    this.#removal = removal
    this.#joining = joining
    this.#steps = steps
  }

  /** @param known the member table from before a restart, as updates, or undefined at the first start */
  start(known: ReadonlyArray<MemberUpdate> | undefined): void {
    const state = this.#state
    // After a restart, emit no events for members that subscribers already know. The `Membership` service publishes the
    // differences.
    state.isRestoring = known !== undefined
    for (const update of known ?? []) this.#rules.receive(update, "sync")
    this.#removal.startReaping()
    const { incarnation } = state.self.state
    if (state.phase === "left") this.#rules.refutation.announceLeave(incarnation)
    else this.#rules.refutation.announceAlive(incarnation)
    state.isRestoring = false
    if (state.phase !== "left") this.#participate(false)
  }

  #participate(isRejoining: boolean): void {
    this.#steps.participate(isRejoining)
    this.#joining.start()
  }

  join(seeds: ReadonlyArray<Address>, onJoined: OnJoined): void {
    if (this.#state.phase !== "running") this.#rejoin()
    this.#joining.join(seeds, onJoined)
  }

  #rejoin(): void {
    this.#completeLeave()
    this.#state.rejoin()
    this.#rules.refutation.announceAlive(this.#state.self.state.incarnation + 1)
    this.#participate(true)
  }

  setMetadata(metadata: Uint8Array): void {
    const state = this.#state
    state.metadata = metadata
    if (state.phase === "running") this.#rules.refutation.announceAlive(state.self.state.incarnation + 1)
  }

  leave(onLeft: () => void): void {
    const state = this.#state
    if (state.phase === "left") return onLeft()
    this.#onLeft.push(onLeft)
    if (state.phase === "leaving") return
    state.phase = "leaving"
    this.#rules.refutation.announceLeave()
    this.#steps.sendLeave()
    this.completeLeaveIfSent()
  }

  /**
   * Completes the leave if the node has announced it often enough, or if no other member is live. Call this function
   * after each announcement.
   */
  completeLeaveIfSent(): void {
    const state = this.#state
    if (state.phase !== "leaving") return
    // This node already has the status `Left`, so `clusterSize` counts only the other members.
    const hasLivePeers = state.clusterSize > 0
    if (hasLivePeers && !this.#steps.hasSentLeave()) return
    state.phase = "left"
    this.#completeLeave()
  }

  #completeLeave(): void {
    for (const onLeft of this.#onLeft.splice(0)) onLeft()
  }

  /** Called when the node stops. Announces the leave once, because there is no time left to repeat it. */
  stop(): void {
    if (this.#state.phase === "running") this.#rules.refutation.announceLeave()
    this.#state.phase = "left"
    this.#steps.sendLeave()
  }
}
