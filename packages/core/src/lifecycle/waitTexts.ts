/** The texts with which the join and the first sync say whom they wait for. */

/** Maximum number of nodes or seeds that a text names. */
const maxNamed = 4

/** Returns a list such as "a, b, c, d and 2 more". It is sorted, so that a problem keeps its text from round to round. */
export const listNames = (names: ReadonlyArray<string>): string => {
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : ""
  return [...names].sort().slice(0, maxNamed).join(", ") + more
}

export const existingSetting = "`initialClusterState` (GOSSIP_INITIAL_CLUSTER_STATE) is \"existing\""

/** Says why a node with `Lifecycle.needsCluster` waits, and what an operator can do. */
export const describeMissingCluster = (cause: string): string =>
  `${cause}, and ${existingSetting}. `
  + "If the cluster runs, check the seeds, the firewall and the encryption. "
  + "If all its nodes have stopped, start one node with the value \"new\", which begins a new cluster"
