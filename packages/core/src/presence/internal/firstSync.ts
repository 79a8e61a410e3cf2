/**
 * The first sync of presence. Each member that uses presence is the _owner_ of one _list_ of entries. After a node has
 * joined, it loads the list of each owner that it knows at that time.
 */
import * as Effect from "effect/Effect"
import { Lifecycle } from "../../lifecycle/Lifecycle.ts"
import { Membership } from "../../membership/Membership.ts"
import { type Attached, LocalNode } from "../../node/LocalNode.ts"
import { sourceGrace } from "../../replication/firstSync/decision.ts"
import { watchProgress } from "../../replication/firstSync/firstSync.ts"
import type { SyncGate } from "../../replication/firstSync/syncGate.ts"
import type { List } from "./list.ts"
import type { PresenceMachine } from "./machine.ts"
import type { PresenceTable } from "./table.ts"

/** Runs until each list is loaded or dropped, or no reachable member can deliver it. */
export const syncPresence = Effect.fnUntraced(
  function*(
    table: PresenceTable,
    { machine, run }: Pick<Attached<PresenceMachine>, "machine" | "run">,
    gate: SyncGate
  ) {
    const node = yield* LocalNode
    const membership = yield* Membership
    const introducer = (yield* Lifecycle).introducer()
    const lists = [...table.lists.values()]
    const missing = () => lists.filter((list) => !list.isLoaded && table.lists.get(list.owner) === list)
    const hasProgressed = (millis: number) => machine().pulls.hasProgressed(millis)

    const pullAll = Effect.gen(function*() {
      const pull = run<void>(({ pulls }, complete) => pulls.load(missing(), complete))
      yield* pull
      while (missing().some((list) => !list.isUnavailable)) yield* Effect.delay(pull, "1 second")
    })

    /**
     * Returns whether a missing list is worth waiting for. A list that is marked as unavailable is not. Any other list
     * is worth it in two cases:
     *
     * - The loading of some list has made progress in the last minute (`sourceGrace`).
     * - The list's owner is alive, and is the member that has accepted this node into the cluster (`introducer`).
     */
    const isExpected = ({ isUnavailable, owner }: List) =>
      !isUnavailable &&
      (hasProgressed(sourceGrace) || (owner === introducer && membership.getUnsafe(owner)?.status === "Alive"))
    const giveUp = Effect.gen(function*() {
      yield* Effect.sleep(sourceGrace)
      while (missing().some(isExpected)) yield* Effect.sleep("1 second")
    })

    yield* Effect.raceAllFirst([pullAll, giveUp, watchProgress({ name: "presence", node, gate }, hasProgressed)])
    table.isSynced = true
    const owner = missing()[0]?.owner
    if (owner === undefined) return
    node.warn("incomplete presence", `presence may lack data: this node continues without the entries of ${owner}`)
  }
)
