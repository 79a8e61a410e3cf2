/** The strategies that `pnpm lab compare` compares. */
import type { StrategySetting } from "./strategies.ts"

export interface Contender {
  /** Title in plots. */
  readonly title: string
  /** Name of the row in the table. Default: the name for `--strategies`. */
  readonly row?: string
  readonly about: string
  readonly setting: (eager: boolean) => StrategySetting
}

/** All strategies, with their default options. */
export const contenders = {
  "direct-mail-with-repair": {
    title: "DirectMailWithRepair",
    about: "the default: direct mail, and missed nodes request the rumor",
    setting: () => ({ name: "direct-mail-with-repair", options: {} })
  },
  "direct-mail": {
    title: "DirectMail",
    about: "the origin tells all nodes",
    setting: () => ({ name: "direct-mail", options: {} })
  },
  rumor: {
    title: "RumorMongering, push",
    about: "push, until 4 peers already had the rumor",
    setting: (eager) => ({ name: "rumor-mongering", options: { eager } })
  },
  "rumor-pull": {
    title: "RumorMongering, pull",
    about: "pull, until the rumor was needless in 2 rounds",
    setting: () => ({ name: "rumor-mongering", options: { mode: "pull", k: 2, eager: false } })
  },
  "median-counter": {
    title: "MedianCounter",
    about: "Karp et al. 2000",
    setting: () => ({ name: "median-counter", options: {} })
  },
  memberlist: {
    title: "Our model of memberlist",
    row: "memberlist (our model)",
    about: "our model of its gossip, not the library: 3 peers per round",
    setting: () => ({ name: "piggyback", options: { eager: false } })
  },
  "push-then-pull": {
    title: "PushThenPull",
    about: "Mercier et al. 2017, only on request",
    setting: () => ({ name: "push-then-pull", options: {} })
  }
} satisfies { readonly [name: string]: Contender }

export type Name = keyof typeof contenders

export const names = Object.keys(contenders) as ReadonlyArray<Name>

/** The strategies of the published comparison. Push-then-pull has a table of its own. */
export const published = names.filter((name) => name !== "push-then-pull")

/** Returns a strategy by its name. */
export const get = (name: Name): Contender => contenders[name]

/** Default time between rounds, in milliseconds. */
export const roundMillis = 200
