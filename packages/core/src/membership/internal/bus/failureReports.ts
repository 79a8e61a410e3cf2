/**
 * Collects failure reports, and declares a member dead when a majority of the voters cannot reach it. This follows
 * Redis's `markNodeAsFailingIfNeeded`.
 *
 * `../../ClusterBus.ts` defines the states PFAIL and FAIL.
 */
import * as MembershipMetrics from "../../metrics.ts"
import type { Entry } from "../table/memberTable.ts"
import { votes } from "../table/memberUpdate.ts"
import type { Bus } from "./bus.ts"
import type { Pinging } from "./pinging.ts"
import { reportValidity } from "./settings.ts"

interface Report {
  /** The incarnation of the reported member, at the time when it did not answer. */
  readonly incarnation: number
  readonly at: number
}

/** The node stores at most this number times `maxMembers` reports in total. */
const reportsPerMember = 64

export class FailureReports {
  readonly #bus: Bus
  readonly #pinging: Pinging
  readonly #majority: () => number
  /** The reports. The first key is the reported member, and the second key is the member that reported it. */
  readonly #reports = new Map<Entry, Map<Entry, Report>>()
  #count = 0
  #sweptAt: number

  constructor(bus: Bus, pinging: Pinging, majority: () => number) {
    this.#bus = bus
    this.#pinging = pinging
    this.#majority = majority
    this.#sweptAt = bus.state.now
  }

  /** Records a report that a member does not answer the reporter. */
  add(subject: Entry, by: Entry, incarnation: number): void {
    const { settings, state: { context, now } } = this.#bus
    if (!votes(by.state) || subject === by) return
    const reports = this.#reports.getOrInsertComputed(subject, () => new Map())
    if (!reports.has(by)) {
      if (this.#count >= reportsPerMember * settings.maxMembers) return context.drop("ReportsFull")
      this.#count++
    }
    reports.set(by, { incarnation, at: now })
    this.judge(subject)
  }

  /** Removes a reporter's failure report about a member, because the member answers the reporter again. */
  withdraw(subject: Entry, by: Entry): void {
    const reports = this.#reports.get(subject)
    if (reports === undefined || !reports.has(by)) return
    reports.delete(by)
    this.#count--
    if (reports.size === 0) this.#reports.delete(subject)
  }

  /** Removes all reports about a member. */
  clear(subject: Entry): void {
    this.#count -= this.#reports.get(subject)?.size ?? 0
    this.#reports.delete(subject)
  }

  has(subject: Entry): boolean {
    return this.#reports.has(subject)
  }

  /** Declares a member FAIL if it does not answer this node, and a majority of the voters reports it as PFAIL. */
  judge(subject: Entry): void {
    const { rules, state: { context, phase, votes: isVoter } } = this.#bus
    if (!this.#pinging.pfails.has(subject) || subject.isGone || phase !== "running") return
    const { address, id } = subject.state
    let { incarnation } = subject.state
    // count names, so that a voter that has moved to another address counts only once
    const voters = new Set(isVoter ? [context.id] : [])
    for (const [by, report] of this.#reports.get(subject) ?? []) {
      // ignore a report about an earlier incarnation, because it is outdated
      if (!this.#isValid(by, report) || report.incarnation < subject.state.incarnation) continue
      // Ignore a reporter that has itself answered late within the last `nodeTimeout`, because it may just have
      // returned from a partition. Right after a partition, all sides still report each other as PFAIL, and these
      // outdated reports could add up to a majority against a running member. Ignoring them gives this node time to
      // ping that member again.
      if (!this.#pinging.isSteady(by)) continue
      voters.add(by.state.id)
      incarnation = Math.max(incarnation, report.incarnation)
    }
    const majority = this.#majority()
    if (voters.size < majority) return
    const update = { _tag: "Dead", id, address, incarnation, from: context.id } as const
    rules.receive(update, "gossip")
    if (!subject.isGone) return
    context.count(MembershipMetrics.suspicions, { outcome: "confirmed" })
    context.log(
      "Debug",
      `${id} is declared dead (FAIL), because ${voters.size} voters cannot reach it. The quorum is ${majority}`
    )
    this.#bus.broadcast({ _tag: "Fail", update })
    // Also tell the member itself, so that it can refute the FAIL if it is still running.
    context.send(address, { _tag: "Fail", update })
  }

  #isValid(by: Entry, { at }: Report): boolean {
    return !by.isGone && votes(by.state) && this.#bus.state.now - at <= reportValidity(this.#bus.settings)
  }

  /** Removes outdated reports. This function does nothing if the last sweep was less than `nodeTimeout` ago. */
  sweep(): void {
    const { settings, state: { now } } = this.#bus
    if (now - this.#sweptAt < settings.nodeTimeout) return
    this.#sweptAt = now
    for (const [subject, reports] of this.#reports) {
      for (const [by, report] of reports) if (!this.#isValid(by, report)) this.withdraw(subject, by)
    }
  }
}
