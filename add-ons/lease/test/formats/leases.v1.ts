/**
 * Version 1 of the records in a lease store. Stores contain this data, so never change it here. If a test fails with
 * it, undo the change of the format, or add a file for a new version as `formatVersion.ts` describes.
 */

/** The table of `SqlLeaseStore`, in SQLite and in PostgreSQL. */
export const definition =
  "CREATE TABLE gossip_leases (key TEXT PRIMARY KEY, value TEXT NOT NULL, version TEXT NOT NULL)"

/** The node `n0` runs the scheduled job `report`, and the node `n1` waits for its lease. Both use `StoreDiscovery`. */
export const records = [
  {
    key: "leases",
    value: `{"id":"f21ef7cb719de5d1c56573d0","token":1767225603001,`
      + `"holders":[{"session":"session-e608069a0451e34faf569439","node":"n0","names":["report"]}],`
      + `"waiters":[{"session":"session-5e68622651a330a4c8297070","name":"report"}],`
      + `"runs":[["report",{"version":1767225603,"time":1767225603000,"schedule":1922617081,`
      + `"attempts":{"step":1767225603001,"time":1767225620000,"ofRun":1,"inRow":1}}]]}`
  },
  { key: "node-360bef4a2e1af72398b0674b", value: `{"address":"10.0.0.1:7946","renewal":22,"ready":"n0"}` },
  { key: "node-a51dc79e90fc5a43322ea103", value: `{"address":"10.0.0.2:7946","renewal":21,"ready":"n1"}` },
  {
    key: "session-e608069a0451e34faf569439",
    value: `{"node":"n0","address":"10.0.0.1:7946","duration":3000,"renewal":36,"isStarving":false}`
  },
  {
    key: "session-5e68622651a330a4c8297070",
    value: `{"node":"n1","address":"10.0.0.2:7946","duration":3000,"renewal":36,"isStarving":false}`
  }
]

/** The record `leases` with the fields that it gets only in rare cases. */
export const tableWithRareFields = `{"id":"a","token":1,"holders":[],"waiters":[],`
  + `"runs":[["report",{"version":1,"time":2,"attempts":{"step":3,"time":4,"ofRun":1,"inRow":1,"pausedUntil":5}}]]}`

/** The object of `KubernetesLeaseStore` for a record with the key `leases` and the value `{}`. */
export const kubernetesObject = {
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: {
    name: "gossip.leases",
    labels: { "effect-gossip/store": "gossip" },
    annotations: { "effect-gossip/value": "{}" }
  }
}
