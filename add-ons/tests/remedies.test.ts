import { ShardingConfig } from "effect/cluster"
import { describe } from "vitest"
import { exportsIn, fieldsIn, testRemedies } from "../../tests/repository/remedies.ts"
import { findFiles, read } from "../../tests/support/layout.ts"
import { ownOptions } from "../lease/src/internal/node/settings.ts"

const tables = findFiles("add-ons/*/docs/reference/*.md")
  .flatMap((page) => read(page).split("\n## "))
  .filter((section) => section.startsWith("Problems\n"))

describe("remedies of the add-ons", () => {
  testRemedies({
    folders: "{packages,add-ons}/*",
    table: tables.join("\n"),
    alerts: read("docs/alerts.yaml"),
    minimumRows: 11,
    options: ownOptions,
    // `toLayer` is a method of an entity
    names: [...exportsIn("add-ons/tests/exports.txt"), "toLayer"],
    owned: {
      "GossipCluster.layer": [
        ...fieldsIn("add-ons/cluster/src/GossipCluster.ts"),
        ...Object.keys(ShardingConfig.defaults).map((option) => `shardingConfig.${option}`)
      ],
      toLayer: fieldsIn("add-ons/cluster/src/internal/durable/models.ts")
    }
  })
})
