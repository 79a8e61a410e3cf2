/** The navigation of the site. The build fails if a document of `docs` is missing here. */
import { addOns } from "./addOns.ts"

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

export const librarySections: ReadonlyArray<Section> = [
  {
    title: "Start",
    pages: {
      "README.md": "Introduction",
      "docs/tutorial.md": "Tutorial",
      "docs/how-it-works.md": "How it works",
      "examples/README.md": "Examples",
      "docs/README.md": "All guides"
    }
  },
  {
    title: "Build",
    pages: {
      "docs/membership.md": "List the processes",
      "docs/topics.md": "Send a message to all",
      "docs/replication.md": "Share flags and counters",
      "docs/presence.md": "Show who is online",
      "docs/rpc.md": "Call another process"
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
      "docs/starts-and-deploys.md": "Starts and deploys",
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
      "docs/reference/testing.md": "The simulator",
      "docs/reference/security.md": "Security",
      "docs/reference/metrics.md": "Metrics",
      "docs/performance.md": "Performance"
    }
  },
  {
    title: "Theory and internals",
    link: "/guides#theory-and-internals",
    pages: {
      "docs/concepts.md": "Concepts",
      "site/pages/playground.md": "Playground",
      "docs/write-a-protocol.md": "Write a protocol",
      "docs/architecture.md": "Architecture",
      "docs/effect-internals.md": "Details of Effect",
      "docs/maintaining.md": "Formats and releases"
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
      "docs/decisions/0009-the-library-knows-no-add-on.md": "The library knows no add-on",
      "docs/decisions/0010-the-latest-time-wins.md": "The latest time wins",
      "docs/decisions/0011-values-as-cbor.md": "The data of applications is CBOR",
      "docs/decisions/0012-range-hashes-find-the-differences.md": "Range hashes find the differences"
    }
  }
]

export const sections: ReadonlyArray<Section> = [...librarySections, ...addOns.sections]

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
  readmes[document] ?? document
    .replace("docs/reference/", "details/")
    .replace(/docs\/|^site\/pages\//, "")
    .replace("README.md", "index.md")

/** Returns the address of a section: `/effect-gossip/topics#unsubscribe` for `docs/topics.md#unsubscribe`. */
export const addressOf = (section: string): string => {
  const [document = "", anchor] = section.split("#")
  return `${base}${pageOf(document).replace(/(index)?\.md$/, "")}#${anchor}`
}
