/** Uses a running chat over HTTP. */
import { assert } from "@effect/vitest"
import { Effect, Fiber, Schedule } from "effect"
import { once } from "node:events"
import * as Http from "node:http"

/** Each request has its own connection, so that the requests reach all workers behind one port. */
export const request = (url: string, body?: object) =>
  Effect.promise(async (signal) => {
    const post = body && { method: "POST", body: JSON.stringify(body) }
    const response = await fetch(url, { signal, headers: { connection: "close" }, ...post })
    const text = await response.text()
    assert.isTrue(response.ok, `${url}: ${response.status} ${text}`)
    return text
  })

/** Enters a room, and waits until its history shows a text. */
export const awaitMessage = (url: string, room: string, text: string) =>
  Effect.promise(async (signal) => {
    const response = await fetch(`${url}/updates?room=${room}&user=reader`, {
      signal,
      headers: { connection: "close" }
    })
    let received = ""
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      received += chunk
      if (received.includes(`"text":"${text}"`)) return
    }
    assert.fail(`${url} has ended its stream without ${text}: ${received}`)
  }).pipe(Effect.timeout("1 minute"), Effect.orDie)

const say = (url: string, room: string) =>
  request(`${url}/say`, { room, user: crypto.randomUUID(), id: "1", text: "Hello" })

/** Sends the headers of a message, and waits until a route has them. The result sends the body, and returns the status. */
export const beginToSay = (url: string, room: string) =>
  Effect.promise(async () => {
    const headers = { expect: "100-continue", connection: "close" }
    const request = Http.request(`${url}/say`, { method: "POST", headers })
    const answered = once(request, "response")
    await once(request, "continue")
    return Effect.promise(async () => {
      request.end(JSON.stringify({ room, user: "ada", id: "1", text: "Hello" }))
      const [response] = await answered as [Http.IncomingMessage]
      return response.resume().statusCode
    })
  })

/** Repeats an assertion until it holds. */
export const eventually = <A>(check: Effect.Effect<A>) =>
  Effect.retry(Effect.sandbox(check), { schedule: Schedule.spaced(100), times: 600 }).pipe(
    Effect.catch(Effect.failCause)
  )

export const awaitReady = (url: string) => eventually(request(`${url}/ready`))

export const assertRooms = (url: string, expected: ReadonlyArray<string>) =>
  Effect.map(request(`${url}/rooms`), (text) => {
    const rooms = JSON.parse(text)
    assert.deepStrictEqual(expected.filter((room) => !(room in rooms)), [])
  })

/** Checks that all processes share one map and one entity. Returns the opened rooms. The first has "Hello". */
export const assertOneChat = Effect.fnUntraced(function*(urls: ReadonlyArray<string>) {
  yield* Effect.forEach(urls, awaitReady)
  const rooms = urls.map(() => crypto.randomUUID())
  for (const [index, url] of urls.entries()) yield* request(`${url}/subject`, { room: rooms[index], text: "Plans" })
  yield* eventually(Effect.forEach(urls, (url) => assertRooms(url, rooms)))
  yield* say(urls[0]!, rooms[0]!)
  for (const url of urls) yield* awaitMessage(url, rooms[0]!, "Hello")
  return rooms
})

/** Writes subjects and calls entities while `action` runs. No request may fail. Returns the written rooms. */
export const underLoad = Effect.fnUntraced(function*<E, R>(url: string, action: Effect.Effect<unknown, E, R>) {
  const rooms: Array<string> = []
  let isOver = false
  const user = Effect.gen(function*() {
    const room = crypto.randomUUID()
    yield* request(`${url}/subject`, { room, text: "Plans" })
    rooms.push(room)
    yield* say(url, `room${rooms.length % 50}`)
  }).pipe(Effect.repeat({ schedule: Schedule.spaced(50), until: () => isOver }))
  const users = yield* Effect.forkChild(Effect.replicateEffect(user, 8, { concurrency: "unbounded" }))
  yield* action
  isOver = true
  yield* Fiber.join(users)
  return rooms
})
