import { Context } from "effect"

export const defaults = {
  /** The limit for each user, over all processes. */
  messagesPerMinute: 60,
  /** The cron schedule on which the lobby is told the time. */
  chimes: "0 * * * *"
}

export const Settings = Context.Reference("chat/Settings", { defaultValue: () => defaults })
