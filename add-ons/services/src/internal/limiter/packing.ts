/**
 * Encodes batches of rate limit checks and their answers as rows of little-endian doubles, one row for each. This is
 * faster than a struct schema for each row, which would take about a third of the total time of a check.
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

/** The position of each field in its row. Nodes of all releases must agree on these positions. */
const checkColumns = { index: 0, tokens: 1, limit: 2, refillMillis: 3, allowOverflow: 4 } as const
const answerColumns = { result: 0, level: 1, timeToLive: 2, age: 3 } as const

const littleEndian = true

/** Reads and writes bytes as a table of doubles. Each row has `rowSize` bytes. */
const tableOf = (bytes: Uint8Array, rowSize: number) => {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const offsetOf = (row: number, column: number) => row * rowSize + column * fieldSize
  return {
    get: (row: number, column: number) => view.getFloat64(offsetOf(row, column), littleEndian),
    set: (row: number, column: number, value: number) => view.setFloat64(offsetOf(row, column), value, littleEndian)
  }
}

export const packChecks = (checks: ReadonlyArray<NumberedCheck>) => {
  const rows: Uint8Array = new Uint8Array(checks.length * checkSize)
  const table = tableOf(rows, checkSize)
  checks.forEach(({ check, index }, row) => {
    table.set(row, checkColumns.index, index)
    table.set(row, checkColumns.tokens, check.tokens)
    table.set(row, checkColumns.limit, check.limit)
    table.set(row, checkColumns.refillMillis, check.refillMillis)
    table.set(row, checkColumns.allowOverflow, Number(check.allowOverflow))
  })
  return { keys: checks.map(({ check }) => check.key), rows }
}

export const unpackChecks = (keys: ReadonlyArray<string>, rows: Uint8Array): Array<NumberedCheck> => {
  const table = tableOf(rows, checkSize)
  return keys.map((key, row) => ({
    // Keep the index below `maxBatch`. This node remembers one answer for each index of a batch, so a peer could
    // otherwise make it remember any number of answers.
    index: (table.get(row, checkColumns.index) >>> 0) % maxBatch,
    check: {
      key,
      tokens: table.get(row, checkColumns.tokens),
      limit: table.get(row, checkColumns.limit),
      refillMillis: table.get(row, checkColumns.refillMillis),
      allowOverflow: table.get(row, checkColumns.allowOverflow) === 1
    }
  }))
}

export const packAnswers = (answers: ReadonlyArray<Answer>): Uint8Array => {
  const rows = new Uint8Array(answers.length * answerSize)
  const table = tableOf(rows, answerSize)
  answers.forEach((answer, row) => {
    table.set(row, answerColumns.result, answer.result)
    table.set(row, answerColumns.level, answer.level)
    table.set(row, answerColumns.timeToLive, answer.timeToLive)
    table.set(row, answerColumns.age, answer.age)
  })
  return rows
}

/** Returns a function that reads the next answer. */
export const answerReader = (rows: Uint8Array): () => Answer => {
  const table = tableOf(rows, answerSize)
  let nextRow = 0
  return () => {
    const row = nextRow
    nextRow++
    return {
      result: table.get(row, answerColumns.result),
      level: table.get(row, answerColumns.level),
      timeToLive: table.get(row, answerColumns.timeToLive),
      age: table.get(row, answerColumns.age)
    }
  }
}
