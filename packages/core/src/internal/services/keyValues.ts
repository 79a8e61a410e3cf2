import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as PubSub from "effect/PubSub"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { fail, InvalidOption } from "../../GossipError.ts"
import { KeyValues } from "../../KeyValues.ts"
import { decode } from "../base/optionSchema.ts"
import type { GossipMachine } from "../membership/gossipMachine.ts"
import type { AccrualDetector } from "../membership/phi/detector.ts"
import { type Change, OwnKeyValues } from "../membership/phi/keyValueState.ts"
import { Key, maxKeyValues, Value } from "../membership/phi/messages.ts"
import type { RunningMachine } from "./runningMachine.ts"

/** Maximum number of changes that wait for a slow subscriber. */
const changesCapacity = 1024

const isWellFormed = Schema.makeFilter((text: string) =>
  !/\p{Surrogate}/u.test(text) || "a text without lone surrogates"
)

const Entry = Schema.Struct({ key: Key.check(isWellFormed), value: Value.check(isWellFormed) })

/**
 * Makes the `KeyValues` service of a node. In the result, `own` holds the key-values of this node, and `onChange`
 * publishes a change made by another member.
 */
export const makeKeyValues = Effect.fnUntraced(function*(running: RunningMachine<GossipMachine<AccrualDetector>>) {
  const changes = yield* PubSub.sliding<Change>(changesCapacity)
  const onChange = (change: Change) => void PubSub.publishUnsafe(changes, change)
  const own = new OwnKeyValues((change) => {
    const id = running.current?.self.id
    if (id !== undefined) onChange({ id, ...change })
  })
  const entries = (id: string) => running.current?.detector.keyValues(id) ?? new Map<string, string>()
  const keyValues = KeyValues.of({
    set: Effect.fnUntraced(function*(key, value) {
      const entry = yield* decode(Entry, { key, value })
      if (own.set(entry.key, entry.value)) return
      return yield* fail(new InvalidOption({
        option: "key",
        problem: `this node has ${maxKeyValues} keys already, which is the maximum. Remove one first`
      }))
    }),
    remove: (key) => Effect.sync(() => own.remove(key)),
    get: (id, key) => Effect.sync(() => Option.fromUndefinedOr(entries(id).get(key))),
    entries: (id) => Effect.sync(() => entries(id)),
    changes: Stream.interruptWhen(Stream.fromPubSub(changes), running.ended)
  })
  return { keyValues, own, onChange }
})
