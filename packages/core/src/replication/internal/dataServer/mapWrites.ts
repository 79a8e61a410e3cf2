/** Answers the requests that write to a map. Each request first plans all its writes, and then makes them in one commit. */
import * as Arr from "effect/Array"
import * as Bytes from "effect/Bytes"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { toBinaryString } from "../../../internal/encoding/bytes.ts"
import { binary } from "../../../internal/encoding/valueCodec.ts"
import { toLookupKey } from "../collection/lookupKey.ts"
import { expectationOf, finite } from "../map/writer.ts"
import type { Write } from "../model.ts"
import { type Handled, orRefuse, refuse, type Refused, type Send } from "./dataServer.ts"
import { findChange, firstAccepted, looksLikeJson, normalize, readingsOf, textsOf } from "./entryForms.ts"
import { type KeyPrefix, readPrefix } from "./keyPrefix.ts"
import { type MapLines, orRefuseBytes, type Parts } from "./mapLines.ts"
import {
  type Line,
  type LineOutcome,
  type MapLine,
  nothing,
  type Outcome,
  type RequestOf,
  unchanged
} from "./requests.ts"
import { expectedTime, parseTime } from "./taggedJson.ts"

/** What a request does with one key. A `Write` names the version that it has seen, so that no check is outdated. */
type Plan =
  | { readonly _tag: "Write"; readonly write: Write; readonly outcome: Omit<LineOutcome, "index"> }
  | { readonly _tag: "Keep"; readonly outcome: Omit<LineOutcome, "index"> }
  | { readonly _tag: "Expired" | "Skip" }
  | { readonly _tag: "Bad"; readonly problem: string }

interface Permissions {
  readonly overwriteUnreadable: boolean
  readonly allowUnreadable?: boolean
}

const maxTimeToLive = 3650 * 24 * 3600 * 1000

const bad = (problem: string): Plan => ({ _tag: "Bad", problem })

/** Returns the paths of all fields of a stored value. */
const fieldsOf = (stored: Uint8Array): ReadonlyArray<string> =>
  textsOf(stored).filter(({ isName }) => isName).map(({ path, text }) => `${path}["${text}"]`)

const summarize = (plans: ReadonlyArray<Plan>): Outcome => {
  const lines = plans.flatMap((plan, index) => "outcome" in plan ? [{ ...plan.outcome, index }] : [])
  const count = (counter: LineOutcome["counter"]): number =>
    new Set(lines.filter((line) => line.counter === counter).map(({ key }) => key)).size
  return {
    ...nothing,
    added: count("added"),
    overwritten: count("overwritten"),
    deleted: count("deleted"),
    kept: count("kept"),
    expired: plans.filter(({ _tag }) => _tag === "Expired").length,
    problems: plans.flatMap((plan, index) => plan._tag === "Bad" ? [{ index, problem: plan.problem }] : []),
    lines
  }
}

export const makeMapWrites = Effect.fnUntraced(function*<K, V>(
  { collection, id, keys, locks, reader, schemas, settings, values }: Parts<K, V>,
  { checkKey, findValueProblem, isUnreadable, keyForm, lineOf, parseKey, valueForm }: MapLines
) {
  const clock = yield* Clock.Clock

  /** Like a write of the application, a request replaces an entry that it cannot read only if it is told to. */
  const planWrite = Effect.fnUntraced(function*(
    write: Omit<Write, "encodedKey">,
    permissions: Permissions
  ): Effect.fn.Return<Plan> {
    const { isReadable = true, key, value } = write
    if (key.length > settings.maxKeySize) return bad(`the key has more than maxKeySize, ${settings.maxKeySize} bytes`)
    if (value !== undefined && value.length > settings.maxValueSize) {
      return bad(`the value has more than maxValueSize, ${settings.maxValueSize} bytes`)
    }
    const encodedKey = toLookupKey(key)
    const stored = reader.findStored(encodedKey)
    const expects = expectationOf(stored)
    const former = stored?.value
    if (former === undefined && value === undefined) return { _tag: "Skip" }
    const isReplaced = former !== undefined && (value === undefined || !Bytes.Equivalence(value, former))
    const wasUnreadable = isReplaced && (yield* isUnreadable({ key, value: former }))
    if (wasUnreadable && !permissions.overwriteUnreadable) {
      return bad("the existing entry does not fit this node's schema. Add --overwrite-unreadable to replace it")
    }
    const replacesReadable = !isReadable && isReplaced && !wasUnreadable
    if (replacesReadable && !permissions.allowUnreadable) return bad("an entry would become unreadable")
    const counter = former === undefined ? "added" : "overwritten"
    const outcome = {
      counter: value === undefined ? "deleted" : counter,
      key: encodedKey,
      size: key.length + (value?.length ?? 0),
      formerSize: former === undefined ? 0 : key.length + former.length,
      isReadable,
      replacesReadable
    } as const
    return { _tag: "Write", write: { key, encodedKey, value, timeToLive: write.timeToLive, expects }, outcome }
  })

  /** Makes the planned writes in one commit, or none of them. It plans again if one of the keys has changed meanwhile. */
  const commit = Effect.fnUntraced(function*(
    plan: Effect.Effect<ReadonlyArray<Plan>>,
    winner: "First" | "Last" = "Last"
  ): Effect.fn.Return<Handled, Refused> {
    while (true) {
      const plans = yield* plan
      const outcome = summarize(plans)
      if (outcome.problems.length > 0) return yield* refuse(outcome.problems[0]!.problem)
      const keyed = plans.flatMap((one) => one._tag === "Write" ? [[one.outcome.key, one.write] as const] : [])
      const writes = new Map(winner === "First" ? Arr.reverse(keyed) : keyed)
      const version = yield* orRefuse(locks.holdAll(writes.keys())(collection.write([...writes.values()])))
      if (version !== "Outdated") return { outcome, version }
    }
  })

  // ---------------------------------------------------------------------------
  // set and delete
  // ---------------------------------------------------------------------------

  /** An unknown field is a typing error, unless another release has stored that field in this entry. */
  const checkValue = (given: Uint8Array, former: Uint8Array | undefined): Result.Result<Uint8Array, string> =>
    Result.orElse(
      normalize(binary(schemas.value, { onExcessProperty: "error" }), given),
      () =>
        Result.flatMap(normalize(values, given), (normalized) => {
          const known = new Set([normalized, former].flatMap((bytes) => bytes ? fieldsOf(bytes) : []))
          const unknown = fieldsOf(given).find((field) => !known.has(field))
          return unknown === undefined ? Result.succeed(given) : Result.fail(`the schema has no field ${unknown}`)
        })
    )

  const set = Effect.fnUntraced(function*(request: RequestOf<"SetExactly">, send: Send) {
    const key = yield* parseKey(request.key)
    const former = reader.find(key)
    // Text that begins like JSON is no string. A mistake in it would otherwise be stored.
    const readings = readingsOf(request.value).slice(0, looksLikeJson(request.value) ? -1 : undefined)
    if (readings.length === 0) {
      return yield* refuse("the value is not valid JSON. For a string, put it in double quotes")
    }
    const readValue = Effect.fnUntraced(function*(json: unknown) {
      const bytes = Result.flatMap(valueForm.fromJson(json), (given) => checkValue(given, former?.value))
      const problem = Result.isSuccess(bytes) ? yield* findValueProblem(bytes.success) : undefined
      return problem === undefined ? bytes : Result.fail(problem)
    })
    const value = yield* orRefuseBytes("value", yield* firstAccepted(readings, readValue))
    const timeToLive = request.timeToLive ?? settings.timeToLive
    const handled = yield* commit(Effect.all([planWrite({ key, value, timeToLive: finite(timeToLive) }, request)]))
    const written = { key, value, expiresAt: collection.now() + timeToLive }
    yield* send(yield* Effect.forEach(former === undefined ? [written] : [written, former], lineOf))
    return handled
  })

  const deleteKeys = (all: ReadonlyArray<Uint8Array>, permissions: Permissions): Effect.Effect<Handled, Refused> =>
    commit(Effect.forEach(all, (key) => planWrite({ key, value: undefined }, permissions)))

  const deleteOne = (request: RequestOf<"Delete">): Effect.Effect<Handled, Refused> =>
    Effect.flatMap(parseKey(request.key), (key) => deleteKeys([key], request))

  const deleteAll = (request: RequestOf<"DeleteAll">): Effect.Effect<Handled, Refused> =>
    Effect.flatMap(
      Effect.forEach(request.keys, (json) => orRefuseBytes("key", keyForm.fromJson(json))),
      (all) => deleteKeys(all, request)
    )

  // ---------------------------------------------------------------------------
  // import
  // ---------------------------------------------------------------------------

  const prefixOf = (text: string | null): KeyPrefix | undefined =>
    text === null ? undefined : readPrefix(schemas.key, text)

  const prepareImport = ({ prefix }: RequestOf<"PrepareImport">): Effect.Effect<Handled> =>
    Effect.sync(() => {
      const used = collection.handle.size()
      // A full map removes its tombstones, so their bytes count as room.
      let bytes = settings.maxBytes - used.bytes
      for (const { size } of collection.handle.collection?.entries.tombstones.values() ?? []) bytes += size
      const problem = prefixOf(prefix)?.problem
      const problems = problem === undefined ? [] : [{ index: 0, problem }]
      return { outcome: { ...nothing, free: { keys: settings.maxKeys - used.keys, bytes }, problems } }
    })

  const timeToLiveOf = ({ expiresAt }: MapLine): Result.Result<number, string> => {
    if (expiresAt === undefined) return Result.succeed(settings.timeToLive)
    if (expiresAt === null) return Result.succeed(Infinity)
    const timeToLive = (parseTime(expiresAt) ?? NaN) - clock.currentTimeMillisUnsafe()
    if (timeToLive <= maxTimeToLive) return Result.succeed(timeToLive)
    return Result.fail(`expiresAt must be ${expectedTime}, and within 3650 days`)
  }

  /** An imported key keeps the fields of a newer release. Without them, different keys could become one. */
  const importKey = (bytes: Uint8Array): Result.Result<Uint8Array, string> =>
    Result.orElse(checkKey(bytes), () => Result.map(normalize(keys, bytes), () => bytes))

  const planLine = Effect.fnUntraced(function*(
    line: Line,
    request: RequestOf<"ImportLines">,
    prefix: KeyPrefix | undefined
  ): Effect.fn.Return<Plan> {
    if (!("map" in line)) return bad(`${id} is a map, and not a CRDT`)
    const givenKey = keyForm.fromJson(line.key)
    if (Result.isSuccess(givenKey) && prefix?.matches(toBinaryString(givenKey.success)) === false) {
      return { _tag: "Skip" }
    }
    // A backup can have the write of a CRDT with this map's name. It is no entry of the map, and the peers would refuse it.
    if (Result.isSuccess(givenKey) && givenKey.success.length === 0 && request.isBackup) return { _tag: "Skip" }
    const isChecked = !request.isBackup && line.unreadable !== true
    const key = isChecked ? Result.flatMap(givenKey, importKey) : givenKey
    if (Result.isFailure(key)) return bad(`the key is invalid: ${key.failure}`)
    const value = valueForm.fromJson(line.value)
    if (Result.isFailure(value)) return bad(`the value is invalid: ${value.failure}`)
    const problem = yield* findValueProblem(value.success)
    const refusal = isChecked ? problem ?? findChange(values, value.success) : undefined
    if (refusal !== undefined) return bad(`the value is invalid: ${refusal}`)
    const timeToLive = timeToLiveOf(line)
    if (Result.isFailure(timeToLive)) return bad(timeToLive.failure)
    if (timeToLive.success <= 0) return { _tag: "Expired" }
    const existing = request.ifAbsent ? reader.findStored(toLookupKey(key.success)) : undefined
    if (existing !== undefined) {
      return { _tag: "Keep", outcome: { ...unchanged, counter: "kept", key: existing.encodedKey } }
    }
    const isReadable = problem === undefined && Result.isSuccess(keys.decode(key.success))
    const write = { key: key.success, value: value.success, timeToLive: finite(timeToLive.success), isReadable }
    return yield* planWrite(write, request)
  })

  const importLines = (request: RequestOf<"ImportLines">): Effect.Effect<Handled, Refused> => {
    const prefix = prefixOf(request.prefix)
    const plan = Effect.forEach(request.lines, (line) => planLine(line, request, prefix))
    if (request.isCheck) return Effect.map(plan, (plans) => ({ outcome: summarize(plans) }))
    // With `ifAbsent`, the first line of a key counts, as it does if a later request has the second line.
    return commit(plan, request.ifAbsent ? "First" : "Last")
  }

  return { deleteAll, deleteOne, importLines, prepareImport, set }
})
