/**
 * The application on which tests follow the _procedures_ of the guides, which are their steps for a change of a cluster.
 *
 * It has the kinds of data that a procedure can lose: old entries that nobody writes again, an entry that expires, deleted
 * entries, dates, a register and a counter. A workload writes this data, and remembers what each node must then read.
 */
import { ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { GCounter, LWWRegister } from "@effect-gossip/core/Crdt"
import { assert } from "@effect/vitest"
import { Context, Effect, identity, Layer, Option, Schema } from "effect"

export const User = Schema.Struct({ banned: Schema.Boolean, euros: Schema.Finite, since: Schema.Date })
export type User = typeof User.Type

/** The operations that each release offers, in whichever form it stores a user. */
export class Accounts extends Context.Service<Accounts, {
  readonly users: Effect.Effect<ReadonlyMap<string, User>, Error>
  readonly set: (name: string, user: User, options?: ReplicatedMap.SetOptions) => Effect.Effect<unknown, Error>
  readonly delete: (name: string) => Effect.Effect<unknown, Error>
  readonly owner: Effect.Effect<User, Error>
  readonly setOwner: (user: User) => Effect.Effect<unknown, Error>
  /** Writes all stored values again, in the form of this release. */
  readonly rewrite: Effect.Effect<void, Error>
}>()("effect-gossip/tests/repository/procedures/application/Accounts") {}

export class Visits extends ReplicatedCrdt.Service<Visits>()("visits", { crdt: GCounter }) {}

/** The form in which a release stores a user. */
interface Form<A> {
  readonly schema: Schema.Codec<A, unknown>
  readonly write: (user: User) => NoInfer<A>
  readonly read: (stored: NoInfer<A>) => User
}

export const firstForm: Form<User> = { schema: User, write: identity, read: identity }

export const makeAccounts = Effect.fnUntraced(function*<A>({ read, schema, write }: Form<A>, mapName: string) {
  const Owner = LWWRegister(schema)
  class Users extends ReplicatedMap.Service<Users>()(mapName, { key: Schema.String, value: schema }) {}
  class Register extends ReplicatedCrdt.Service<Register>()(`${mapName}-owner`, { crdt: Owner }) {}
  const map = Context.get(yield* Layer.build(Users.layer), Users)
  const register = Context.get(yield* Layer.build(Register.layer), Register)

  const users = Effect.map(map.entries, (entries) => {
    const readable = entries.filter(ReplicatedMap.isReadable)
    assert.strictEqual(readable.length, entries.length, "the number of readable entries")
    return new Map(readable.map(([name, stored]) => [name, read(stored)]))
  })
  const owner = Effect.map(register.value, (stored) => read(Option.getOrThrow(stored)))
  const setOwner = (user: User) => register.update((state, writer) => Owner.set(state, writer, write(user)))
  return Accounts.of({
    users,
    set: (name, user, options) => map.set(name, write(user), options),
    delete: map.delete,
    owner,
    setOwner,
    rewrite: Effect.gen(function*() {
      for (const [name] of yield* users) yield* map.update(name, Option.map((stored) => write(read(stored))))
      yield* setOwner(yield* owner)
    })
  })
})

export const release = <A>(form: Form<A>, mapName = "users") =>
  Layer.merge(Layer.effect(Accounts, makeAccounts(form, mapName)), Visits.layer)

export const readAll = Effect.all({
  users: Accounts.use(({ users }) => users),
  owner: Accounts.use(({ owner }) => owner),
  visits: Visits.use(({ value }) => value)
})

/** The time to live of the user `guest`, in milliseconds. It is longer than any procedure takes. */
export const guestLifetime = 180_000

/** Returns the options with which the application writes a user. */
export const optionsFor = (name: string) => name === "guest" ? { timeToLive: guestLifetime } : {}

const userWith = (euros: number): User => ({ banned: true, euros, since: new Date(Date.UTC(2020, 0, euros)) })

export const makeWorkload = () => {
  const expected = { users: new Map<string, User>(), owner: userWith(100), visits: 0 }

  /** Adds two users, deletes one that the previous call has added, and counts a visit. */
  const write = Effect.gen(function*() {
    const accounts = yield* Accounts
    const number = expected.visits + 1
    for (const name of [`kept ${number}`, `temporary ${number}`]) {
      yield* accounts.set(name, userWith(number))
      expected.users.set(name, userWith(number))
    }
    yield* accounts.delete(`temporary ${number - 1}`)
    expected.users.delete(`temporary ${number - 1}`)
    yield* Visits.use((visits) => visits.update(GCounter.increment))
    expected.visits = number
  })

  const writeOldData = Effect.gen(function*() {
    const accounts = yield* Accounts
    yield* accounts.set("guest", userWith(0), optionsFor("guest"))
    expected.users.set("guest", userWith(0))
    yield* accounts.setOwner(expected.owner)
    yield* Effect.replicateEffect(write, 2)
  })

  const check = Effect.map(readAll, (actual) => assert.deepStrictEqual(actual, expected))
  return { expected, write, writeOldData, check }
}
