import * as Schema from "effect/Schema"
import { boolean, duration, integer } from "../../internal/options/optionSchema.ts"

/** The ranges and defaults of the options of a topic. `Topic.Options` documents them. */
export const TopicOptions = Schema.Struct({
  capacity: integer(65_536, { minimum: 1, maximum: 1_000_000 }),
  ordered: boolean(true),
  gapTimeout: duration("5 seconds", { minimum: "100 millis", maximum: "1 hour" })
})
