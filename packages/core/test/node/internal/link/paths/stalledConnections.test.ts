import { assert, describe, it } from "@effect/vitest"
import { constVoid } from "effect/Function"
import * as Address from "../../../../../src/Address.ts"
import type { Carrier } from "../../../../../src/node/internal/link/paths/carrier.ts"
import { Probes } from "../../../../../src/node/internal/link/paths/probes.ts"
import { StalledConnections } from "../../../../../src/node/internal/link/paths/stalledConnections.ts"
import { generator } from "../../../../support/generator.ts"

const member = { id: "n1", address: Address.fromStringUnsafe("10.0.0.2:7946") }

/**
 * Returns the warning of a node after a minute in which all its connections time out, and all its probes are answered.
 *
 * @param step the process runs only once in this many milliseconds, and stands still in between
 */
const warningAt = (step: number, carrier: Carrier = "Udp"): string | undefined => {
  let now = 0
  let warning: string | undefined
  let timers: Array<{ readonly at: number; readonly action: () => void }> = []
  const probes: Probes = new Probes(
    { address: Address.fromStringUnsafe("10.0.0.1:7946"), now: 0, random: generator("n0") },
    (sender, { nonce }) => probes.receive(sender, { _tag: "PathAck", sender, nonce })
  )
  const connections = new StalledConnections({
    context: {
      get now() {
        return now
      },
      setTimer: (delay, action) => {
        timers.push({ at: now + delay, action })
        return { cancel: constVoid }
      },
      warn: (_, text) => {
        warning = text
      }
    },
    probes,
    members: { get: () => member },
    addresses: { usesObservedAddress: () => false },
    carrier
  })
  for (; now < 60_000; now += step) {
    connections.onConnectionFailed(member, { wasOpen: false, problem: "it has not answered for 10 s" })
    const due = timers.filter(({ at }) => at <= now)
    timers = timers.filter(({ at }) => at > now)
    for (const { action } of due) action()
  }
  return warning
}

describe("connections that keep failing", () => {
  it.each([100, 1500])("cause a warning in a process that runs every %i ms", (step) => {
    assert.include(warningAt(step), "Open TCP port")
  })

  it.each([3000, 11_000])("cause no warning in a process that keeps standing still for %i ms", (step) => {
    assert.isUndefined(warningAt(step))
  })

  it("cause a warning that speaks of no port if the transport is a channel", () => {
    assert.match(warningAt(100, "Channel")!, /may not arrive\. Check that the channel [^.]*$/)
  })
})
