/**
 * Generates random operations (deploys, scaling and restarts) for a search, and simplifies the operations of a run that
 * has failed.
 */
import * as Schema from "effect/Schema"
import type { Kind, Operation } from "../../Operation.ts"

/**
 * A scale-down that is undone later. The cluster scales down to `nodes` nodes. After the duration `for`, the removed
 * nodes return with their old disks. Independent random operations would rarely come in this order, so the search draws
 * them together.
 */
export interface Absence {
  readonly _tag: "Absence"
  readonly at: number
  readonly for: number
  readonly nodes: number
  /** A deploy or restart that runs just before the removed nodes return. Its field `at` is ignored. */
  readonly last?: Operation
}

/** One random value of the generator. `operationsOf` expands it into one to three operations. */
export type Draw = Operation | Absence

export interface Bounds {
  readonly kinds: ReadonlyArray<Kind>
  /** The number of nodes with which the cluster starts. */
  readonly size: number
  readonly at: Schema.Codec<number>
  /** The duration of an `Absence`, or of the firewall between the old and the new nodes of a deploy. */
  readonly span: Schema.Codec<number>
}

const startups = [2000, 10_000, 40_000]

/**
 * Returns the schema from which a search draws its operations.
 *
 * In each union, the schemas with more properties must come first, because shrinking decodes a value with the first
 * schema that fits. For example, if the plain deploy came first, a deploy with a `cutOff` would fit it, and lose its
 * `cutOff`.
 */
export const schema = ({ at, kinds, size, span }: Bounds): Schema.Codec<Draw> => {
  const version = Schema.optionalKey(Schema.Literals([1, 2]))
  const wait = Schema.optionalKey(Schema.Literals([1000, 10_000]))
  const sizes = [...new Set([1, size - 1, size + 1, 2 * size])].filter((nodes) => nodes >= 1 && nodes <= 1000)
  const startup = Schema.Literals(startups)
  const cutOff = Schema.Struct({ for: span, protocol: Schema.optionalKey(Schema.Literals(["UDP", "TCP"])) })
  /** Adds a firewall (`cutOff`) or a slow start (`startup`) to half of the deploys. */
  const deploy = <Fields extends Schema.Struct.Fields>(plain: Schema.Struct<Fields>) =>
    Schema.Union([
      Schema.Struct({ ...plain.fields, cutOff, startup: Schema.optionalKey(startup) }),
      Schema.Struct({ ...plain.fields, startup }),
      plain,
      plain
    ])
  const variants: Record<Kind, ReadonlyArray<Schema.Codec<Operation>>> = {
    RollingDeploy: [
      deploy(Schema.TaggedStruct("RollingDeploy", {
        at,
        names: Schema.Literal("new"),
        surge: Schema.Literals([1, 2]),
        version
      })),
      deploy(Schema.TaggedStruct("RollingDeploy", { at, names: Schema.Literals(["same", "new"]), version }))
    ],
    BlueGreen: [deploy(Schema.TaggedStruct("BlueGreen", { at, overlap: wait, version }))],
    Scale: [Schema.TaggedStruct("Scale", { at, nodes: Schema.Literals(sizes) })],
    FullRestart: [Schema.TaggedStruct("FullRestart", { at, downtime: wait, version })]
  }
  const operations = kinds.flatMap((kind) => variants[kind])
  if (!kinds.includes("Scale") || size === 1 || size > 1000) return Schema.Union(operations)
  const fewer = sizes.filter((nodes) => nodes < size)
  const absence = Schema.TaggedStruct("Absence", { at, for: span, nodes: Schema.Literals(fewer) })
  const restarts = operations.filter((operation) => !variants.Scale.includes(operation))
  if (restarts.length === 0) return Schema.Union([...operations, absence])
  // Half of the absences are the hardest case: only one node remains, and it restarts before the others return. At that
  // moment, no node has the data in memory any more.
  const hardest = Schema.Struct({ ...absence.fields, nodes: Schema.Literal(1), last: Schema.Union(restarts) })
  const any = Schema.Struct({ ...absence.fields, last: Schema.optionalKey(Schema.Union(restarts)) })
  return Schema.Union([...operations, Schema.Union([hardest, any])])
}

/** Returns the operations of a draw, for a cluster that starts with `size` nodes. */
export const operationsOf = (draw: Draw, size: number): ReadonlyArray<Operation> => {
  if (draw._tag !== "Absence") return [draw]
  const end = draw.at + draw.for
  return [
    { _tag: "Scale", at: draw.at, nodes: draw.nodes },
    ...(draw.last === undefined ? [] : [{ ...draw.last, at: end }]),
    { _tag: "Scale", at: end, nodes: size, disks: "old" }
  ]
}

type Shorten = (millis: number) => ReadonlyArray<number>

/**
 * Returns simpler variants of a draw. Each variant makes one change: it omits a part of an `Absence` or an optional
 * property, scales to fewer nodes, shortens a duration, or lets a rolling deploy keep the names of the nodes.
 */
export const simpler = (draw: Draw, shorten: Shorten): ReadonlyArray<Draw> => {
  if (draw._tag !== "Absence") return simplerOperations(draw, shorten)
  const { last, ...rest } = draw
  const down: Operation = { _tag: "Scale", at: draw.at, nodes: draw.nodes }
  if (last === undefined) return [down]
  return [down, last, rest, ...simplerOperations(last, shorten).map((last) => ({ ...rest, last }))]
}

const simplerOperations = (operation: Operation, shorten: Shorten): ReadonlyArray<Operation> => {
  if (operation._tag === "Scale") {
    return Array.from({ length: operation.nodes - 1 }, (_, index) => ({ ...operation, nodes: index + 1 }))
  }
  const variants = ["cutOff", "startup", "version", "surge", "overlap", "downtime"]
    .filter((key) => key in operation)
    .map((key) => Object.fromEntries(Object.entries(operation).filter(([other]) => other !== key)) as Operation)
  if (operation._tag === "FullRestart") return variants
  const { cutOff, startup = 0 } = operation
  for (const shorter of startups) if (shorter < startup) variants.push({ ...operation, startup: shorter })
  if (cutOff !== undefined) {
    if (cutOff.protocol !== undefined) variants.push({ ...operation, cutOff: { for: cutOff.for } })
    for (const span of shorten(cutOff.for)) {
      if (span > 0) variants.push({ ...operation, cutOff: { ...cutOff, for: span } })
    }
  }
  const canKeepNames = operation._tag === "RollingDeploy" && operation.names === "new" && operation.surge === undefined
  return canKeepNames ? [...variants, { ...operation, names: "same" }] : variants
}
