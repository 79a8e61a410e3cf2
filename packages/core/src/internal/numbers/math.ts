/**
 * Logarithms with the same result on every JavaScript engine. The last bit of `Math.log` can differ between engines, so
 * one seed could produce different simulation runs.
 */

const bits = new DataView(new ArrayBuffer(8))

/**
 * Returns the natural logarithm of a positive, normal number. The function uses only the four basic operations, because
 * IEEE 754 defines their exact results.
 */
export const ln = (x: number): number => {
  // Split x into mantissa * 2^exponent, so that ln x = ln mantissa + exponent * ln 2. The high word of a double has
  // the exponent plus 1023 above its lowest 20 bits. Setting that exponent to 0 leaves a mantissa from 1 to 2.
  bits.setFloat64(0, x)
  const high = bits.getUint32(0)
  let exponent = (high >>> 20) - 1023
  bits.setUint32(0, (high & 0xfffff) | 0x3ff00000)
  let mantissa = bits.getFloat64(0)
  if (mantissa > Math.SQRT2) {
    mantissa /= 2
    exponent++
  }
  // ln m = 2 artanh((m - 1) / (m + 1)), where the argument is below 0.172
  const s = (mantissa - 1) / (mantissa + 1)
  const square = s * s
  // artanh s = s + s^3/3 + s^5/5 + ..., whose terms after s^23 are too small to change a double
  let sum = 0
  for (let k = 23; k >= 1; k -= 2) sum = sum * square + 1 / k
  return exponent * Math.LN2 + 2 * s * sum
}

/** Returns the base-10 logarithm, rounded to nine decimal places so that powers of ten give whole numbers. */
export const log10 = (x: number): number => Math.round(ln(x) / Math.LN10 * 1e9) / 1e9

/** Returns the logarithm to an integer base, rounded up: the lowest `k >= 0` with `base^k >= x`. */
export const ceilLog = (x: number, base: number): number => {
  let exponent = 0
  for (let power = 1; power < x; power *= base) exponent++
  return exponent
}
