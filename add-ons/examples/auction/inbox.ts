import { Context, Effect, Layer } from "effect"
import { Mailer } from "./auction.ts"

/** The delivered mails, by their keys. */
export class Inbox extends Context.Service<Inbox, Map<string, { to: string; item: string }>>()("auction/Inbox") {
  static readonly layer = Layer.sync(Inbox, () => new Map())
}

export const FakeMailer = Layer.effect(
  Mailer,
  Inbox.useSync((inbox) => ({
    send: Effect.fn(function*({ key, ...mail }) {
      if (!inbox.has(key)) inbox.set(key, mail)
      yield* Effect.sleep("3 seconds")
    })
  }))
)
