import { expect, it } from "vitest"
import { findDetached } from "../../../src/internal/data/backupSources.ts"
import type { LocalNode } from "../../../src/internal/data/localNodes.ts"
import { findSeparation } from "../../../src/internal/data/trust.ts"
import { documentOf, overviewOf } from "../../documents.ts"

const young = { startedAt: 59_000 }

it("finds a split as soon as both sides serve, but not while a node joins", () => {
  const kindWith = (rest: Parameters<typeof documentOf>[2]) =>
    findSeparation(overviewOf([documentOf("a"), documentOf("b", undefined, rest)]))?.kind
  expect(kindWith({})).toBe("Split")
  expect(kindWith(young)).toBe("Split")
  expect(kindWith({ ...young, notReady: [{ name: "joined", reason: "no seed has answered yet" }] })).toBeUndefined()
})

it("lets a backup go on if only one side has declared the other dead, and names that side", () => {
  const a = documentOf("a", { a: "Alive", b: "Alive" })
  const overview = overviewOf([a, documentOf("b", { b: "Alive", a: "Dead" })])
  expect(overview.problems).toMatchObject([{ kind: "MembersDisagree" }])
  expect(findSeparation(overview)).toBeUndefined()
  expect(findDetached(overview, [{ document: a } as LocalNode])).toEqual(["b"])
})
