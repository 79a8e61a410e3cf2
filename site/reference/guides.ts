/** Finds the guides to which the reference of a module links. */
import { addOns } from "../addOns.ts"
import { librarySections, pageOf } from "../navigation.ts"
import { ofAddOns, type PublicModule } from "./modules.ts"

/** The modules of the library, by the document or the section that teaches them. */
const modulesByGuide: Readonly<Record<string, ReadonlyArray<string>>> = {
  "docs/tutorial.md": ["Gossip", "NodeGossip"],
  "docs/membership.md": ["Membership"],
  "docs/membership.md#tell-the-other-members-about-this-process": ["Metadata"],
  "docs/topics.md": ["Topic", "Broadcast"],
  "docs/replication.md": ["ReplicatedMap", "Replication"],
  "docs/replication.md#count-without-losing-updates": ["ReplicatedCrdt", "Crdt"],
  "docs/replication.md#keep-the-data-on-disk": ["ReplicaStore"],
  "docs/presence.md": ["Presence"],
  "docs/rpc.md": ["MemberRpc"],
  "docs/testing.md": ["Simulation", "Vitest", "VirtualTime"],
  "docs/testing.md#keep-maps-on-the-simulated-disk": ["SimulatedDisk"],
  "docs/testing.md#schedule-several-faults": ["Fault"],
  "docs/testing.md#let-your-fake-database-fail": ["SimulatedStore"],
  "docs/testing.md#test-a-deploy": ["Operation"],
  "docs/testing.md#test-under-testclock-without-the-simulator": ["TestNodes", "MemoryTransport", "SimulatedNetwork"],
  "docs/fault-search.md#write-an-invariant": ["Invariant"],
  "docs/fault-search.md#read-the-timeline": ["Timeline", "SimulationEvent"],
  "docs/deploying.md": ["NodeGossip"],
  "docs/deploying.md#choose-the-discovery": ["Discovery"],
  "docs/starts-and-deploys.md": ["Lifecycle"],
  "docs/starts-and-deploys.md#readiness": ["Readiness"],
  "docs/security.md#set-up-a-cluster-key": ["SealedTransport", "Cipher", "PortableCipher"],
  "docs/security.md#tls": ["TlsTransport"],
  "docs/operations.md#add-health-checks": ["GossipHttp", "LimitedHttpServer"],
  "docs/status.md": ["Status", "Overview", "RunningNodes"],
  "docs/status.md#the-dashboard": ["Dashboard"],
  "docs/status.md#propagation-time": ["Propagation"],
  "docs/reference/configuration.md#network": ["UdpTransport", "TcpEndpoint"],
  "docs/reference/membership.md#choosing-a-protocol": ["Swim", "Heartbeat", "ClusterBus"],
  "docs/reference/testing.md#options-faults-and-errors": ["Latency"],
  "docs/reference/testing.md#conformance-suites": ["ReplicaStoreSuite"],
  "docs/concepts.md#strategies": ["Strategy", "DirectMailWithRepair", "PushThenPull"],
  "docs/concepts.md#direct-mail": ["DirectMail"],
  "docs/concepts.md#anti-entropy": ["AntiEntropy"],
  "docs/concepts.md#near-peers": ["PeerSelection"],
  "docs/concepts.md#rumor-mongering": ["RumorMongering"],
  "docs/write-a-protocol.md": ["Protocol", "LocalNode", "Connection", "AddOn"],
  "docs/write-a-protocol.md#write-a-transport": ["Transport", "Address", "TransportSuite"]
}

/** Returns a link in Markdown, from a page of the reference. */
const linkTo = (guide: string, title: string): string => `[${title}](../${pageOf(guide)})`

const libraryLinks = ({ name }: PublicModule): ReadonlyArray<string> =>
  Object.keys(modulesByGuide).filter((guide) => modulesByGuide[guide]!.includes(name)).map((guide) => {
    const [document = ""] = guide.split("#")
    const title = librarySections.find(({ pages }) => document in pages)?.pages[document]
    if (title === undefined) throw new Error(`The guide of ${name} is ${document}, which the navigation lacks`)
    return linkTo(guide, title)
  })

/** The guides of an add-on are in the section of the navigation that has the title of its package. */
const addOnLinks = (module: PublicModule): ReadonlyArray<string> => {
  const group = ofAddOns.find(({ modules }) => modules.includes(module))
  const pages = addOns.sections.find(({ title }) => title === group?.title)?.pages ?? {}
  return Object.entries(pages)
    .filter(([document]) => !/\/reference\/|\/effect-internals\.md$/.test(document))
    .map(([document, title]) => linkTo(document, title))
}

/** Returns the line of Markdown that leads from a module's page to its guides. Fails if the module has none. */
export const guideLineOf = (module: PublicModule): string => {
  const links = [...libraryLinks(module), ...addOnLinks(module)]
  if (links.length === 0) throw new Error(`The module ${module.name} has no guide. Add it to site/reference/guides.ts`)
  return `${links.length === 1 ? "Guide" : "Guides"}: ${links.join(" · ")}`
}
