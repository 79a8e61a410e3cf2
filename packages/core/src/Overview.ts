/**
 * The status documents of several nodes, with the problems that their comparison shows. The command `effect-gossip` and
 * the dashboard show this value.
 *
 * @since 0.1.0
 */
import * as Schema from "effect/Schema"
import { Problem, StatusDocument } from "./StatusDocument.ts"

/**
 * The answer of one node.
 *
 * @category models
 * @since 0.1.0
 */
export const Report = Schema.Struct({
  document: StatusDocument,
  /** The Unix times in milliseconds at which the observer has asked and got the document, by the observer's clock. */
  askedAt: Schema.Finite,
  receivedAt: Schema.Finite
})

/**
 * @category models
 * @since 0.1.0
 */
export type Report = typeof Report.Type

/**
 * A node that has not sent its document.
 *
 * @category models
 * @since 0.1.0
 */
export const Silent = Schema.Struct({
  /** The name of the node. If the observer does not know it, the URL at which it has asked. */
  name: Schema.String,
  reason: Schema.String
})

/**
 * @category models
 * @since 0.1.0
 */
export type Silent = typeof Silent.Type

/**
 * @category models
 * @since 0.1.0
 */
export const Overview = Schema.Struct({
  /** Ordered by the name of the node. */
  reports: Schema.Array(Report),
  silent: Schema.Array(Silent),
  /** The problems of all nodes and of their comparison, each cause once. The most severe one comes first. */
  problems: Schema.Array(Problem)
})

/**
 * @category models
 * @since 0.1.0
 */
export type Overview = typeof Overview.Type

/**
 * Compares the documents of the nodes.
 *
 * @category constructors
 * @since 0.1.0
 */
export const make = (reports: ReadonlyArray<Report>, silent: ReadonlyArray<Silent> = []): Overview => ({
  reports: reports.toSorted((a, b) => a.document.name < b.document.name ? -1 : 1),
  silent,
  problems: reports.flatMap(({ document }) => document.problems)
})
