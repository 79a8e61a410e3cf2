/** Exports the state of a CRDT, and merges an imported one. A merge never rolls the CRDT back. */
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import * as Result from "effect/Result"
import { retiredBelow } from "../../../crdt/causalContext.ts"
import type { State } from "../../../crdt/state.ts"
import type { States } from "../../../crdt/states.ts"
import type { OpenCollection } from "../openCollection.ts"
import { describe, type Handle, orRefuse, refuse } from "./dataServer.ts"
import { type Line, type LineOutcome, nothing, type RequestOf, unchanged } from "./requests.ts"

export interface Parts {
  readonly collection: OpenCollection
  readonly states: States<State<unknown>>
  readonly maxValueSize: number
  readonly currentState: () => State<unknown>
  /** Returns the reason if the node's schemas reject a value of the state. */
  readonly findValueProblem: (state: State<unknown>) => string | undefined
}

/**
 * Returns whether two clusters have retired overlapping ranges of incarnations. A merge can then drop the writes of one of
 * them. `mayLoseWrites` misses this case, because it assumes that the later retirement includes the earlier one.
 */
const haveRivalRetirements = ({ context: a }: State<unknown>, { context: b }: State<unknown>): boolean => {
  const startOfA = a.retired[0] ?? Infinity
  const startOfB = b.retired[0] ?? Infinity
  return startOfA !== startOfB && startOfA < retiredBelow(b) && startOfB < retiredBelow(a)
}

export const make = ({ collection, currentState, findValueProblem, maxValueSize, states }: Parts): Handle => {
  const { name } = collection.handle

  /** Returns `current`, merged with the state of a line. */
  const mergeLine = (current: State<unknown>, line: Line, isBackup: boolean): Result.Result<State<unknown>, string> => {
    if (!("crdt" in line)) return Result.fail(`${name} is a CRDT, and not a map`)
    const state = Result.getOrUndefined(Result.map(Base64.decode(line.state), states.decode))
    if (state === undefined) return Result.fail(`the state is damaged, or belongs to another type of CRDT than ${name}`)
    const problem = isBackup || line.unreadable ? undefined : findValueProblem(state)
    if (problem !== undefined) return Result.fail(`a value is invalid: ${problem}`)
    const merged = states.merge(current, state)
    if (states.countOverflows(merged) > states.countOverflows(current)) {
      return Result.fail(`the merge would raise a counter above 2^53 - 1, so that reads fail with CounterOverflow`)
    }
    const size = states.sizeOf(merged)
    if (size > maxValueSize && size >= states.sizeOf(current)) {
      return Result.fail(`the merged state has more than maxValueSize, ${maxValueSize} bytes`)
    }
    if (!states.mayLoseWrites(current, state) && !haveRivalRetirements(current, state)) return Result.succeed(merged)
    return Result.fail(
      `${name} has retired the processes that wrote this state, so a merge could drop their writes. If the CRDT has ` +
        `existed since the export, it has them: add --skip ${name}. Otherwise import into a cluster where it is still empty`
    )
  }

  const importLines = Effect.fnUntraced(function*(request: RequestOf<"ImportLines">) {
    let imported = currentState()
    const problems: Array<{ readonly index: number; readonly problem: string }> = []
    const lines: Array<LineOutcome> = []
    for (const [index, line] of request.lines.entries()) {
      const merged = mergeLine(imported, line, request.isBackup)
      if (Result.isFailure(merged)) {
        problems.push({ index, problem: merged.failure })
      } else if (merged.success !== imported) {
        const isReadable = findValueProblem(merged.success) === undefined
        const replacesReadable = !isReadable && collection.handle.size().keys > 0 &&
          findValueProblem(imported) === undefined
        if (replacesReadable && !request.allowUnreadable) {
          problems.push({ index, problem: `${name} would become unreadable` })
        }
        lines.push({ ...unchanged, index, counter: "merged", isReadable, replacesReadable })
        imported = merged.success
      }
    }
    const outcome = { ...nothing, merged: Math.min(lines.length, 1), lines, problems }
    if (request.isCheck) return { outcome }
    if (problems.length > 0) return yield* refuse(problems[0]!.problem)
    return { outcome, version: yield* orRefuse(collection.update(() => imported)) }
  })

  return (request, send) => {
    if (request._tag === "List") return describe(collection, "Crdt", send)
    if (request._tag === "PrepareImport") return Effect.succeed({ outcome: nothing })
    if (request._tag === "ImportLines") return importLines(request)
    if (request._tag !== "Export") return refuse(`${name} is a CRDT, which has no keys`)
    const bytes = states.encode(currentState())
    if (bytes === undefined) return refuse(`the state of ${name} is too large`)
    const line = { crdt: name, state: Base64.encode(bytes) }
    const unreadable = findValueProblem(currentState()) !== undefined
    return Effect.as(send([unreadable ? { ...line, unreadable } : line]), { outcome: nothing })
  }
}
