/**
 * Gives the HTTP route `/ready` its answer. A deploy stops the next old node as soon as this route answers 200. So the
 * node warns if the application opens data after that answer, because the deploy has not waited for that data.
 */
import * as Effect from "effect/Effect"
import { startConditions } from "../../../internal/application/startPhase.ts"
import type { LocalNode } from "../../../node/LocalNode.ts"
import type * as Readiness from "../../Readiness.ts"

const unknownStart: Readiness.Missing = {
  name: startConditions.build,
  reason: "the node cannot tell when the application has built its layers. "
    + "Provide the node with `Gossip.provideNode` instead of `Layer.provide`"
}

const describeLate = (name: string): string =>
  `${name} has opened after /ready answered 200, so a deploy does not wait for its data. `
  + "Build its layer inside `Gossip.provideNode`, or hold a condition of `Readiness` until it is open"

/** @param lacksProvideNode whether the node runs without `Gossip.provideNode`. The route then never answers 200 */
export const makeReadinessProbe = (
  node: LocalNode["Service"],
  readiness: Readiness.Readiness["Service"],
  lacksProvideNode: boolean
) => {
  let state: "NeverReady" | "AnsweredReady" | "Warned" = "NeverReady"

  const readinessProbe = Effect.map(readiness.check, (missing) => {
    if (lacksProvideNode) {
      node.warn("without provideNode", `/ready answers 503, because ${unknownStart.reason}`)
      return [...missing, unknownStart]
    }
    if (missing.length === 0 && state === "NeverReady") state = "AnsweredReady"
    return missing
  })

  const reportOpened = (name: string) => {
    if (state !== "AnsweredReady") return
    state = "Warned"
    node.warn("opened late", describeLate(name))
  }

  return { readinessProbe, reportOpened }
}
