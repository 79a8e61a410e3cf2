/** Names the folders in the option `directory`. These names are stored format: a change would hide the stored maps. */
import { Names } from "@effect-gossip/core/internal"
import * as Path from "node:path"

export const clusterFolder = (directory: string, cluster: string): string =>
  Path.resolve(directory, Names.slug(cluster))

/** Returns the folder with the numbered stores of a collection. `root` is the folder of the cluster. */
export const collectionFolder = (root: string, collection: string): string => Path.join(root, Names.slug(collection))
