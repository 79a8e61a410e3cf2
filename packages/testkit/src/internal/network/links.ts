/** Latency, loss and other properties of the links of a simulated network. */
import type { Address } from "@effect-gossip/core/Address"
import * as Result from "effect/Result"
import type * as Latency from "../../Latency.ts"
import type { Link } from "../../SimulatedNetwork.ts"
import { findUnknownOption } from "../optionNames.ts"
import * as Latencies from "./latencies.ts"
import * as LinkSet from "./linkSet.ts"

/** Validated properties of a link. Latencies are functions that draw a random value. */
export interface CompiledLink {
  readonly latency: Latencies.Sampler
  readonly loss: number
  readonly duplication: number
  readonly reordering: number
  readonly delay: Latencies.Sampler
  readonly corruption: number
  readonly spoofing: number
  /** Bytes per second, `Infinity` without a limit. */
  readonly bandwidth: number
  readonly queue: number
  readonly mtu: number
  readonly blocksUdp: boolean
  readonly blocksTcp: boolean
  readonly rejectsTcp: boolean
}

/** An option with an invalid value. */
export interface InvalidSetting {
  readonly option: string
  readonly problem: string
}

/** Validates the properties that `options` contains, and converts them to the form of `CompiledLink`. */
export const compile = (options: Partial<Link>): Result.Result<Partial<CompiledLink>, InvalidSetting> =>
  Result.gen(function*() {
    const unknown = findUnknownOption(options, compilers)
    if (unknown !== undefined) return yield* Result.fail(unknown)
    const link: Partial<CompiledLink> = {}
    for (const option of Object.keys(compilers) as Array<keyof Link>) {
      if (option in options) Object.assign(link, yield* compileOption(option, options))
    }
    return link
  })

/** Like `compile`, for options that contain all properties of a link. */
export const compileAll = (options: Link): Result.Result<CompiledLink, InvalidSetting> =>
  Result.map(compile(options), (link) => link as CompiledLink)

type Compiler<A> = (value: A, option: string) => Result.Result<Partial<CompiledLink>, InvalidSetting>

const compileOption = <K extends keyof Link>(option: K, options: Partial<Link>) =>
  (compilers[option] as Compiler<Link[K] | undefined>)(options[option], option)

const latency = (input: Latency.Input, option: string): Result.Result<Latencies.Sampler, InvalidSetting> =>
  Result.mapError(Latencies.sampler(input), (problem) => ({ option, problem }))

const probability = (value: number, option: string): Result.Result<number, InvalidSetting> =>
  value >= 0 && value <= 1
    ? Result.succeed(value)
    : Result.fail({ option, problem: `expected a probability from 0 to 1, received ${value}` })

const compilers: { readonly [K in keyof Link]: Compiler<Link[K]> } = {
  latency: (value, option) => Result.map(latency(value, option), (latency) => ({ latency })),
  loss: (value, option) => Result.map(probability(value, option), (loss) => ({ loss })),
  duplication: (value, option) => Result.map(probability(value, option), (duplication) => ({ duplication })),
  reordering: (value, option) =>
    Result.gen(function*() {
      const unknown = findUnknownOption(value, { probability: true, delay: true })
      if (unknown !== undefined) return yield* Result.fail({ ...unknown, option: `${option}.${unknown.option}` })
      const delay = yield* latency(value.delay, `${option}.delay`)
      const reordering = yield* probability(value.probability, `${option}.probability`)
      return { delay, reordering }
    }),
  corruption: (value, option) => Result.map(probability(value, option), (corruption) => ({ corruption })),
  spoofing: (value, option) => Result.map(probability(value, option), (spoofing) => ({ spoofing })),
  bandwidth: (value = Infinity, option) =>
    value > 0
      ? Result.succeed({ bandwidth: value })
      : Result.fail({ option, problem: `expected bytes per second, above 0, received ${value}` }),
  queue: (value, option) =>
    value >= 0
      ? Result.succeed({ queue: value })
      : Result.fail({ option, problem: `expected a number of bytes, 0 or more, received ${value}` }),
  mtu: (value = Infinity, option) =>
    value >= 1
      ? Result.succeed({ mtu: value })
      : Result.fail({ option, problem: `expected a number of bytes, 1 or more, received ${value}` }),
  blocksUdp: (blocksUdp) => Result.succeed({ blocksUdp }),
  blocksTcp: (blocksTcp) => Result.succeed({ blocksTcp }),
  rejectsTcp: (rejectsTcp) => Result.succeed({ rejectsTcp })
}

/** Overrides some properties of some links. */
export interface Setting {
  readonly links: LinkSet.LinkSet
  readonly properties: Partial<CompiledLink>
}

/**
 * Finds the properties of each link.
 *
 * The result for a pair of addresses is cached until a setting changes.
 */
export class Links {
  #base: CompiledLink
  #settings: Array<Setting> = []
  /** The properties that all links share, or `undefined` if a setting applies only to some links. */
  #common: CompiledLink | undefined
  readonly #resolved = new Map<Address, Map<Address, CompiledLink>>()
  /** Properties for each combination of settings. All links to which the same settings apply share one object. */
  readonly #combined = new Map<string, CompiledLink>()

  constructor(base: CompiledLink) {
    this.#base = base
    this.#common = base
  }

  get(from: Address, to: Address): CompiledLink {
    if (this.#common !== undefined) return this.#common
    const links = this.#resolved.getOrInsertComputed(from, () => new Map())
    const known = links.get(to)
    if (known !== undefined) return known
    const link = this.#combine((setting) => LinkSet.includes(setting.links, from, to))
    // the cache has a limit, because a node may send to any number of addresses, even to unused ones
    if (links.size >= maxCachedLinks) links.clear()
    links.set(to, link)
    return link
  }

  setBase(link: CompiledLink): void {
    this.#base = link
    this.#resetCaches()
  }

  add(setting: Setting): void {
    this.#settings.push(setting)
    this.#resetCaches()
  }

  has(setting: Setting): boolean {
    return this.#settings.includes(setting)
  }

  remove(setting: Setting): void {
    this.#settings = this.#settings.filter((other) => other !== setting)
    this.#resetCaches()
  }

  reset(): void {
    this.#settings = []
    this.#resetCaches()
  }

  /** Returns the number of cached links for a sender. */
  cached(from: Address): number {
    return this.#resolved.get(from)?.size ?? 0
  }

  #resetCaches(): void {
    this.#resolved.clear()
    this.#combined.clear()
    this.#common = this.#settings.every(({ links }) => LinkSet.isUniversal(links))
      ? this.#combine(() => true)
      : undefined
  }

  #combine(applies: (setting: Setting) => boolean): CompiledLink {
    const applying: Array<number> = []
    for (const [index, setting] of this.#settings.entries()) if (applies(setting)) applying.push(index)
    if (applying.length === 0) return this.#base
    const key = applying.join(" ")
    let link = this.#combined.get(key)
    if (link === undefined) {
      link = { ...this.#base }
      for (const index of applying) Object.assign(link, this.#settings[index]!.properties)
      this.#combined.set(key, link)
    }
    return link
  }
}

/** Maximum number of cached links for one sender. */
export const maxCachedLinks = 10_000
