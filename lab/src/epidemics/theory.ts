/** Results from the theory of epidemics, for comparison. */

export type Mode = "push" | "pull" | "pushPull"

const log = (x: number, base: number) => Math.log(x) / Math.log(base)

/**
 * Returns the number of rounds until all of `n` nodes have a rumor, without the constant term. In this simple epidemic,
 * each node contacts one peer per round and never stops. Sources: Pittel 1987 for push; Karp et al. 2000 and Demers et
 * al. 1987 §1.3 for the others.
 */
export const rounds = (mode: Mode, n: number): number => {
  switch (mode) {
    case "push":
      return log(n, 2) + Math.log(n)
    case "pull":
      return log(n, 2) + log(Math.log(n), 2)
    case "pushPull":
      return log(n, 3) + log(Math.log(n), 2)
  }
}

/** The formula of {@link rounds} as text. */
export const formulas: { readonly [mode in Mode]: string } = {
  push: "log₂n + ln n",
  pull: "log₂n + log₂ln n",
  pushPull: "log₃n + log₂ln n"
}

/**
 * Returns the share of nodes without the rumor after a round, given the share `p` before that round (Demers et al. 1987
 * §1.3). With `loss`, a contact succeeds only if all its datagrams arrive.
 */
export const next = (mode: Mode, p: number, n: number, loss = 0): number => {
  const arrives = (datagrams: number) => (1 - loss) ** datagrams
  const notPushed = (datagrams: number) => (1 - arrives(datagrams) / n) ** (n * (1 - p))
  const notPulled = p + (1 - p) * (1 - arrives(2))
  switch (mode) {
    case "push":
      return p * notPushed(1)
    case "pull":
      return p * notPulled
    case "pushPull":
      return p * notPulled * notPushed(3)
  }
}

/** Yields the share of nodes with the rumor after each round of anti-entropy, from round 0 on. */
export function* antiEntropyCurve(mode: Mode, n: number, loss = 0): Generator<number, never> {
  for (let p = 1 - 1 / n;; p = next(mode, p, n, loss)) yield 1 - p
}

/** Yields the share of nodes with the rumor after each round of direct mail, from round 0 on. */
export function* directMailCurve(n: number, loss = 0): Generator<number, never> {
  yield 1 / n
  while (true) yield 1 - loss * (n - 1) / n
}

/**
 * Yields the share of nodes with the rumor after each round of rumor mongering with feedback and a counter of `k`, from
 * round 0 on.
 *
 * Demers et al. have no formula for this variant. This recurrence applies their rules (§1.4) to the expected share of
 * nodes in each state, so it is exact only for many nodes.
 */
export function* rumorCurve(mode: Mode, k: number, n: number, loss = 0): Generator<number, never> {
  const q = 1 - loss
  const pushes = mode === "pull" ? 0 : 1
  const pulls = mode === "push" ? 0 : 1
  let susceptible = 1 - 1 / n
  // the shares of infective nodes, by the value of their counter
  let counters: ReadonlyArray<number> = Array.from({ length: k }, (_, counter) => counter === 0 ? 1 / n : 0)
  while (true) {
    yield 1 - susceptible
    const infective = counters.reduce((sum, share) => sum + share)
    // a node that pushes also lists its hot rumors when it pulls, so it does not get them again
    const pullsAgain = 1 - susceptible - pushes * infective
    // the probabilities that an infective node hears of no new receiver, and that it gets no feedback at all
    const noNews = (1 - pushes * susceptible * q ** 2) * Math.exp(-pulls * susceptible * q ** 3)
    const silence = (1 - pushes * q ** 2) * Math.exp(-pulls * (susceptible + pullsAgain) * q ** 3)
    const missed = (1 - pushes * q / n) ** (n * infective) * (1 - pulls * infective * q ** 2)
    const reset = susceptible * (1 - missed) + infective * (1 - noNews)
    counters = counters.map((share, counter, all) =>
      share * silence + (counter === 0 ? reset : all[counter - 1]! * (noNews - silence))
    )
    susceptible *= missed
  }
}

/**
 * Returns the number of rounds of push-then-pull, without the constant term (Mercier, Hayez, Matos 2017). First nodes
 * push the rumor until n / ln n nodes have it. The number of nodes with the rumor doubles in each of these rounds. With
 * `always`, nodes without the rumor then pull from one peer per round, so that their share is squared in each round.
 * With `announced`, nodes then announce the rumor to ln n peers, and a few rounds later nearly all nodes have it.
 */
export const pushThenPullRounds = (pull: "announced" | "always", n: number): number =>
  pull === "always" ? rounds("pull", n) : log(n / Math.log(n), 2)

/** The formula of {@link pushThenPullRounds} as text. */
export const pushThenPullFormulas = { announced: "log₂(n / ln n)", always: formulas.pull }

/** Returns the rounds of a variant of `pnpm lab push-then-pull`, without the constant term. */
export const ofVariant = (
  { nodes, variant }: { readonly nodes: number; readonly variant: "announced" | "always" | "median-counter" }
): { readonly rounds: number; readonly formula: string } =>
  variant === "median-counter"
    ? { rounds: rounds("pushPull", nodes), formula: formulas.pushPull }
    : { rounds: pushThenPullRounds(variant, nodes), formula: pushThenPullFormulas[variant] }

/** Maximum number of rounds in a ring of `nodes` nodes, if no message is lost. */
export const ringBound = (nodes: number): number => nodes - 1
