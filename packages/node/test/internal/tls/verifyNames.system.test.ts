import { NodeGossip } from "@effect-gossip/node"
import { assert, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import { makeAuthority } from "../../../../../tests/support/servers/certificates.ts"
import { start } from "../../nodes.ts"

const options = { discovery: "seeds", host: "127.0.0.1", port: 0, socket: false, leaveTimeout: 0 } as const

it.live.each(["new", "old"])(
  "a new node counts it as a refusal if the %s node cannot verify a name",
  (verifier) =>
    Effect.gen(function*() {
      const { issue } = yield* makeAuthority
      const tlsOf = (name: string) => name === verifier ? { ...issue(name), verifyNames: true } : issue("shared")
      const old = yield* start(NodeGossip.layer({ ...options, name: "old", tls: tlsOf("old") }))
      yield* old.readiness.await
      const seeds = [(yield* old.membership.self).address]
      const fresh = yield* start(NodeGossip.layer({ ...options, name: "new", seeds, tls: tlsOf("new") }))
      const reason = yield* fresh.readiness.check.pipe(
        Effect.map(([missing]) => missing?.reason ?? "ready"),
        Effect.repeat({ while: (reason) => reason.startsWith("no seed"), schedule: Schedule.spaced(20) })
      )
      assert.match(reason, /^the ready node .* refuses this node: .*`tls.verifyNames`/)
    })
)
