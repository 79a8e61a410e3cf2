/** Compares the rumor store with a model that visits all its rumors in each sweep, and for each index. */
import { assert, it } from "@effect/vitest"
import { Arbitrary, Schema } from "effect"
import { fireAndForgetPrefix, isFireAndForget } from "../../../src/broadcast/fireAndForget.ts"
import { type HeldRumor, RumorStore } from "../../../src/broadcast/internal/rumorStore.ts"
import type { Rumor } from "../../../src/broadcast/Strategy.ts"
import { scaled } from "../../support/scale.ts"

const limits = { retention: 10_000, maxRumors: 6, maxBytes: 1000, dedupWindow: 30_000 }
const settling = 1000
const slack = 2000

class ScanningStore {
  held: Array<HeldRumor> = []
  recent: Array<{ readonly rumor: Rumor; evictedAt?: number | undefined }> = []

  add(held: HeldRumor, now: number): ReadonlyArray<HeldRumor> {
    const evicted = this.held.length === limits.maxRumors ? this.held.splice(0, 1) : []
    for (const recent of this.recent) if (recent.rumor === evicted[0]?.rumor) recent.evictedAt = now
    this.held.push(held)
    this.#remember(held.rumor)
    return evicted
  }

  addDuplicate(rumor: Rumor, now: number): void {
    const recent = this.recent.find((known) => known.rumor === rumor)
    if (recent !== undefined) recent.evictedAt = undefined
    else if (now - rumor.localPublishTime < limits.retention) this.#remember(rumor)
  }

  #remember(rumor: Rumor): void {
    if (!isFireAndForget(rumor.topic)) this.recent = [...this.recent, { rumor }].slice(-2 * limits.maxRumors)
  }

  sweep(now: number): ReadonlyArray<HeldRumor> {
    const maxAge = limits.retention + slack
    this.recent = this.recent.filter(({ rumor }) => now - rumor.localPublishTime < maxAge)
    const expired = this.held.filter(({ pulledAt, rumor }) => {
      const age = now - rumor.localPublishTime
      const isPulled = pulledAt !== undefined && now - pulledAt < 60_000 && age < limits.dedupWindow
      return age >= (isFireAndForget(rumor.topic) ? 8000 : maxAge) && !isPulled
    })
    this.held = this.held.filter((held) => !expired.includes(held))
    return expired
  }

  settled(now: number) {
    return this.recent.filter(({ evictedAt, rumor }) => {
      const age = now - rumor.localPublishTime
      const isGone = evictedAt !== undefined && now - evictedAt >= slack
      return age >= settling && age < limits.retention && !isGone
    })
  }
}

const idsOf = (all: Iterable<{ readonly rumor: Rumor }>) => Array.from(all, ({ rumor }) => rumor.id)

const heldRumor = (id: number, topic: string, localPublishTime: number): HeldRumor => ({
  rumor: {
    id,
    topic,
    localPublishTime,
    origin: "n1",
    publishedAt: 0,
    hops: 0,
    strategy: 3,
    payload: Uint8Array.of(1),
    isLarge: false
  },
  strategy: undefined
})

const Step = Schema.Struct({
  action: Schema.Literals(["add", "addBurst", "addFireAndForget", "duplicate", "pull", "sweep", "compare"]),
  pause: Schema.Literals([0, 1, 50, 250, 750, 2000]),
  /** The age of a new rumor when it arrives. */
  age: Schema.Literals([0, 1, 999, 1000, 4000, 9999, 13_000]),
  /** Selects a known rumor: 1 is the latest. */
  back: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 15 }))
})

it.prop(
  "the store equals a model that scans, also with late, evicted, pulled and fire-and-forget rumors",
  [Arbitrary.array(Arbitrary.schema(Step), { minLength: 80, maxLength: 120 })],
  ([steps]) => {
    const store = new RumorStore(limits, 0, 1)
    const model = new ScanningStore()
    const added: Array<HeldRumor> = []
    let now = 0
    const add = (topic: string, age: number) => {
      const held = heldRumor(added.length + 1, topic, now - age)
      added.push(held)
      assert.deepStrictEqual(idsOf(store.add(held, now)), idsOf(model.add(held, now)))
    }
    for (const { action, age, back, pause } of steps) {
      now += pause
      const known = added.at(-back)
      if (action === "add") add("news", age)
      if (action === "addBurst") { for (let count = 0; count < 3; count++) add("news", 0) }
      if (action === "addFireAndForget") add(`${fireAndForgetPrefix}map`, age)
      if (action === "pull" && known !== undefined) known.pulledAt = now
      if (action === "duplicate" && known !== undefined) {
        store.addDuplicate(known.rumor, now)
        model.addDuplicate(known.rumor, now)
      }
      if (action === "sweep") assert.sameMembers(idsOf(store.sweep(now)), idsOf(model.sweep(now)))
      if (action === "compare") {
        // The store may reuse its last index for this long.
        now += settling / 4
        const index = store.settled(settling, now)
        assert.sameMembers(idsOf(added).filter((id) => index.has(0, id)), idsOf(model.settled(now)))
        assert.sameMembers(idsOf(added).filter((id) => store.recent(id) !== undefined), idsOf(model.recent))
      }
    }
    assert.deepStrictEqual(idsOf(store.held()), idsOf(model.held))
  },
  { arbitrary: { runs: scaled(100, 5000) } }
)
