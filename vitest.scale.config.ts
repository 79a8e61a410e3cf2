import * as fs from "node:fs"
import { defineConfig, mergeConfig } from "vitest/config"
import config from "./vitest.config.ts"

// Files in which `TEST_SCALE` increases the number of nodes or seeds. `packages/core/test/support/scale.ts` reads this
// variable.
const scaled = fs.globSync("packages/*/test/**/*.test.ts")
  .filter((file) => /support\/scale\.ts|TEST_SCALE/.test(fs.readFileSync(file, "utf8")))

/** Runs long searches and large clusters, which would take too long for each run of CI: see `docs/testing.md`. */
export default mergeConfig(
  { ...config, test: { ...config.test, include: [] } },
  defineConfig({
    test: {
      include: ["packages/*/test/**/*.scale.ts", "examples/*/test/*.scale.ts", ...scaled],
      env: { TEST_SCALE: "true" },
      testTimeout: 3_600_000,
      hookTimeout: 600_000
    }
  })
)
