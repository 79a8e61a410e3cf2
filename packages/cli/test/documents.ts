/** Status documents for tests. */
import * as Overview from "@effect-gossip/core/Overview"
import type * as Status from "@effect-gossip/core/Status"
import { report } from "../../dashboard/test/overviews.ts"
import type { MemberStatus } from "../src/internal/memberStatus.ts"

export const documentOf = (
  name: string,
  sees: Record<string, MemberStatus> = { [name]: "Alive" },
  rest: Partial<Status.Document> = {}
): Status.Document =>
  report(name, 0, {
    address: `${name}:7946`,
    startedAt: 0,
    writtenAt: 60_000,
    members: Object.entries(sees).map(([name, status]) => ({ name, address: `${name}:7946`, status, metadata: [] })),
    ...rest
  }).document

export const overviewOf = (documents: ReadonlyArray<Status.Document>, unresponsive: ReadonlyArray<string> = []) =>
  Overview.compare(
    documents.map((document) => ({ document, askedAt: document.writtenAt, receivedAt: document.writtenAt })),
    unresponsive.map((name) => ({ name, reason: "it has not answered" }))
  )
