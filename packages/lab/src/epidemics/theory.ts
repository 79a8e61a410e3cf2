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
 * §1.3).
 */
export const next = (mode: Mode, p: number, n: number): number => {
  const notPushed = (1 - 1 / n) ** (n * (1 - p))
  switch (mode) {
    case "push":
      return p * notPushed
    case "pull":
      return p * p
    case "pushPull":
      return p * p * notPushed
  }
}

/** The formula of {@link next} as text. */
export const recurrences: { readonly [mode in Mode]: string } = {
  push: "p(1 − 1/n)^{n(1−p)}",
  pull: "p²",
  pushPull: "p²(1 − 1/n)^{n(1−p)}"
}

/** Returns the residue if each node sends `m` payloads to random nodes (Demers et al. 1987 §1.4): s = e^-m. */
export const residueOfTraffic = (traffic: number): number => Math.exp(-traffic)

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
