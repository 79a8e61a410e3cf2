/** The navigation of the site. The build fails if a document of `docs` is missing here. */

export const repository = "https://github.com/effect-gossip/effect-gossip"

/** The path of the site on its host, with a slash at both ends. */
export const base = process.env["SITE_BASE"] ?? "/effect-gossip/"

export interface Section {
  readonly title: string
  /** The page that introduces the section. A section with such a page is collapsed at first. */
  readonly link?: string
  /** The title of each page, by the path of its document in the repository. */
  readonly pages: Readonly<Record<string, string>>
}

export const sections: ReadonlyArray<Section> = [
  {
    title: "Start",
    pages: {
      "README.md": "Introduction",
      "docs/tutorial.md": "Tutorial",
      "examples/README.md": "Examples",
      "docs/README.md": "All guides"
    }
  },
  {
    title: "Build an application",
    pages: {
      "docs/membership.md": "Know the members",
      "docs/topics.md": "Send to all nodes",
      "docs/replication.md": "Share data",
      "docs/presence.md": "Track who is online",
      "docs/rpc.md": "Call a member",
      "docs/leases.md": "Run a job on one node",
      "docs/actors.md": "Build durable actors",
      "docs/cluster.md": "Run Effect Cluster",
      "docs/services.md": "Share limits and caches",
      "docs/testing.md": "Test a cluster",
      "docs/write-a-protocol.md": "Write a protocol"
    }
  },
  {
    title: "Run in production",
    pages: {
      "docs/deploying.md": "Deploy",
      "docs/security.md": "Secure the cluster",
      "docs/status.md": "See the cluster",
      "docs/operations.md": "Operate",
      "docs/changing-schemas.md": "Change a schema"
    }
  },
  {
    title: "Understand",
    pages: {
      "docs/concepts.md": "From textbook to code",
      "docs/epidemics.md": "Epidemics",
      "site/pages/playground.md": "Playground",
      "docs/growth.md": "Large clusters",
      "docs/architecture.md": "Architecture",
      "docs/glossary.md": "Glossary",
      "docs/effect-internals.md": "Details of Effect",
      "docs/protocol.md": "Wire protocol",
      "docs/messages.md": "Messages"
    }
  },
  {
    title: "Decisions",
    link: "/architecture#decisions",
    pages: {
      "docs/decisions/0001-link-layer.md": "A link layer",
      "docs/decisions/0002-tombstones-by-age.md": "Tombstones by age",
      "docs/decisions/0003-presence-lists.md": "A protocol for presence",
      "docs/decisions/0004-members-trust-each-other.md": "Members trust each other",
      "docs/decisions/0005-a-wrapper-reports-the-start.md": "A wrapper reports the start",
      "docs/decisions/0006-leases-from-a-store.md": "Leases from a store",
      "docs/decisions/0007-a-log-store-for-maps.md": "A log store for maps",
      "docs/decisions/0008-every-node-runs-broadcast-and-replication.md": "Every node runs broadcast and replication",
      "docs/decisions/0009-leases-live-in-core.md": "Leases live in core"
    }
  }
]

const readmes: Readonly<Record<string, string>> = {
  "README.md": "introduction.md",
  "docs/README.md": "guides.md",
  "examples/README.md": "examples.md"
}

/** Returns the file of a document within the site. */
export const pageOf = (document: string): string => readmes[document] ?? document.replace(/^(docs|site\/pages)\//, "")
