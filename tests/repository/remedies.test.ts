import { describe } from "vitest"
import { read } from "../support/layout.ts"
import { testRemedies } from "./remedies.ts"

// The add-ons check the alert about leases, because its remedy names their variable.
const alerts = read("docs/alerts.yaml").replace(/- alert: GossipLeasesLost[^]*?\n\n/, "")

describe("remedies", () => {
  testRemedies({
    folders: "packages/*",
    table: read("docs/status.md").split("\n## Problems\n")[1]!,
    alerts,
    minimumRows: 30
  })
})
