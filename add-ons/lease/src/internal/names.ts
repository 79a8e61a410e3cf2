/** Derives the names of tables and Kubernetes objects from the name of a cluster. */
import { slug } from "@effect-gossip/core/AddOn"

/**
 * Returns the name of a cluster's resource. For the stem `gossip`, the cluster `shop` gets `gossip-shop`, and the
 * cluster `default` gets just `gossip`.
 */
export const resource = (stem: string, cluster: string): string =>
  cluster === "default" ? stem : `${stem}-${slug(cluster)}`

/** Like {@link resource}, with underscores: `gossip_leases_shop`. */
export const table = (stem: string, cluster: string): string => resource(stem, cluster).replaceAll("-", "_")
