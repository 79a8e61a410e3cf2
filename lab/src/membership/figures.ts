/** Combines the observations of several trials into statistics. */
import { createHash } from "node:crypto"
import { max, mean, median, quantile, round } from "../shared/statistics.ts"
import type { Counts } from "./observer.ts"
import type { Observation } from "./trial.ts"

/** Statistics of a distribution, in milliseconds. The statistics are `null` if there are no samples. */
export interface Summary {
  readonly mean: number | null
  readonly median: number | null
  /** Also `null` with fewer than 100 samples, because it would only repeat the maximum. */
  readonly p99: number | null
  readonly max: number | null
}

/** The results of several trials with different seeds. */
export interface Figures {
  readonly runs: number
  readonly detection: {
    readonly crashes: number
    /** Crashes that at least one healthy node has not detected within five minutes. */
    readonly missedByAny: number
    /** Crashes that no node has detected within five minutes. */
    readonly missedByAll: number
    readonly suspectedMillis: Summary
    readonly firstMillis: Summary
    readonly allMillis: Summary
    /** Time between the first and the last detection of the same crash. */
    readonly spreadMillis: Summary
  }
  /** False positives while nodes stall and crash. Rates are per node and hour. */
  readonly falsePositives: {
    readonly nodeHours: number
    readonly aboutHealthyPerNodeHour: number
    readonly aboutPausedPerNodeHour: number
    readonly aboutHealthy: Counts
    readonly aboutPaused: Counts
    readonly verdictsAboutHealthy: Counts
    readonly verdictsAboutPaused: Counts
  }
  /** The traffic of an idle cluster. */
  readonly load: {
    readonly messagesPerNodeSecond: number
    readonly bytesPerNodeSecond: number
    readonly busiestBytesPerSecond: number
    readonly exchangesPerNodeMinute: number
    readonly exchangeBytesPerNodeSecond: number
  }
  readonly join: {
    /** Trials in which the nodes did not know each other within five minutes. */
    readonly missed: number
    readonly millis: Summary
  }
  /** A hash over the traces of all trials. */
  readonly traceHash: string
}

/** Significant digits of the rates. */
const digits = 6

const minSamplesForP99 = 100

/** Returns the statistics of the times that are not `null`. */
export const summarize = (times: ReadonlyArray<number | null>): Summary => {
  const samples = times.filter((time) => time !== null)
  if (samples.length === 0) return { mean: null, median: null, p99: null, max: null }
  return {
    mean: Math.round(mean(samples)),
    median: Math.round(median(samples)),
    p99: samples.length < minSamplesForP99 ? null : Math.round(quantile(samples, 0.99)),
    max: Math.round(max(samples))
  }
}

/** Combines the results of trials. */
export const figures = (observations: ReadonlyArray<Observation>): Figures => {
  const sum = (of: (observation: Observation) => number) =>
    observations.reduce((total, observation) => total + of(observation), 0)
  const counts = (of: (observation: Observation) => Counts): Counts => ({
    byHealthy: sum((observation) => of(observation).byHealthy),
    byPaused: sum((observation) => of(observation).byPaused)
  })
  const detections = observations.flatMap((observation) => observation.detections)
  const nodeHours = sum(({ nodeSeconds }) => nodeSeconds) / 3600
  const aboutHealthy = counts(({ falsePositives }) => falsePositives.aboutHealthy)
  const aboutPaused = counts(({ falsePositives }) => falsePositives.aboutPaused)
  const perNodeHour = ({ byHealthy, byPaused }: Counts) =>
    nodeHours === 0 ? 0 : round((byHealthy + byPaused) / nodeHours, digits)
  const idle = sum(({ load }) => load.nodeSeconds)
  const perNodeSecond = (of: (load: Observation["load"]) => number) =>
    idle === 0 ? 0 : round(sum(({ load }) => of(load)) / idle, digits)
  return {
    runs: observations.length,
    detection: {
      crashes: detections.length,
      missedByAny: detections.filter(({ all }) => all === null).length,
      missedByAll: detections.filter(({ first }) => first === null).length,
      suspectedMillis: summarize(detections.map(({ suspected }) => suspected)),
      firstMillis: summarize(detections.map(({ first }) => first)),
      allMillis: summarize(detections.map(({ all }) => all)),
      spreadMillis: summarize(detections.map(({ all, first }) => all === null || first === null ? null : all - first))
    },
    falsePositives: {
      nodeHours: round(nodeHours, digits),
      aboutHealthyPerNodeHour: perNodeHour(aboutHealthy),
      aboutPausedPerNodeHour: perNodeHour(aboutPaused),
      aboutHealthy,
      aboutPaused,
      verdictsAboutHealthy: counts(({ falseVerdicts }) => falseVerdicts.aboutHealthy),
      verdictsAboutPaused: counts(({ falseVerdicts }) => falseVerdicts.aboutPaused)
    },
    load: {
      messagesPerNodeSecond: perNodeSecond(({ messages }) => messages),
      bytesPerNodeSecond: perNodeSecond(({ bytes }) => bytes),
      busiestBytesPerSecond: round(Math.max(0, ...observations.map(({ load }) => load.busiest)), digits),
      exchangesPerNodeMinute: perNodeSecond(({ exchanges }) => exchanges * 60),
      exchangeBytesPerNodeSecond: perNodeSecond(({ exchangeBytes }) => exchangeBytes)
    },
    join: {
      missed: observations.filter(({ join }) => join === null).length,
      millis: summarize(observations.map(({ join }) => join))
    },
    traceHash: createHash("sha256").update(observations.map(({ traceHash }) => traceHash).join()).digest("hex")
      .slice(0, 16)
  }
}
