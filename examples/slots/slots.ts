/** Maps each key to a hash slot, and each slot to the node that claims it. */
import * as Schema from "effect/Schema"

export const slotCount = 16_384

/** CRC16 in the variant XMODEM. Each character of the text is one byte. */
const crc16 = (bytes: string): number => {
  let crc = 0
  for (const byte of bytes) {
    crc ^= byte.charCodeAt(0) << 8
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1) & 0xffff
  }
  return crc
}

/** Returns the slot of a key. If the key has a hash tag, as in `{user1}.name`, only the tag counts. */
export const slotOf = (key: string): number => {
  const open = key.indexOf("{")
  const close = key.indexOf("}", open)
  return crc16(open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key) % slotCount
}

/** The six nodes. Nodes with the same letter are a pair: one is the primary, and the other is its replica. */
export const names = ["a1", "b1", "c1", "a2", "b2", "c2"] as const
export const Name = Schema.Literals(names)
export type Name = typeof Name.Type

export const partnerOf = (name: Name): Name => names[(names.indexOf(name) + 3) % names.length]!

export const Epoch = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
const Slot = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: slotCount - 1 }))

/** A primary's claim to a range of slots. `epoch` is Redis's configuration epoch: the election that the primary has won. */
export const Claim = Schema.Struct({ primary: Name, first: Slot, last: Slot, epoch: Epoch })
export type Claim = typeof Claim.Type

/** The claims of a new cluster, as `redis-cli --cluster create` assigns them. A range always stays in its pair. */
export const firstClaims: ReadonlyArray<Claim> = [
  { primary: "a1", first: 0, last: 5460, epoch: 1 },
  { primary: "b1", first: 5461, last: 10_922, epoch: 2 },
  { primary: "c1", first: 10_923, last: 16_383, epoch: 3 }
]

const rangeOf = ({ first, last, primary }: Claim) => `${first}-${last} of pair ${primary[0]}`

/** The claims that a node knows. They differ from the first claims only in their epochs, and in the primary of a pair. */
export const Claims = Schema.Array(Claim).check(Schema.makeFilter(
  (claims) => claims.map(rangeOf).join() === firstClaims.map(rangeOf).join(),
  { expected: `the claims ${firstClaims.map(rangeOf).join(", ")}` }
))

export const claimOfSlot = (claims: ReadonlyArray<Claim>, slot: number): Claim =>
  claims.find(({ first, last }) => first <= slot && slot <= last)!

export const claimOfPair = (claims: ReadonlyArray<Claim>, name: Name): Claim =>
  claims.find(({ primary }) => primary === name || primary === partnerOf(name))!

/**
 * For each range, the claim with the higher epoch wins. The result is the same in whichever order the claims arrive.
 */
export const merge = (known: ReadonlyArray<Claim>, heard: ReadonlyArray<Claim>): ReadonlyArray<Claim> =>
  known.map((claim) => heard.find(({ epoch, first }) => first === claim.first && epoch > claim.epoch) ?? claim)
