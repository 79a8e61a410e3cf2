import { defineConfig } from "vitest/config"

const ci = process.env.CI !== undefined && process.env.CI !== ""

export default defineConfig({
  test: {
    include: ["packages/*/test/**/*.test.ts", "examples/**/*.test.ts", "scripts/**/*.test.ts"],
    // the fixtures of the testkit are tests that fail on purpose
    exclude: ["**/node_modules/**", "**/dist/**", "**/build/**", "packages/testkit/test/fixtures/**"],
    // `it.effect` and `assert.deepStrictEqual` compare Effect's data types by value.
    setupFiles: ["./scripts/vitest.setup.ts"],
    testTimeout: 180_000,
    hookTimeout: 180_000,
    maxWorkers: 2,
    // test files share the loaded modules of a worker, which saves a third of the CPU time, so tests must not change
    // global state
    isolate: false,
    // these tests start several processes each
    maxConcurrency: 2,
    // CI reads the number of tests from this report.
    reporters: ci ? ["default", ["json", { outputFile: "build/test-report.json" }]] : ["default"]
  }
})
