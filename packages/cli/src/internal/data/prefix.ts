/** The flag `--prefix`, which selects keys by the start of a string, or by the leading elements of a tuple. */
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import { isDeepStrictEqual } from "node:util"
import { Failure } from "../failure.ts"

export const flag = Flag.String("prefix").pipe(
  Flag.withDescription(`Only the keys that begin with this text, or with these elements, such as '["acme"]'`),
  // An unset variable of a shell would otherwise select all keys.
  Flag.filter(
    (text) => text !== "" && !/^\s*(""|\[\s*\])\s*$/.test(text),
    () => "Expected a prefix that is not empty."
  ),
  Flag.optional
)

/** Keeps the items whose key, in its JSON form, has the prefix. Fails at a key of a type that has no prefix. */
export type Select = <A>(
  items: ReadonlyArray<A>,
  keyOf: (item: A) => unknown
) => Effect.Effect<ReadonlyArray<A>, Failure>

const noPrefix = new Failure({
  reason: "Usage",
  error: "--prefix needs keys that are strings or tuples.",
  remedy: "Remove --prefix."
})

export const select = (prefix: Option.Option<string>): Select => {
  if (Option.isNone(prefix)) return (items) => Effect.succeed(items)
  const text = prefix.value
  const json = Result.getOrElse(Result.try((): unknown => JSON.parse(text)), () => text)
  const start = typeof json === "string" ? json : text
  const matches = (key: string | ReadonlyArray<unknown>): boolean => {
    if (typeof key === "string") return key.startsWith(start)
    if (Array.isArray(json)) return isDeepStrictEqual(key.slice(0, json.length), json)
    return key[0] === text || isDeepStrictEqual(key[0], json)
  }
  return <A>(items: ReadonlyArray<A>, keyOf: (item: A) => unknown) => {
    const selected: Array<A> = []
    for (const item of items) {
      const key = keyOf(item)
      if (typeof key !== "string" && !Array.isArray(key)) return Effect.fail(noPrefix)
      if (matches(key)) selected.push(item)
    }
    return Effect.succeed(selected)
  }
}
