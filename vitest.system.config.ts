import * as fs from "node:fs"
import { mergeConfig } from "vitest/config"
import config, { reporters } from "./vitest.config.ts"

const { exclude = [], include = [] } = config.test!
const files = fs.globSync(include, { exclude })
  .filter((file) => file.endsWith(".system.test.ts") || fs.readFileSync(file, "utf8").includes("[slow]"))

/** `pnpm test:system`: all tests that `pnpm test` leaves out. */
export default mergeConfig(
  { test: { ...config.test, include: files } },
  { test: { setupFiles: ["./scripts/vitest.system.setup.ts"], ...reporters("system") } }
)
