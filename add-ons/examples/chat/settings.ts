/** The settings of the chat. They are a `Context.Reference` with defaults, so that tests can replace them. */
import { Context } from "effect"

export const defaults = {
  /** The rate limit for each user, counted over all processes. */
  messagesPerMinute: 60,
  /** The cron schedule on which the chat posts the time in the lobby. */
  chimes: "0 * * * *",
  /** The page shows the id of this process, so that a visitor can kill it. */
  pid: process.pid
}

export const Settings = Context.Reference("chat/Settings", { defaultValue: () => defaults })
