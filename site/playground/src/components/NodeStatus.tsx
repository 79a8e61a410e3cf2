import { memo } from "react"
import { Events } from "../../../../packages/dashboard/page/components/Events.tsx"
import { Members } from "../../../../packages/dashboard/page/components/Members.tsx"
import { useNodeDetails } from "../../../../packages/dashboard/page/components/NodeDetails.tsx"
import { Problems } from "../../../../packages/dashboard/page/components/Problems.tsx"
import { Views } from "../../../../packages/dashboard/page/components/Views.tsx"
import { nodesOf } from "../../../../packages/dashboard/page/model/nodes.ts"
import type { ClusterStatus } from "../run/messages.ts"

/** The sections of the dashboard that concern membership. */
export const NodeStatus = memo(({ status: { events, history } }: { readonly status: ClusterStatus }) => {
  const { at, overview } = history
  const nodes = nodesOf(history)
  const { details, select } = useNodeDetails(nodes, at)
  return (
    <>
      <p className="lead below">
        <b>What the nodes report.</b>{" "}
        The dashboard shows the same for a real cluster. Nodes need some seconds to notice a fault.
      </p>
      <div className="grid reports">
        <Problems problems={overview.problems} nodes={nodes} onSelect={select} />
        <Members nodes={nodes} at={at} onSelect={select} />
        <Views nodes={nodes} />
        <Events events={events} at={at} />
        {details}
      </div>
    </>
  )
})
