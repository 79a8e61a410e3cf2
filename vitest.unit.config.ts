import { mergeConfig } from "vitest/config"
import config, { reporters } from "./vitest.config.ts"

/** `pnpm test`: all tests except those in `*.system.test.ts` and those with `[slow]` in their title. */
export default mergeConfig(config, {
  test: { exclude: ["**/*.system.test.ts"], testNamePattern: /^(?![^]*\[slow\])/, ...reporters("unit") }
})
