/**
 * The values in the committed files of this folder, by their names. Add values, but never change or remove one, because
 * the maps of users contain such values.
 */

/** A value that an application writes, and what it must read. */
export interface Sample {
  readonly written: unknown
  readonly read: unknown
}

const kept = (value: unknown): Sample => ({ written: value, read: value })

const changed = (written: unknown, read: unknown): Sample => ({ written, read })

/** Names that libraries treat specially, to guard against prototype pollution. */
export const awkwardKeys: ReadonlyArray<string> = [...Object.getOwnPropertyNames(Object.prototype), "prototype"]

const halfEmoji = "see you soon 😀".slice(0, 14)

const reserved = { constructor: "Lotus", prototype: { constructor: { prototype: true } } }

export const awkwardValues: Readonly<Record<string, Sample>> = {
  "the field constructor": kept({ the: 12, constructor: 1 }),
  "the field prototype": kept({ price: 9, prototype: true }),
  "the field __proto__": kept({ ["__proto__"]: reserved, constructor: 1 }),
  "other fields of Object.prototype": kept({ toString: 1, valueOf: 2, hasOwnProperty: 3, __defineGetter__: 4 }),
  "fields with the names of methods": kept({ toJSON: 1, next: 2, length: 3 }),
  "unusual names of fields": kept({ "": 0, 7: 1, é: 2, [halfEmoji]: 3, ["k".repeat(300)]: 4 }),
  "reserved names in a Map and a Set": kept(
    new Map<unknown, unknown>([["__proto__", new Set([reserved])], [reserved, 1]])
  ),
  "half an emoji": kept([halfEmoji, "\uDE00", "\uDE00\uD83D"]),
  "half an emoji in a long text": changed(`${"a".repeat(50)}\uD83D`, `${"a".repeat(50)}\uFFFD`),
  "unusual texts": kept(["", "\0", "\uFEFFa", "\uFFFD", "e\u0301", "😀", "😀".repeat(100)]),
  "a byte order mark in a long text": kept(`\uFEFF${"a".repeat(200)}`),
  "whole numbers": kept([0, 127, 128, -32, -33, 65_536, 2 ** 32, -(2 ** 31) - 1, 2 ** 53 - 1, 1 - 2 ** 53, 2 ** 53]),
  "other numbers": kept([0.1, 19.99, Number.MIN_VALUE, Number.MAX_VALUE, NaN, Infinity, -Infinity]),
  "negative zero": changed(-0, 0),
  bigints: kept([0n, -1n, 2n ** 64n, -(10n ** 40n)]),
  dates: kept([0, -1, 1001, 2 ** 32 * 1000, 2 ** 34 * 1000, -8.64e15, 8.64e15].map((millis) => new Date(millis))),
  "empty containers": kept([[], {}, new Map(), new Set(), Buffer.of(), null]),
  // The committed bytes of the second element come from a `Uint16Array`, which releases up to 0.4.0 accepted.
  "binary data": changed(
    [Buffer.of(0xff), new DataView(Uint16Array.of(257).buffer), Uint8Array.of(7).buffer],
    [Buffer.of(0xff), Buffer.of(1, 1), Buffer.of(7)]
  ),
  "undefined and a function": changed([undefined, { a: undefined }, () => 1], [null, {}, undefined]),
  "a method toJSON": changed(
    [new URL("https://example.com/a"), { toJSON: () => reserved }],
    ["https://example.com/a", reserved]
  ),
  "100 levels": kept(Array.from({ length: 99 }).reduce((inner) => [inner], 1))
}
