/** The command `keygen`, which prints a new random secret. */
import { generateKey } from "@effect-gossip/core/SealedTransport"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Redacted from "effect/Redacted"
import * as Output from "../output.ts"

export const keygen = Command.make(
  "keygen",
  {},
  () => Effect.flatMap(generateKey, (key) => Output.print({ key: Redacted.value(key) }, ({ key }) => [key]))
).pipe(
  Command.withDescription("Print a new secret for GOSSIP_KEYS or GOSSIP_HTTP_TOKEN"),
  Command.withExamples([{ command: "export GOSSIP_KEYS=$(effect-gossip keygen)" }])
)
