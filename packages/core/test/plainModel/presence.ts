/** A presence service, and its model: a list of entries, and a list of the open scopes of `track`. */
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import * as Presence from "../../src/presence/Presence.ts"
import { of, oneOf } from "../support/arbitraries.ts"
import { type Command, copyOf, Key, key, keys, show, sorted, type Subject, User, user } from "./subject.ts"

class Users extends Presence.Service<Users>()("test/Users", { key: Key, value: User, group: (_, { name }) => name }) {}

type Entry = Presence.Entry<Key, User>

interface Client {
  readonly presence: Users["Service"]
  /** The open scopes of `track`, oldest first. */
  readonly scopes: Array<Scope.Closeable>
  /** The entries according to `listen`. */
  readonly heard: Map<string, Entry>
  /** The entries of the group "ann", according to the `changes` of that group. */
  readonly heardInGroup: Map<number, Entry>
}

/** An open scope of `track`. It no longer counts after a `delete` of its key. */
interface Holder extends Entry {
  value: User
  counts: boolean
}

class Model {
  entries: ReadonlyArray<Entry> = []
  holders: ReadonlyArray<Holder> = []

  holdersOf(owner: string, { id }: Key): ReadonlyArray<Holder> {
    return this.holders.filter((holder) => holder.counts && holder.owner === owner && holder.key.id === id)
  }

  /** Replaces the entry of an owner. The value `undefined` removes the entry. */
  put(owner: string, key: Key, value: User | undefined): void {
    const others = this.entries.filter((entry) => entry.owner !== owner || entry.key.id !== key.id)
    const added = value === undefined ? [] : [{ owner, key: copyOf(Key, key), value: copyOf(User, value) }]
    this.entries = sorted([...others, ...added])
  }
}

type PresenceCommand = Command<Client, Model>

const isUser = Schema.is(User)

const outcome = <R>(write: Effect.Effect<void, Presence.SetError, R>) =>
  Effect.match(write, { onFailure: ({ reason }) => reason._tag, onSuccess: () => "Done" }).pipe(
    Effect.catchDefect((defect) =>
      String(defect).includes("Use update") ? Effect.succeed("Tracked") : Effect.die(defect)
    )
  )

const setInModel = (entries: ReadonlyArray<readonly [Key, User]>): PresenceCommand["apply"] => (model, owner) => {
  if (!entries.every(([, value]) => isUser(value))) return "InvalidValue"
  if (entries.some(([key]) => model.holdersOf(owner, key).length > 0)) return "Tracked"
  for (const [key, value] of entries) model.put(owner, key, value)
  return "Done"
}

const deleteInModel = (keys: ReadonlyArray<Key>): PresenceCommand["apply"] => (model, owner) => {
  for (const key of keys) {
    model.put(owner, key, undefined)
    for (const holder of model.holdersOf(owner, key)) holder.counts = false
  }
  return "Done"
}

const entry = Arbitrary.all([key, user])

const set = Arbitrary.map(entry, ([key, value]): PresenceCommand => ({
  label: `set(${show(key, value)})`,
  run: ({ presence }, lend) => outcome(presence.set(lend(key), lend(value))),
  apply: setInModel([[key, value]])
}))

const setAll = Arbitrary.map(Arbitrary.array(entry, { maxLength: 3 }), (entries): PresenceCommand => ({
  label: `setAll(${show(entries)})`,
  run: ({ presence }, lend) => outcome(presence.setAll(lend(entries))),
  apply: setInModel(entries)
}))

const update = Arbitrary.map(entry, ([key, value]): PresenceCommand => ({
  label: `update(${show(key, value)})`,
  run: ({ presence }, lend) =>
    Effect.catch(presence.update(lend(key), lend(value)), ({ reason }) => Effect.succeed(reason._tag)),
  apply: (model, owner) => {
    if (!isUser(value)) return "InvalidValue"
    if (!model.entries.some((entry) => entry.owner === owner && entry.key.id === key.id)) return false
    model.put(owner, key, value)
    for (const holder of model.holdersOf(owner, key)) holder.value = value
    return true
  }
}))

const remove = Arbitrary.map(key, (key): PresenceCommand => ({
  label: `delete(${show(key)})`,
  run: ({ presence }, lend) => outcome(presence.delete(lend(key))),
  apply: deleteInModel([key])
}))

const removeAll = Arbitrary.map(Arbitrary.array(key, { maxLength: 2 }), (keys): PresenceCommand => ({
  label: `deleteAll(${show(keys)})`,
  run: ({ presence }, lend) => outcome(presence.deleteAll(lend(keys))),
  apply: deleteInModel(keys)
}))

const track = Arbitrary.map(entry, ([key, value]): PresenceCommand => ({
  label: `track(${show(key, value)})`,
  run: Effect.fnUntraced(function*({ presence, scopes }, lend) {
    const scope = yield* Scope.fork(yield* Effect.scope)
    const result = yield* outcome(Scope.provide(presence.track(lend(key), lend(value)), scope))
    if (result === "Done") scopes.push(scope)
    return result
  }),
  apply: (model, owner) => {
    if (!isUser(value)) return "InvalidValue"
    model.holders = [...model.holders, { owner, key, value, counts: true }]
    model.put(owner, key, value)
    return "Done"
  }
}))

const closeScope = Arbitrary.map(of([0, 1, -1]), (index): PresenceCommand => ({
  label: `close the scope at ${index}`,
  run: ({ scopes }) =>
    Effect.forEach(scopes.splice(index, 1), (scope) => Scope.close(scope, Exit.void), { discard: true }),
  apply: (model, owner) => {
    const closed = model.holders.filter((holder) => holder.owner === owner).at(index)
    model.holders = model.holders.filter((holder) => holder !== closed)
    if (closed?.counts) model.put(owner, closed.key, model.holdersOf(owner, closed.key).at(-1)?.value)
  }
}))

const first = <A, E>(stream: Stream.Stream<A, E>) => Effect.map(Stream.runHead(stream), Option.getOrThrow)

export const presenceSubject: Subject<Users, Client, Model> = {
  name: "presence",
  layer: Users.layer,
  open: Effect.gen(function*() {
    const presence = yield* Users
    const client: Client = { presence, scopes: [], heard: new Map(), heardInGroup: new Map() }
    const record = <Id>(entries: Map<Id, Entry>, id: Id, change: Presence.Change<Key, User>) =>
      Effect.sync(() => {
        if (change._tag === "Left") entries.delete(id)
        else entries.set(id, { owner: change.owner, key: change.key, value: change.value })
      })
    yield* presence.listen((change) => record(client.heard, show(change.owner, change.key), change))
    yield* Effect.forkScoped(
      Stream.runForEach(presence.group("ann").changes, (change) => record(client.heardInGroup, change.key.id, change))
    )
    return client
  }),
  command: oneOf([track, set, update, update, setAll, closeScope, remove, removeAll, track, closeScope, track]),
  read: Effect.fnUntraced(function*({ heard, heardInGroup, presence }, lend) {
    yield* presence.awaitSynced
    const group = presence.group("ann")
    return {
      entries: [sorted(yield* presence.entries), sorted(heard.values())],
      ofFirstNode: sorted(yield* presence.of("n0")),
      byKey: yield* Effect.forEach(keys, (key) => Effect.map(presence.get(lend(key)), sorted)),
      group: [sorted(yield* group.entries), sorted(yield* first(group.liveEntries)), sorted(heardInGroup.values())],
      counts: [yield* group.count, yield* first(group.liveCount)]
    }
  }),

  emptyModel: () => new Model(),
  readModel: ({ entries }) => {
    const byKey = keys.map(({ id }) => entries.filter(({ key }) => key.id === id))
    // The entries are sorted by owner, and a group shows the entry of the owner with the lowest name.
    const group = sorted(byKey.flatMap((entries) => entries.find(({ value }) => value.name === "ann") ?? []))
    return {
      entries: [entries, entries],
      ofFirstNode: entries.filter(({ owner }) => owner === "n0"),
      byKey,
      group: [group, group, group],
      counts: [group.length, group.length]
    }
  }
}
