/** Turns the results of attacks into a table and into figures. */
import { count, seconds, table } from "../shared/table.ts"
import { type Claim, type Result, type Setting, titles, violations } from "./model.ts"
import { maxHealMillis } from "./scenario.ts"

export interface Run {
  readonly claim: Claim
  readonly setting: Setting
  readonly result: Result
}

export const figuresOf = (runs: ReadonlyArray<Run>) => {
  const attacks: Record<string, Partial<Record<Setting, Result>>> = {}
  const succeeded: Partial<Record<Setting, number>> = {}
  const violated: Array<string> = []
  for (const { claim, result, setting } of runs) {
    attacks[claim.name] = { ...attacks[claim.name], [setting]: result }
    succeeded[setting] = (succeeded[setting] ?? 0) + Math.sign(result.harm)
    violated.push(...violations(claim, setting, result).map((text) => `${claim.name} (${titles[setting]}): ${text}`))
  }
  return { attacks, succeeded, violations: violated, holds: violated.length === 0 }
}

const healing = (millis: Result["healMillis"]): string =>
  millis === undefined ? "" : millis === null ? `> ${maxHealMillis / 1000}` : seconds(millis)

export const tableOf = (runs: ReadonlyArray<Run>) =>
  table({
    title: "Attacks on a simulated cluster: with its defences off, with the defaults (no keys), and with keys",
    rows: runs,
    section: ({ claim }) => `${claim.name}: the attacker ${claim.about}`,
    columns: [
      {
        name: "",
        words: ({ claim, result, setting }) =>
          violations(claim, setting, result).length > 0 ? "✗" : result.harm > 0 ? "·" : "✓"
      },
      { name: "cluster", words: ({ setting }) => titles[setting] },
      { name: "attacker sends", unit: "bytes", figure: ({ result }) => result.bytesSent },
      { name: "harm", words: ({ result }) => result.effect },
      { name: "heals in", unit: "s", figure: ({ result }) => healing(result.healMillis) }
    ],
    howToRead: "An attack fails (✓), succeeds where no defence is promised (·), or has an unexpected result (✗)."
  })

/** Counts the attacks that succeed in each setting, and lists the unexpected results. */
export const summaryOf = ({ attacks, holds, succeeded, violations }: ReturnType<typeof figuresOf>): string =>
  [
    `Successes of ${count(Object.keys(attacks).length, "attack")}: ${
      Object.entries(succeeded).map(([setting, number]) => `${number} with ${titles[setting as Setting]}`).join(", ")
    }.`,
    ...holds ? ["All results are as expected."] : violations.map((text) => `✗ ${text}`)
  ].join("\n")
