/**
 * Effect Cluster on gossip.
 *
 * @since 0.1.0
 */
export * as ClusterStatus from "./ClusterStatus.ts"
export * as EntityRegistry from "./EntityRegistry.ts"
export * as EntityTopic from "./EntityTopic.ts"
export * as GossipCluster from "./GossipCluster.ts"
export * as GossipRunnerStorage from "./GossipRunnerStorage.ts"
