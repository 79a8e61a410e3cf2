import * as PeerSelection from "../../src/broadcast/PeerSelection.ts"
import { scaled } from "../support/scale.ts"
import * as ReplicaSuite from "./suite/ReplicaSuite.ts"

const size = scaled({ nodes: 3, isBrief: true }, { nodes: 5 })

ReplicaSuite.suite("push and pull by ranges", { nodes: scaled(4, 5) })
ReplicaSuite.suite("push", { ...size, replication: { antiEntropy: { mode: "push" } } })
ReplicaSuite.suite("pull", { ...size, replication: { antiEntropy: { mode: "pull" } } })
ReplicaSuite.suite("full", { ...size, replication: { antiEntropy: { comparison: "full" } } })
ReplicaSuite.suite("push and pull with the successor on a ring", {
  ...size,
  parts: PeerSelection.layerRing
})
