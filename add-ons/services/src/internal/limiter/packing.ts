/**
 * Encodes batches of rate limit checks and their answers as rows of little-endian doubles, one row for each. This is
 * faster than a struct schema for each row, whose encoding takes about a third of the total time of a check.
 */
import { type Answer, answerSize, type Check, checkSize, fieldSize, maxBatch } from "./messages.ts"

/**
 * A check with its position in the original batch. The id of that batch (its "trip") and the index together identify
 * the check, also after it was forwarded to another node.
 */
export interface NumberedCheck {
  readonly index: number
  readonly check: Check
}

const pack = <A>(
  items: ReadonlyArray<A>,
  rowSize: number,
  fieldsOf: (item: A) => ReadonlyArray<number>
): Uint8Array => {
  const view = new DataView(new ArrayBuffer(items.length * rowSize))
  let position = 0
  for (const item of items) {
    for (const field of fieldsOf(item)) view.setFloat64(fieldSize * position++, field, true)
  }
  return new Uint8Array(view.buffer)
}

const readerOf = (rows: Uint8Array) => {
  const view = new DataView(rows.buffer, rows.byteOffset, rows.length)
  let position = 0
  return () => view.getFloat64(fieldSize * position++, true)
}

export const packChecks = (checks: ReadonlyArray<NumberedCheck>) => ({
  keys: checks.map(({ check }) => check.key),
  rows: pack(
    checks,
    checkSize,
    ({ check, index }) => [index, check.tokens, check.limit, check.refillMillis, Number(check.allowOverflow)]
  )
})

export const unpackChecks = (keys: ReadonlyArray<string>, rows: Uint8Array): Array<NumberedCheck> => {
  const next = readerOf(rows)
  return keys.map((key) => ({
    // Keep the index below `maxBatch`. This node remembers one answer for each index of a batch, so a peer could
    // otherwise make it remember any number of answers.
    index: (next() >>> 0) % maxBatch,
    check: { key, tokens: next(), limit: next(), refillMillis: next(), allowOverflow: next() === 1 }
  }))
}

export const packAnswers = (answers: ReadonlyArray<Answer>): Uint8Array =>
  pack(answers, answerSize, ({ age, level, result, timeToLive }) => [result, level, timeToLive, age])

/** Returns a function that reads the next answer. */
export const answerReader = (rows: Uint8Array): () => Answer => {
  const next = readerOf(rows)
  return () => ({ result: next(), level: next(), timeToLive: next(), age: next() })
}
