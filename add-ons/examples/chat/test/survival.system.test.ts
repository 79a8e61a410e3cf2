/** Three tabs write without a pause, through the port of `dev`, while the processes behind it die. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it, vi } from "@effect/vitest"
import { Console, Effect, Fiber, FileSystem, Schedule } from "effect"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { DatabaseSync } from "node:sqlite"
import type { Page } from "playwright-core"
import * as SharedPort from "../../../../packages/cli/src/internal/sharedPort.ts"
import { hasBrowser, launchBrowser } from "../../../../tests/support/browser.ts"
import { type Child, start } from "../../../../tests/support/processes.ts"
import * as Postgres from "../../../tests/servers/postgres.ts"
import { awaitReady } from "./client.ts"

const eventually = <A>(check: () => Promise<A>) =>
  Effect.promise(() => vi.waitFor(check, { timeout: 60_000, interval: 200 }))

/** Starts and ends processes behind one port. Like a dead process of `dev`, an ended one refuses connections. */
const makeCluster = Effect.fnUntraced(function*(env: Record<string, string>) {
  const GOSSIP_LOCAL_DIRECTORY = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  const running = new Map<string, Child>()
  const targets = new Map<string, SharedPort.Target>()
  const url = yield* SharedPort.serve(0, () => [...targets.values()])

  const add = Effect.fnUntraced(function*(name: string) {
    const main = Path.join(import.meta.dirname, "../main.ts")
    const chat = yield* start(main, [], { ...env, GOSSIP_LOCAL_DIRECTORY, GOSSIP_NAME: name })
    yield* Effect.addFinalizer((exit) =>
      exit._tag === "Failure" ? Effect.flatMap(chat.stdout, Console.log) : Effect.void
    )
    const [link] = yield* chat.wrote(/http:\/\/\S+/)
    yield* awaitReady(link)
    running.set(name, chat)
    targets.set(name, SharedPort.targetOf(link)!)
  })

  const end = Effect.fnUntraced(function*(name: string, signal: NodeJS.Signals) {
    const chat = running.get(name)!
    running.delete(name)
    yield* chat.signal(signal)
    yield* chat.ended
    targets.delete(name)
  })

  /**
   * Freezes a process between two of its writes, by locking the SQLite files meanwhile. A process that freezes during a
   * write keeps its file locked, which is a stated limit of SQLite.
   */
  const freeze = Effect.fnUntraced(function*(chat: Child) {
    for (const file of Fs.globSync("*/*.sqlite", { cwd: GOSSIP_LOCAL_DIRECTORY })) {
      const database = new DatabaseSync(Path.join(GOSSIP_LOCAL_DIRECTORY, file), { timeout: 10_000 })
      yield* Effect.addFinalizer(() => Effect.sync(() => database.close()))
      database.exec("BEGIN IMMEDIATE")
    }
    yield* chat.signal("SIGSTOP")
  }, Effect.scoped)

  return { url, running, add, end, freeze }
})

const survive = Effect.fnUntraced(function*(env: Record<string, string>) {
  const { add, end, freeze, running, url } = yield* makeCluster(env)
  const concurrency = "unbounded"
  const [browser] = yield* Effect.all([launchBrowser, add("a"), add("b"), add("c")], { concurrency })
  const tabs = yield* Effect.forEach(["ada", "bob", "cleo"], (user) =>
    Effect.promise(async () => {
      const page = await browser.newPage()
      await page.goto(`${url}/?user=${user}&room=test`)
      return { user, page, sent: new Array<string>() }
    }))

  const write = Effect.forEach(tabs, ({ page, sent, user }) =>
    Effect.promise(async () => {
      sent.push(`${user} ${sent.length + 1}`)
      await page.getByLabel("Message").fill(sent.at(-1)!)
      await page.keyboard.press("Enter")
    }), { concurrency }).pipe(Effect.uninterruptible)

  const textsOn = (page: Page) => page.locator("#log p").allTextContents()
  const nameOn = (page: Page, id: "host" | "server") => page.locator(`#${id}`).innerText()

  /** Waits until each tab has each message once, in the order of its sender, and names processes that run. */
  const isComplete = eventually(async () => {
    const texts = await textsOn(tabs[0]!.page)
    const host = await nameOn(tabs[0]!.page, "host")
    for (const { page, sent, user } of tabs) {
      assert.deepStrictEqual(texts.filter((text) => text.startsWith(user)), sent)
      assert.deepStrictEqual(await textsOn(page), texts)
      assert.strictEqual(await nameOn(page, "host"), host)
      assert.includeMembers([...running.keys()], [host, await nameOn(page, "server")])
    }
    return host
  })

  /** The users write before, during and after the event. Returns the host of the room. */
  const through = Effect.fnUntraced(function*<E, R>(event: Effect.Effect<unknown, E, R>) {
    const writing = yield* Effect.forkChild(Effect.repeat(write, Schedule.spaced("1 second")))
    yield* Effect.sleep("50 millis")
    yield* event
    yield* Fiber.interrupt(writing)
    yield* write
    return yield* isComplete
  })

  const first = yield* through(Effect.void)
  const second = yield* through(end(first, "SIGKILL"))

  const frozen = running.get(second)!
  running.delete(second)
  yield* through(freeze(frozen))
  running.set(second, frozen)
  yield* through(frozen.signal("SIGCONT"))

  yield* through(Effect.forEach([...running.keys()], (old) => Effect.andThen(add(`${old}2`), end(old, "SIGTERM"))))

  const crash = Effect.forEach([...running.keys()], (name) => end(name, "SIGKILL"), { concurrency })
  yield* through(Effect.andThen(crash, add("last")))
})

it.live.runIf(hasBrowser)(
  "with SQLite, each tab has every message once after kill -9, a freeze, a deploy and a crash of all",
  () => survive({}).pipe(Effect.scoped, Effect.provide(NodeServices.layer))
)

it.live.runIf(hasBrowser && !Postgres.isSkipped)(
  "with PostgreSQL, each tab has every message once after kill -9, a freeze, a deploy and a crash of all",
  () =>
    Effect.gen(function*() {
      const DATABASE_URL = yield* (yield* Postgres.start).create("chat")
      yield* survive({
        DATABASE_URL,
        GOSSIP_DISCOVERY: "sql",
        GOSSIP_HOST: "127.0.0.1",
        GOSSIP_KEYS: btoa("k".repeat(32))
      })
    }).pipe(Effect.scoped, Effect.provide(NodeServices.layer))
)
