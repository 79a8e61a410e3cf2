/** Detects a wrong setting: a node on a loopback address cannot work with seeds on other machines. */
import * as Effect from "effect/Effect"
import { type Address, isLoopback } from "../../Address.ts"
import { LocalNode } from "../../node/LocalNode.ts"
import { Transport } from "../../transport/Transport.ts"

/** Warns if the node uses a loopback address, but a seed does not. `seeds` must be IP addresses, not host names. */
export const warnOfRemoteSeeds = Effect.fnUntraced(function*(seeds: ReadonlyArray<Address>) {
  const node = yield* LocalNode
  const isBound = (yield* Transport).reach === "loopback"
  const isHidden = isBound || isLoopback(node.address)
  const remote = isHidden ? seeds.find((seed) => !isLoopback(seed) && seed !== node.address) : undefined
  if (remote === undefined) return
  const cause = isLoopback(node.address) ? `has the loopback address ${node.address}` : "is bound to a loopback address"
  node.warn(
    "loopback",
    `this node ${cause}, so it cannot work with the seed ${remote} on another machine. `
      + "Set `host` to 0.0.0.0, or to an address that the seed can reach",
    { kind: "Loopback", severity: "Error", lasts: () => node.members.size === 0 }
  )
})
