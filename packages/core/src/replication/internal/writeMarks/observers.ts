/**
 * Finds the observers of a write. A fiber has the one of its `WriteObserver`. But a fiber from `Effect.runPromise` inherits no
 * reference, so an add-on can also find an observer in another way, such as an `AsyncLocalStorage`.
 */
import * as Effect from "effect/Effect"
import { type FindObserver, WriteObserver } from "./writeMark.ts"

const combine = (first: WriteObserver, second: WriteObserver): WriteObserver => ({
  onWrite: (mark) => {
    first.onWrite(mark)
    second.onWrite(mark)
  },
  onOpen: Effect.andThen(first.onOpen, second.onOpen)
})

/** Returns one observer for all that apply to the current fiber. */
export const currentObserver = (finders: ReadonlySet<FindObserver>): Effect.Effect<WriteObserver | undefined> =>
  Effect.withFiber((fiber) => {
    let observer = fiber.getRef(WriteObserver)
    for (const find of finders) {
      const found = find()
      if (found === undefined || found === observer) continue
      observer = observer === undefined ? found : combine(observer, found)
    }
    return Effect.succeed(observer)
  })
