/** The page's report on a message. Each sentence comes from the states of the nodes that the picture shows. */
import { decimal, plural } from "../../../../packages/dashboard/page/format.ts"
import { hopMillis, nameOf, type Settings } from "./scenario.ts"
import type { Frame, NodeState } from "./session.ts"
import { maxRounds, type Spread } from "./spread.ts"

export interface Outcome {
  readonly tone: "off" | "info" | "good" | "warning"
  readonly text: string
}

export const countOf = ({ nodes }: Pick<Frame, "nodes">, wanted: NodeState): number =>
  nodes.filter((state) => state === wanted).length

export const timeOf = (hops: number): string => `${decimal(hops * hopMillis / 1000)} s`

const describeState = (frame: Frame, spread: Spread, { method }: Settings): Outcome => {
  const { lastArrival, number, origin, repairedFrom = Infinity, state } = spread
  const spanOf = (steps: number): string =>
    (lastArrival >= maxRounds ? "at least " : "") + (method === "default" ? timeOf(steps) : plural(steps, "round"))
  const missed = plural(countOf(frame, "Missed"), "node")
  const aboutCut = spread.isBlocked ? " It cannot cross the cut until you heal the network." : ""
  switch (state) {
    case "Spreading":
      return { tone: "info", text: `Message ${number} spreads from ${nameOf(origin)}.${aboutCut}` }
    case "Repairing":
      return { tone: "info", text: `Anti-entropy runs, with ${missed} to go.${aboutCut}` }
    case "Stopped":
      return { tone: "warning", text: `The message has stopped, and has missed ${missed}.` }
    case "Lost":
      return countOf(frame, "Missed") === 0
        ? { tone: "warning", text: "Each node that ran at the publication was killed." }
        : { tone: "warning", text: "The message is lost, because each node that had it was killed." }
    case "Complete": {
      if (lastArrival > repairedFrom) {
        return { tone: "good", text: `Anti-entropy has repaired the residue in ${spanOf(lastArrival - repairedFrom)}.` }
      }
      const reached = countOf(frame, "Restarted") > 0 ? "All nodes that kept running" : "All running nodes"
      return {
        tone: "good",
        text: `${reached} have the message${lastArrival > 0 ? ` after ${spanOf(lastArrival)}` : ""}.`
      }
    }
  }
}

export const describeOutcome = (frame: Frame | undefined, settings: Settings): Outcome => {
  if (frame?.spread === undefined) return { tone: "off", text: "No message yet. The curve shows what to expect." }
  const { text, tone } = describeState(frame, frame.spread, settings)
  if (countOf(frame, "Restarted") === 0) return { tone, text }
  return { tone, text: `${text} A restarted node does not count for an earlier message.` }
}

/** @param expectation the number of missed nodes in theory */
export const explainResidue = (frame: Frame, { method }: Settings, expectation: number): string => {
  const cutOff = frame.spread?.cutOff ?? 0
  if (cutOff === countOf(frame, "Missed")) return "The message could not cross the cut, and no node sends it any more."
  const rule = method === "mail"
    ? "The publisher sends each copy only once."
    : "A node stops when its peers already had the rumor."
  if (cutOff > 0) return `The cut has kept the message from ${cutOff} of them. ${rule}`
  const amount = expectation < 0.05 ? "almost no" : decimal(expectation)
  return `${rule} Without cuts and kills, theory expects ${amount} missed nodes on average.`
}
