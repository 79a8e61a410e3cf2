import type { Address } from "../../../Address.ts"
import { codecOf } from "../../../internal/encoding/messageCodec.ts"
import type { LiveMembers, Peer, RandomSource } from "../../../node/Protocol.ts"
import type { Selector } from "../../PeerSelection.ts"
import type { Host, PushOptions, Rumor, Strategy, StrategyInstance, StrategyMessage } from "../../Strategy.ts"
import type { Environment } from "../environment.ts"
import { Message } from "../messages.ts"
import type { Announcer, LazyPush } from "../pull/lazyPush.ts"
import { Rounds } from "../rounds.ts"
import type { Counts } from "./spreadCounts.ts"

/**
 * A broadcast strategy that is currently running on this node, together with its round timer and statistics. This class
 * is the `Host` through which the strategy uses the node. `Strategy.ts` documents its methods.
 */
export class ActiveStrategy implements Host {
  readonly strategy: Strategy
  readonly instance: StrategyInstance
  readonly counts: Counts
  readonly selector: Selector
  readonly #environment: Environment
  readonly #lazyPush: LazyPush
  readonly #inZone: Announcer
  readonly #rounds: Rounds

  constructor(strategy: Strategy, environment: Environment, lazyPush: LazyPush) {
    const { context, counts, options: { selection } } = environment
    this.strategy = strategy
    this.counts = counts.of(strategy.name)
    this.#environment = environment
    this.#lazyPush = lazyPush
    this.#inZone = { counts: this.counts }
    this.selector = selection.make(context.id, context.members, context.random)
    this.#rounds = new Rounds(environment, strategy.roundInterval, () => this.instance.onRound())
    this.instance = strategy.make(this)
  }

  get id(): string {
    return this.#environment.context.id
  }

  get now(): number {
    return this.#environment.clock.now
  }

  get random(): RandomSource {
    return this.#environment.context.random
  }

  get members(): LiveMembers {
    return this.#environment.context.members
  }

  get round(): number {
    return this.#rounds.current
  }

  requestRounds(): void {
    this.#rounds.request()
  }

  setTimer(delay: number, onTimer: () => void): void {
    this.#environment.context.setTimer(delay, onTimer)
  }

  end(): void {
    this.#rounds.end()
  }

  push(to: Address, rumor: Rumor, options?: PushOptions): void {
    this.#environment.sender.push(to, rumor, this.counts, options)
  }

  mail(to: Address, rumor: Rumor, options?: PushOptions): void {
    this.#environment.sender.mail(to, rumor, this.counts, options)
  }

  announce(to: Address, rumors: ReadonlyArray<Rumor>): void {
    this.#environment.sender.announce([to], rumors, this.counts)
  }

  isSlow({ address }: Peer): boolean {
    return this.#environment.upperLayer.isSlow(address)
  }

  lazyPush(rumor: Rumor, peers: number, inOwnZone = false): void {
    this.#lazyPush.add(inOwnZone ? this.#inZone : this, rumor, peers)
  }

  send(to: Address, message: StrategyMessage): void {
    this.#environment.sender.send(to, message, this.counts)
  }

  gossip(to: Address): void {
    this.#environment.context.gossip(to)
  }

  encode(rumor: Rumor): Uint8Array {
    return codecOf(Message).encode(this.#environment.sender.message(rumor))
  }

  rumor(id: number): Rumor | undefined {
    return this.#environment.store.get(id)?.rumor
  }

  pulledAt({ id }: Rumor): number {
    return this.#environment.store.get(id)?.pulledAt ?? -Infinity
  }

  drop(reason: string): void {
    this.#environment.context.drop(reason)
  }
}
