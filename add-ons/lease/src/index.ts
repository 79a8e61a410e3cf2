/**
 * Leases and scheduled jobs for a cluster, and discovery through the store that grants the leases.
 *
 * This index leaves out `LeaseNode`, `LeaseTest` and `LeaseStoreSuite`, which need further packages, and
 * `KubernetesLeaseStore`, which slows the start of a process. Import those by their own path, such as
 * `@effect-gossip/lease/LeaseNode`.
 *
 * @since 0.1.0
 */
export * as Lease from "./Lease.ts"
export * as LeaseStore from "./LeaseStore.ts"
export * as SqlLeaseStore from "./SqlLeaseStore.ts"
export * as StoreDiscovery from "./StoreDiscovery.ts"
