/**
 * Implements the parts that `MVRegister` and `LWWRegister` share. The state holds every value that has not been
 * overwritten, stored under the dot of its write. `../README.md` defines dots.
 *
 * @pure
 */
import type { Replica } from "../causalContext.ts"
import { nextDot, replacing, type State } from "../state.ts"
import type { DotFun, Payload } from "./dotStore.ts"
import type { StoredValue, Values } from "./values.ts"

export const payload = <A>(values: Values<A>): Payload<StoredValue<A>> => ({
  join: (a, b) => b.encoded > a.encoded ? b : a,
  isEqual: (a, b) => a.encoded === b.encoded,
  write: (writer, { encoded }) => writer.string(encoded),
  read: (reader) => {
    const encoded = reader.string()
    return { encoded, value: reader.value(() => values.read(encoded)) }
  },
  value: ({ value }) => value
})

/** Returns the delta of a write that replaces all current values. */
export const write = <P>(state: State<DotFun<P>>, replica: Replica, payload: P): State<DotFun<P>> => {
  const dot = nextDot(state.context, replica)
  return { store: [{ dot, payload }], context: replacing(state.store, dot) }
}
