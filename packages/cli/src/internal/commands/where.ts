import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { Failure } from "../failure.ts"
import { concurrency, gather } from "../gather.ts"
import { some } from "../layout.ts"
import * as Output from "../output.ts"
import { noteSilent } from "../problems.ts"
import { send, toFailure } from "../request.ts"
import * as Targets from "../targets.ts"

/** The answer of the lookup `entity`. Only the application can compute the group of an entity. */
const Location = Schema.Union([
  Schema.Struct({ group: Schema.String, shard: Schema.Int }),
  Schema.Struct({ types: Schema.Array(Schema.String) }),
  Schema.Null
])

interface Place {
  readonly entity: string
  readonly group: string
  readonly shard: number
  /** The nodes that host the shard. A moving shard can have none, or appear at two. */
  readonly nodes: ReadonlyArray<string>
}

const show: Output.View<Place> = ({ entity, group, nodes, shard }, { paint }) => [
  `${paint("bold", entity)} belongs to ${nodes.length === 0 ? "no node" : paint(["bold", "green"], some(nodes))}  `
  + paint("dim", `shard ${shard} of the group ${group}`)
]

const entity = Argument.String("entity").pipe(
  Argument.withDescription("The type and the id of an entity"),
  Argument.filter((text) => /^.+\/./s.test(text), () => "a type and an id, such as Room/lobby")
)

const unknownType = (entity: string, types: ReadonlyArray<string>) =>
  new Failure({
    reason: "Problem",
    error: `None of the asked nodes knows the type of ${entity}.`,
    remedy: types.length === 0
      ? "Ask a node that runs GossipCluster and has the layer of this entity."
      : `Use one of these types: ${some(types, 20)}. Or ask a node that has the layer of this entity.`
  })

export const where = Command.make(
  "where",
  { entity, ...Targets.flags() },
  Effect.fnUntraced(function*({ entity, ...flags }) {
    const source = yield* Targets.source(flags)
    const { answers, overview } = yield* gather(source)
    const path = `/lookup/entity?${new URLSearchParams({ key: entity })}`
    const ask = (target: Targets.Target) =>
      Effect.result(send(target, { path, answer: Location, timeout: source.timeout }))
    const results = yield* Effect.forEach(answers, ({ target }) => ask(target), { concurrency })
    const known = results.flatMap((result) =>
      result._tag === "Success" && result.success !== null ? [result.success] : []
    )
    const location = known.find((answer) => "shard" in answer)
    if (location === undefined) {
      const failed = results.find((result) => result._tag === "Failure")
      const types = new Set(known.flatMap((answer) => "types" in answer ? answer.types : []))
      return yield* failed === undefined ? unknownType(entity, [...types].sort()) : toFailure(failed.failure)
    }
    const nodes = overview.reports.flatMap(({ document: { name, shards } }) =>
      shards.some(({ group, hosted }) => group === location.group && hosted.includes(location.shard)) ? [name] : []
    )
    yield* Output.print({ entity, ...location, nodes }, show)
    if (nodes.length > 0) return
    yield* noteSilent(overview)
    return yield* new Failure({
      reason: "Problem",
      error: "No node that has answered hosts this shard. It may be moving.",
      remedy: "Try again in a few seconds, and then run \"effect-gossip doctor\"."
    })
  }, Output.reportFailure)
).pipe(
  Command.withDescription("Show the node that hosts an entity. This does not start the entity"),
  Command.withExamples([{ command: "effect-gossip where Room/lobby" }])
)
