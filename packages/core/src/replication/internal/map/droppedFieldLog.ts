/** Logs the stored fields that an `update` of a map has dropped, because the map's schema lacks them. */
import type * as Schema from "effect/Schema"
import { type Change, droppedFieldsOf } from "../../../internal/encoding/droppedFields.ts"
import { shorten } from "../../../internal/encoding/valueCodec.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"

/** Maximum number of fields that a map logs. A struct may have replaced a record, whose fields are unlimited. */
const maxFields = 16

export type DroppedFieldLog = (change: Change<Uint8Array>) => void

/** The warning has no diagnosis, because a release that removes a field on purpose causes it too. */
export const makeDroppedFieldLog = <V>(
  node: LocalNode["Service"],
  id: string,
  schema: Schema.Codec<V, unknown>
): DroppedFieldLog => {
  const findDropped = droppedFieldsOf(schema)
  const logged = new Set<string>()
  return (change) => {
    if (logged.size === maxFields) return
    for (const path of findDropped(change)) {
      if (logged.has(path)) continue
      logged.add(path)
      const field = JSON.stringify(shorten(path))
      node.warn(
        `DroppedField ${id} ${field}`,
        `an update of ${id} has dropped the stored field ${field}, which this node's schema lacks. ` +
          "If another release needs that field, write it again after all processes have it in their schema"
      )
      if (logged.size === maxFields) return
    }
  }
}
