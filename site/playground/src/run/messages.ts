/** The messages between the page and its worker. Both come from one build, and each request gets one answer. */
import type { ClusterEvent } from "../../../../packages/dashboard/page/model/events.ts"
import type { History } from "../../../../packages/dashboard/page/model/history.ts"
import type { Action, Scenario } from "./scenario.ts"
import type { Frame } from "./session.ts"

export type Request =
  | { readonly _tag: "Start"; readonly scenario: Scenario }
  | {
    readonly _tag: "Advance"
    readonly actions: ReadonlyArray<Action>
    readonly ticks: number
    readonly withStatus: boolean
  }

/** The input of the dashboard's components. */
export interface ClusterStatus {
  readonly history: History
  readonly events: ReadonlyArray<ClusterEvent>
}

export type Answer =
  | { readonly _tag: "Frame"; readonly frame: Frame; readonly status: ClusterStatus | undefined }
  | { readonly _tag: "Failed"; readonly problem: string }
