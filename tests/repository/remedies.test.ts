import { describe } from "vitest"
import { read } from "../support/layout.ts"
import { testRemedies } from "./remedies.ts"

describe("remedies", () => {
  testRemedies({ folders: "packages/*", table: read("docs/reference/problems.md"), minimumRows: 30 })
})
