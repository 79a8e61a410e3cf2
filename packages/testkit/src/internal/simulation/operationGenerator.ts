/** Generates random operations, and simplifies one. */
import * as Schema from "effect/Schema"
import type { Kind, Operation } from "../../Operation.ts"

/** Returns the schema of the operations that a search draws for a cluster of `size` nodes. */
export const schema = (kinds: ReadonlyArray<Kind>, at: Schema.Codec<number>, size: number): Schema.Codec<Operation> => {
  const version = Schema.optionalKey(Schema.Literals([1, 2]))
  const wait = Schema.optionalKey(Schema.Literals([1000, 10_000]))
  const sizes = [1, size - 1, size + 1, 2 * size].filter((nodes) => nodes >= 1 && nodes <= 1000)
  const variants: Record<Kind, ReadonlyArray<Schema.Codec<Operation>>> = {
    RollingDeploy: [
      Schema.TaggedStruct("RollingDeploy", { at, names: Schema.Literals(["same", "new"]), version }),
      Schema.TaggedStruct("RollingDeploy", {
        at,
        names: Schema.Literal("new"),
        surge: Schema.Literals([1, 2]),
        version
      })
    ],
    BlueGreen: [Schema.TaggedStruct("BlueGreen", { at, overlap: wait, version })],
    Scale: [Schema.TaggedStruct("Scale", { at, nodes: Schema.Literals([...new Set(sizes)]) })],
    FullRestart: [Schema.TaggedStruct("FullRestart", { at, downtime: wait, version })]
  }
  return Schema.Union(kinds.flatMap((kind) => variants[kind]))
}

/** Returns the variants of an operation that lack one optional property, keep the names, or have fewer nodes. */
export const simpler = (operation: Operation): ReadonlyArray<Operation> => {
  if (operation._tag === "Scale") {
    return Array.from({ length: operation.nodes - 1 }, (_, index) => ({ ...operation, nodes: index + 1 }))
  }
  const variants = ["version", "surge", "overlap", "downtime"]
    .filter((key) => key in operation)
    .map((key) => Object.fromEntries(Object.entries(operation).filter(([other]) => other !== key)) as Operation)
  const canKeepNames = operation._tag === "RollingDeploy" && operation.names === "new" && operation.surge === undefined
  return canKeepNames ? [...variants, { ...operation, names: "same" }] : variants
}
