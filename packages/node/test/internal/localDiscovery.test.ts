import { Address } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { TestClock } from "effect/testing"
import { execFileSync } from "node:child_process"
import * as Fs from "node:fs"
import * as LocalDiscovery from "../../src/internal/localDiscovery.ts"
import { temporaryDirectory } from "../nodes.ts"

const own = Address.fromStringUnsafe("127.0.0.1:2")

/** Advances the `TestClock` until a condition holds. The short real pauses let the disk work. */
const advanceUntil = <E>(condition: Effect.Effect<boolean, E>) =>
  TestClock.adjust("1 second").pipe(
    Effect.andThen(TestClock.withLive(Effect.sleep(10))),
    Effect.repeat({ until: () => condition })
  )

it.effect("skips a crashed process without waiting for its record to expire", () =>
  Effect.gen(function*() {
    const discovery = LocalDiscovery.make(yield* temporaryDirectory)
    const lookUpAs = (address: Address.Address) => Effect.flatMap(discovery.register(address), ({ lookup }) => lookup)
    const running = yield* UdpTransport.make({ host: "127.0.0.1", port: 0 })
    yield* lookUpAs(running.address)
    yield* lookUpAs(Address.fromStringUnsafe("127.0.0.1:1"))
    assert.deepStrictEqual(yield* lookUpAs(own), [running.address])
  }))

it.effect("lists the ready nodes, and drops a frozen one", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    const discovery = LocalDiscovery.make(folder)
    const listen = UdpTransport.make({ host: "127.0.0.1", port: 0 })
    const frozen = { address: (yield* listen).address, ready: "frozen" }
    Fs.writeFileSync(`${folder}/node-frozen.json`, JSON.stringify(frozen))
    const hasMemberAt = () => false
    yield* discovery.register((yield* listen).address, { name: "running", hasBeenReady: () => true, hasMemberAt })
    yield* discovery.register((yield* listen).address, { name: "starting", hasBeenReady: () => false, hasMemberAt })
    const { readyNodes } = yield* discovery.register(own)
    const read = Effect.map(readyNodes!, (nodes) => nodes.map(({ isRenewed, name }) => `${name} ${isRenewed}`).sort())

    assert.deepStrictEqual(yield* read, ["frozen false", "running false"])
    yield* advanceUntil(Effect.map(read, (nodes) => nodes.join() === "running true"))
  }))

it.effect("leaves the stale record of a live member for the nodes that start later", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    const listen = UdpTransport.make({ host: "127.0.0.1", port: 0 })
    const member = (yield* listen).address
    const frozen = (yield* listen).address
    Fs.writeFileSync(`${folder}/node-member.json`, JSON.stringify({ address: member }))
    Fs.writeFileSync(`${folder}/node-frozen.json`, JSON.stringify({ address: frozen }))
    const self = { name: "own", hasBeenReady: () => true, hasMemberAt: (address: string) => address === member }
    const discovery = LocalDiscovery.make(folder)
    const { lookup } = yield* discovery.register(own, self)
    yield* advanceUntil(Effect.map(lookup, (addresses) => addresses.length === 0))

    const later = yield* discovery.register(Address.fromStringUnsafe("127.0.0.1:3"))
    assert.deepStrictEqual(yield* later.lookup, [member])
  }))

it.effect("a node that stops leaves no file", () =>
  Effect.gen(function*() {
    const folder = yield* temporaryDirectory
    yield* Effect.scoped(LocalDiscovery.make(folder).register(own))
    yield* advanceUntil(Effect.sync(() => Fs.readdirSync(folder).length === 0))
  }))

it.effect("says what to do if the folder has been removed", () =>
  Effect.gen(function*() {
    const folder = `${yield* temporaryDirectory}/cluster`
    Fs.mkdirSync(folder, { mode: 0o700 })
    const { lookup } = yield* LocalDiscovery.make(folder).register(own)
    Fs.rmSync(folder, { recursive: true })
    yield* advanceUntil(Effect.isFailure(lookup))
    assert.include((yield* Effect.flip(lookup)).message, `${folder} has been removed. Stop all processes`)
  }))

// Windows has no `mkfifo`
it.effect.skipIf(process.platform === "win32")(
  "a write that stands still stops neither the process nor its lookups",
  () =>
    Effect.gen(function*() {
      const folder = yield* temporaryDirectory
      let isReady = false
      const self = { name: "own", hasBeenReady: () => isReady, hasMemberAt: () => false }
      const { lookup } = yield* LocalDiscovery.make(folder).register(own, self)
      // The node writes its record again when it becomes ready.
      isReady = true
      // A write to a named pipe waits until somebody reads the pipe.
      const draft = `${folder}/${Fs.readdirSync(folder)[0]!.replace(".json", ".draft.json")}`
      execFileSync("mkfifo", [draft])
      yield* TestClock.adjust("10 minutes")
      assert.isEmpty(yield* lookup)
      assert.include(yield* Effect.promise(() => Fs.promises.readFile(draft, "utf8")), own)
    })
)
