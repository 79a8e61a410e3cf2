/**
 * The output of `pnpm test`: a line after each tenth of the test files, and then the failures and a summary. It never redraws
 * a line, so a log looks the same as a terminal.
 */
import { MinimalReporter, type TestModule, type TestSpecification } from "vitest/node"

const steps = 10

// oxlint-disable-next-line import/no-default-export -- Vitest loads the default export of a reporter
export default class ProgressReporter extends MinimalReporter {
  #files = 0
  #endedFiles = 0
  #passed = 0
  #failed = 0
  #printedSteps = 0

  override onTestRunStart(specifications: ReadonlyArray<TestSpecification>): void {
    super.onTestRunStart(specifications)
    this.#files = specifications.length
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file)
    this.#endedFiles++
    this.#passed += [...file.children.allTests("passed")].length
    this.#failed += [...file.children.allTests("failed")].length
    const step = Math.floor(steps * this.#endedFiles / this.#files)
    if (step === this.#printedSteps) return
    this.#printedSteps = step
    this.log(this.#describe(step))
  }

  #describe(step: number): string {
    const bar = "█".repeat(step).padEnd(steps, "░")
    const files = `${String(this.#endedFiles).padStart(3)} of ${this.#files} files`
    const seconds = `${((performance.now() - this.start) / 1000).toFixed(0).padStart(3)} s`
    const failed = this.#failed === 0 ? "" : `, ${this.#failed} failed`
    return ` ${bar}  ${files}  ${seconds}  ${String(this.#passed).padStart(4)} tests passed${failed}`
  }
}
