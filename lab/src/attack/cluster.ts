/** The simulated cluster under attack. This module knows the true state, and compares the nodes with it. */
import { Gossip, ReplicatedMap, Topic } from "@effect-gossip/core"
import { isLive, type Member } from "@effect-gossip/core/Membership"
import { Simulation } from "@effect-gossip/testkit"
import { Effect, Layer, Schema, type Scope, Stream } from "effect"
import { defences } from "./defences.ts"
import type { Setting } from "./model.ts"
import { Tap } from "./tap.ts"

export const honest = ["n0", "n1", "n2", "n3", "n4"]
export const writer = "n0"
export const victim = "n1"

/** The name under which the attacker tries to join. */
export const intruder = "mallory"

export const keys = Array.from({ length: 100 }, (_, index) => `k${index}`)
export const maxKeys = 1000

export class Accounts
  extends ReplicatedMap.Service<Accounts>()("accounts", { key: Schema.String, value: Schema.String, maxKeys })
{}

export class Orders extends Topic.Service<Orders>()("orders", { payload: Schema.String }) {}

/** The data that the application of one process has received. */
interface Received {
  readonly entries: Map<string, { readonly value: string | undefined; readonly version: ReplicatedMap.Version }>
  readonly messages: Array<Topic.Message<string>>
}

const application = ({ entries, messages }: Received) =>
  Layer.effectDiscard(Effect.gen(function*() {
    const follow = <A, E>(stream: Stream.Stream<A, E>, f: (value: A) => void) =>
      Effect.forkScoped(Stream.runForEach(stream, (value) => Effect.sync(() => f(value))))
    yield* follow(yield* (yield* Orders).subscribe({ onGap: () => Effect.void }), (message) => messages.push(message))
    yield* follow((yield* Accounts).changes, (change) => {
      if (change._tag === "Set") entries.set(change.key, change)
      if (change._tag === "Deleted") entries.delete(change.key)
      if (change._tag === "Unreadable") entries.set(String(change.key), { ...change, value: undefined })
    })
  })).pipe(Layer.provideMerge([Orders.layer, Accounts.layer]))

export class Cluster {
  readonly setting: Setting
  /** The traffic on the network. */
  readonly wire = new Tap()
  /** The traffic between the nodes and their sealed transports. */
  readonly frames = new Tap()
  readonly damage = { members: 0, entries: 0, messages: 0 }
  viewChanges = 0
  /** The incorrect member states that honest nodes held between the last two calls of {@link inspect}. */
  falseMembers: ReadonlyArray<Member & { readonly seenBy: string }> = []
  sim!: Simulation.Simulation<Accounts | Orders>
  readonly #received = new Map<string, Received>()
  readonly #published = new Set<string>()
  readonly #crashed = new Set<string>()
  readonly #readEvents = new Map<string, number>()

  constructor(setting: Setting) {
    this.setting = setting
  }

  /** Starts the nodes, fills the map and the topic, and then runs the program. */
  run<A, E>(seed: string, program: Effect.Effect<A, E, Scope.Scope>): A {
    const { frames, setting, wire } = this
    return Simulation.runSync({
      seed,
      nodes: honest,
      parts: () => frames.layer.pipe(Layer.provideMerge(defences(setting)), Layer.provide(wire.layer)),
      layer: ({ name }) => {
        this.#received.set(name, { entries: new Map(), messages: [] })
        return application(this.#received.get(name)!)
      }
    }, (sim) =>
      Effect.gen({ self: this }, function*() {
        this.sim = sim
        // in its first 30 s a node challenges each series, which would stop some attacks by chance
        yield* sim.advance("31 seconds")
        yield* sim.on(writer, Accounts.use((map) => map.setAll(keys.map((key) => [key, secretOf(key)]))))
        yield* this.publish(10)
        yield* sim.advance("3 seconds")
        yield* sim.until(sim.isAgreed, { atMost: "1 second" })
        for (const name of honest) this.#readEvents.set(name, (yield* sim.events(name)).length)
        return yield* program
      }))
  }

  /** The names of the honest nodes that are running. */
  get running(): ReadonlyArray<string> {
    return this.sim.running()
  }

  get defects(): number {
    // Some attacks crash a node, and its counters end with its process.
    const running = this.sim.running().filter((name) => honest.includes(name))
    return running.reduce((sum, name) => sum + this.sim.count(name, Gossip.Metrics.protocolRestarts), 0)
  }

  addressOf(name: string) {
    return this.sim.nodes.find((node) => node.name === name)!.address
  }

  /** Returns the state of a member as the member itself sees it. */
  self(name: string) {
    return Effect.map(this.sim.knownMembers(name), (members) => members.find(({ id }) => id === name)!)
  }

  versionOf(key: string, name = writer): ReplicatedMap.Version {
    return this.#received.get(name)!.entries.get(key)!.version
  }

  publish(count: number, size = 0) {
    const payloads = Array.from({ length: count }, (_, i) => secretOf(`m${this.#published.size + i}`).padEnd(size))
    for (const payload of payloads) this.#published.add(payload)
    return this.sim.on(writer, Orders.use((topic) => Effect.forEach(payloads, topic.publish)))
  }

  crash(name: string) {
    this.#crashed.add(name)
    return this.sim.crash(name)
  }

  /**
   * The highest number of changed, missing and extra keys at any one node. A restarted node is allowed to lack keys.
   */
  get falseEntries(): number {
    return Math.max(...this.running.map((name) => {
      const { entries } = this.#received.get(name)!
      const right = keys.filter((key) => entries.get(key)?.value === secretOf(key)).length
      const missing = this.#crashed.has(name) ? 0 : keys.filter((key) => !entries.has(key)).length
      return entries.size - right + missing
    }))
  }

  /** The highest number of forged and duplicate messages at any one node. */
  get falseMessages(): number {
    return Math.max(...this.running.map((name) => {
      const { messages } = this.#received.get(name)!
      const genuine = messages.filter(({ origin, payload }) => origin === writer && this.#published.has(payload))
      return messages.length - new Set(genuine.map(({ payload }) => payload)).size
    }))
  }

  #isFalse(member: Member): boolean {
    if (member.id === intruder) return false
    if (!honest.includes(member.id)) return isLive(member)
    if (!isLive(member)) return !this.#crashed.has(member.id)
    return member.address !== this.addressOf(member.id) || member.metadata.length > 0
  }

  /**
   * Updates `falseMembers`, `viewChanges` and `damage`. Uses membership events to catch states that existed only
   * between two calls.
   */
  readonly inspect = Effect.gen({ self: this }, function*() {
    const found = []
    for (const seenBy of this.running) {
      const events = yield* this.sim.events(seenBy)
      const changed = events.slice(this.#readEvents.get(seenBy)).flatMap((each) => "member" in each ? each.member : [])
      this.#readEvents.set(seenBy, events.length)
      if (!this.#crashed.has(seenBy)) this.viewChanges += changed.filter(({ id }) => !this.#crashed.has(id)).length
      for (const member of [...changed, ...yield* this.sim.knownMembers(seenBy)]) {
        if (this.#isFalse(member)) found.push({ ...member, seenBy })
      }
    }
    this.falseMembers = found
    const { damage } = this
    damage.members = Math.max(damage.members, new Set(found.map(({ id }) => id)).size)
    damage.entries = Math.max(damage.entries, this.falseEntries)
    damage.messages = Math.max(damage.messages, this.falseMessages)
  })
}

/** Returns the true value of a key, or the payload of a message. */
export const secretOf = (name: string): string => `secret of ${name}.`
