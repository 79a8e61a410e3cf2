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
      "add-ons/promises/docs/existing-applications.md": "Use it without Effect",
      "add-ons/services/docs/coming-from-redis.md": "Coming from Redis",
      "docs/how-it-works.md": "How it works",
      "examples/README.md": "Examples",
      "docs/README.md": "All guides"
    }
  },
  {
    title: "Tasks",
    pages: {
      "docs/membership.md": "List the processes",
      "docs/topics.md": "Send a message to all",
      "docs/replication.md": "Share flags and counters",
      "docs/presence.md": "Show who is online",
      "add-ons/services/docs/rate-limits.md": "Limit requests",
      "add-ons/services/docs/caches.md": "Keep caches fresh",
      "add-ons/lease/docs/leases.md": "Run a job once",
      "docs/rpc.md": "Call another process"
    }
  },
  {
    title: "Actors",
    pages: {
      "add-ons/cluster/docs/actors.md": "Build durable actors",
      "add-ons/cluster/docs/cluster.md": "Run Effect Cluster"
    }
  },
  {
    title: "Test",
    pages: {
      "docs/testing.md": "Test a cluster",
      "docs/fault-search.md": "Search for faults"
    }
  },
  {
    title: "Run in production",
    pages: {
      "docs/deploying.md": "Deploy",
      "docs/security.md": "Secure the cluster",
      "docs/operations.md": "Operate",
      "docs/status.md": "See the cluster",
      "docs/changing-schemas.md": "Change a schema",
      "docs/troubleshooting.md": "Troubleshoot"
    }
  },
  {
    title: "Details and limits",
    link: "/guides#details-and-limits",
    pages: {
      "docs/glossary.md": "Glossary",
      "docs/reference/configuration.md": "Configuration",
      "docs/reference/membership.md": "Membership",
      "docs/reference/topics.md": "Topics",
      "docs/reference/replication.md": "Maps and CRDTs",
      "docs/reference/presence.md": "Presence",
      "add-ons/services/docs/reference/services.md": "Rate limits, caches and live queries",
      "add-ons/lease/docs/reference/leases.md": "Leases",
      "docs/reference/rpc.md": "Calls",
      "add-ons/cluster/docs/reference/actors.md": "Durable actors",
      "add-ons/cluster/docs/reference/cluster.md": "Effect Cluster",
      "docs/reference/testing.md": "The simulator",
      "add-ons/promises/docs/reference/promises.md": "The package with promises",
      "docs/reference/security.md": "Security",
      "docs/reference/problems.md": "Problems",
      "docs/reference/metrics.md": "Metrics"
    }
  },
  {
    title: "Theory and internals",
    link: "/guides#theory-and-internals",
    pages: {
      "docs/concepts.md": "From the textbook to the code",
      "docs/epidemics.md": "Choose how gossip spreads",
      "site/pages/playground.md": "Playground",
      "docs/growth.md": "Large clusters",
      "docs/write-a-protocol.md": "Write a protocol",
      "docs/architecture.md": "Architecture",
      "docs/effect-internals.md": "Details of Effect"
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
      "docs/decisions/0009-the-library-knows-no-add-on.md": "The library knows no add-on"
    }
  }
]

const readmes: Readonly<Record<string, string>> = {
  "README.md": "introduction.md",
  "docs/README.md": "guides.md",
  "examples/README.md": "examples.md"
}

/**
 * Returns the file of a document within the site. The pages of `docs/reference` move to `details`, because the site's
 * folder `reference` holds the API reference.
 */
export const pageOf = (document: string): string =>
  readmes[document] ?? document.replace(/^docs\/reference\//, "details/").replace(/^(docs|site\/pages)\//, "")
