import { defineConfig } from "vitest/config"

/** Returns the reporters of a run. `.ci/run` reads the number of tests from the JSON reports. */
export const reporters = (name: string) =>
  process.env.CI ? { reporters: ["default", "json"], outputFile: `build/test-reports/${name}.json` } : {}

/** Runs all tests. `pnpm test` and `pnpm test:system` each run one part: see `CONTRIBUTING.md`. */
export default defineConfig({
  test: {
    include: ["packages/*/test/**/*.test.ts", "examples/**/*.test.ts", "scripts/**/*.test.ts"],
    // the fixtures of the testkit are tests that fail on purpose
    exclude: ["**/node_modules/**", "**/dist/**", "**/build/**", "packages/testkit/test/fixtures/**"],
    // `it.effect` and `assert.deepStrictEqual` compare Effect's data types by value.
    setupFiles: ["./scripts/vitest.setup.ts"],
    coverage: { include: ["packages/*/src/**/*.ts"], exclude: ["packages/lab/**"], reporter: ["text-summary", "html"] },
    testTimeout: 180_000,
    hookTimeout: 180_000,
    maxWorkers: 2,
    // test files share the loaded modules of a worker, which saves a third of the CPU time, so tests must not change
    // global state
    isolate: false,
    // these tests start several processes each
    maxConcurrency: 2
  }
})
