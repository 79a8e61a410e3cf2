/** Samples of replicated data. A node both sends and stores these bytes, so they belong to both formats. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as Crdt from "../../src/crdt/Crdt.ts"
import { packRecord } from "../../src/replication/internal/collection/encoding.ts"
import { replicaId } from "../../src/replication/internal/versions/versionVector.ts"

const time = { millis: 1000, counter: 2 }
export const dot = { ...time, replica: replicaId("a", 1) }

const lifetime = { timeToLive: 500, expiresAt: 300 }
const writer = { node: "a", incarnation: 1, time }

const MVRegister = Crdt.MVRegister(Schema.String)
const LWWRegister = Crdt.LWWRegister(Schema.String)
const ORSet = Crdt.ORSet(Schema.String)
const ORMap = Crdt.ORMap({ key: Schema.String, value: Crdt.GCounter })

/** Returns the bytes of the state after one write. */
const stateAfter = <S, A>(crdt: Crdt.Crdt<S, A>, write: (state: Crdt.State<S>) => Crdt.Delta<S>): Uint8Array =>
  Schema.encodeSync(crdt.schema)(Result.getOrThrow(write(crdt.empty)))

export const records = {
  value: packRecord({ ...dot, value: Uint8Array.of(4) }),
  "value with a lifetime": packRecord({ ...dot, value: Uint8Array.of(4), lifetime }),
  tombstone: packRecord({ ...dot, value: undefined }),
  "tombstone of an expired value": packRecord({ ...dot, value: undefined, lifetime }),
  GCounter: stateAfter(Crdt.GCounter, (state) => Crdt.GCounter.increment(state, writer, 7)),
  PNCounter: stateAfter(Crdt.PNCounter, (state) => Crdt.PNCounter.decrement(state, writer, 7)),
  MVRegister: stateAfter(MVRegister, (state) => MVRegister.set(state, writer, "red")),
  LWWRegister: stateAfter(LWWRegister, (state) => LWWRegister.set(state, writer, "red")),
  ORSet: stateAfter(ORSet, (state) => ORSet.add(state, writer, "red")),
  ORMap: stateAfter(ORMap, (state) => ORMap.update(state, "red", (count) => Crdt.GCounter.increment(count, writer, 7)))
}
