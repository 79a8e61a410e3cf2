/** Invented overviews, for tests and for screenshots. `tick` is the number of seconds since the first overview. */
import type * as Overview from "@effect-gossip/core/Overview"
import type * as Status from "@effect-gossip/core/Status"

const start = Date.UTC(2026, 0, 15, 9, 30)

const timeOf = (tick: number) => start + tick * 1000

export const report = (name: string, tick: number, fields: Partial<Status.Document> = {}): Overview.Report => ({
  askedAt: timeOf(tick),
  receivedAt: timeOf(tick),
  document: {
    name,
    cluster: "shop",
    address: "127.0.0.1:7946",
    startedAt: start - 9_000_000,
    writtenAt: timeOf(tick),
    settings: {},
    notReady: [],
    problems: [],
    members: [{ name, address: "127.0.0.1:7946", status: "Alive", metadata: [] }],
    connections: [],
    topics: [],
    collections: [],
    agreements: [],
    claims: [],
    stalls: [],
    events: [],
    propagation: [],
    sections: {},
    ...fields
  }
})

export const overviewOf = (...reports: ReadonlyArray<Overview.Report>): Overview.Document => ({
  reports,
  unresponsive: [],
  problems: []
})

const range = (length: number) => Array.from({ length }, (_, index) => index)

type MemberStatus = Status.Document["members"][number]["status"]

interface Scene {
  readonly size: number
  readonly nameOf?: (index: number) => string
  readonly zoneOf?: (index: number) => string
  readonly sees?: (observer: number, member: number) => MemberStatus
  /** These nodes answer only in the first overview. */
  readonly unresponsive?: ReadonlyArray<number>
  readonly problems?: ReadonlyArray<Status.Problem>
  readonly fields?: (index: number) => Partial<Status.Document>
}

const cluster = (scene: Scene) => (tick: number): Overview.Document => {
  const { fields, nameOf = (index) => `shop-${index + 1}`, problems = [], sees = (): MemberStatus => "Alive", size } =
    scene
  const unresponsive = tick === 0 ? [] : scene.unresponsive ?? []
  const all = range(size)
  const addressOf = (index: number) => `10.0.${index >> 6}.${10 + index % 64}:7946`
  const counter = (rate: number) => Math.round(rate * (1000 + tick + Math.sin(tick) / 3))
  const hostOf = (shard: number) => {
    const host = (Math.imul(shard * shard + 7, 0x9e3779b1) >>> 8) % size
    return unresponsive.includes(host) && sees(0, host) === "Dead" ? shard % 2 : host
  }
  const reports = all.filter((index) => !unresponsive.includes(index)).map((index) =>
    report(nameOf(index), tick, {
      address: addressOf(index),
      settings: {
        membership: "Swim",
        protection: "cluster key",
        seeds: "gossip.default.svc:7946",
        "@effect-gossip/lease/leases": "the lease store 5f1c9a"
      },
      members: all.map((member) => ({
        name: nameOf(member),
        address: addressOf(member),
        status: member === index ? "Alive" : sees(index, member),
        ...scene.zoneOf && { zone: scene.zoneOf(member) },
        metadata: []
      })),
      connections: [1, 2].map((step) => ({
        peer: nameOf((index + step) % size),
        purpose: "sync",
        direction: "Opened"
      })),
      topics: [
        { name: "Orders", published: counter(14), delivered: counter(14 * size), backlog: 2 },
        { name: "Invalidations", published: counter(3), delivered: counter(3 * size), backlog: 0 }
      ],
      collections: [
        { name: "Flags", kind: "Map", isSynced: true, keys: 48, changes: 90, digest: "a", lag: 420 },
        {
          name: "Carts",
          kind: "Map",
          isSynced: true,
          keys: 18_204,
          changes: counter(60),
          digest: `${index % 2}`,
          lag: 980
        }
      ],
      sections: {
        "@effect-gossip/lease/leases": index < 2
          ? [{ name: ["daily-report", "mailer"][index]!, token: 1_806_864_191_521 + index }]
          : [],
        "@effect-gossip/cluster/shards": [{
          group: "default",
          total: 300,
          hosted: range(300).map((id) => id + 1).filter((id) => hostOf(id) === index)
        }],
        "@effect-gossip/cluster/entities/Cart": {
          type: "Cart",
          active: 412 + 37 * index,
          commits: counter(45),
          commitMillis: 140 * (1000 + tick + Math.sin(2 * tick) / 6),
          overdueTimers: 0,
          refusedWrites: 0
        },
        "@effect-gossip/cluster/entities/Order": {
          type: "Order",
          active: 58 + 5 * index,
          commits: counter(6),
          commitMillis: 23 * (1000 + tick),
          overdueTimers: unresponsive.length * 3,
          refusedWrites: index === 2 ? unresponsive.length : 0
        }
      },
      events: all.slice(0, 40).flatMap((member) => {
        const node = nameOf(member)
        const status = member === index ? "Alive" : sees(index, member)
        const event = (ago: number, kind: string, text: string) => ({
          at: start - ago,
          kind,
          node,
          message: `${node} ${text}`
        })
        return [
          event(52_000 - member * 7000 % 19_000, "Joined", "has joined"),
          ...status === "Alive" || status === "Left" ? [] : [event(14_000, "Suspected", "is suspected")],
          ...status === "Dead" ? [event(9000, "Died", "is dead")] : []
        ]
      }).sort((a, b) => a.at - b.at),
      propagation: index > 0 ? [] : range(8).map((step) => ({
        at: start - (8 - step) * 30_000,
        members: size - 1,
        reached: size - 1 - unresponsive.length,
        p50: 3 + size / 8 + Math.sin(step * 2),
        p99: 9 + size / 3 + 3 * Math.cos(step),
        late: unresponsive.map((member) => ({ name: nameOf(member) }))
      })),
      ...fields?.(index)
    })
  )
  return {
    reports,
    problems,
    unresponsive: unresponsive.map((index) => ({ name: nameOf(index), reason: "it has not answered within 2 s" }))
  }
}

const split = (nodes: ReadonlyArray<string>): Status.Problem => ({
  kind: "Split",
  severity: "Error",
  nodes,
  message: "The cluster has split into two groups. Each group considers the other one dead.",
  remedy: "Check the network between the groups. The cluster heals by itself when they can reach each other."
})

const stall = (node: string): Status.Problem => ({
  kind: "Stalled",
  severity: "Warning",
  nodes: [node],
  message: `The event loop of ${node} has stalled 3 times in the last minute, for up to 2.4 s.`,
  remedy: "Move long synchronous work to a worker thread, or give the process more CPU."
})

export const podName = (index: number) =>
  `shop-backend-7d9f8b6c5d-${(36 ** 4 + index * 28_829_371 % (35 * 36 ** 4)).toString(36)}`

/** Markup, a reversal of the direction of text, and a length that fits no column. */
export const hostileText = `<img src=x onerror=alert(1)></script>\u202egnp.exe${"W".repeat(300)}`

/** A value of the metadata that is too long for the list of members. */
export const imageName = `registry.example.com/shop/backend@sha256:${"5f1c9a07".repeat(8)}`

export const overviews = {
  healthy: cluster({ size: 3 }),
  medium: cluster({ size: 14 }),
  /** A gateway and ten workers, of which the last one dies. */
  pools: cluster({
    size: 11,
    unresponsive: [10],
    sees: (_, member) => member === 10 ? "Dead" : "Alive",
    fields: (index) => ({
      metadata: index === 0
        ? { "@presence": "AQ==" }
        : { "pool:images": index !== 1, "app/Owner": "team shop", "app/Build": { version: 2 }, "@presence": "AQ==" }
    })
  }),
  /** The second node has more metadata than the list of members shows. */
  manyPools: cluster({
    size: 9,
    fields: (index) =>
      index !== 1 ? {} : {
        metadata: {
          ...Object.fromEntries(range(12).map((pool) => [`pool:queue-${pool + 1}`, true])),
          "app/Image": imageName,
          "@presence": "AQ=="
        }
      }
  }),
  problems: cluster({
    size: 5,
    unresponsive: [3, 4],
    sees: (observer, member) => member === 4 ? "Dead" : member === 3 && observer < 2 ? "Suspect" : "Alive",
    problems: [{
      kind: "WrongKey",
      severity: "Error",
      nodes: ["shop-5"],
      message: "shop-5 seals its messages with a key that the other nodes do not have.",
      remedy: "Give all nodes the same `GOSSIP_KEYS`, and restart shop-5."
    }, stall("shop-3")],
    fields: (index) =>
      index !== 2 ? {} : {
        stalls: [{ at: start - 20_000, millis: 2400 }],
        notReady: [{ name: "Carts", reason: "the first sync has not finished" }]
      }
  }),
  departures: cluster({
    size: 4,
    unresponsive: [2, 3],
    sees: (_, member) => member === 2 ? "Left" : member === 3 ? "Dead" : "Alive"
  }),
  split: cluster({
    size: 5,
    sees: (observer, member) => observer % 2 === member % 2 ? "Alive" : "Dead",
    problems: [split(["shop-2", "shop-4"])]
  }),
  empty: (tick: number) => overviewOf(report("shop-1", tick)),
  unresponsive: (): Overview.Document => ({
    reports: [],
    unresponsive: [{ name: "http://10.0.0.10:8080", reason: "it refuses" }],
    problems: []
  }),
  large: cluster({
    size: 200,
    nameOf: podName,
    zoneOf: (index) => `eu-central-1${"abc"[index % 3]}`,
    unresponsive: [16, 90],
    sees: (observer, member) =>
      member === 90 ? "Suspect" : (observer % 5 === 3) === (member % 5 === 3) && member !== 16 ? "Alive" : "Dead",
    problems: [
      split(range(40).map((index) => podName(index * 5 + 3))),
      ...range(5).map((index) => stall(podName(index + 50)))
    ]
  }),
  hostile: cluster({
    size: 3,
    nameOf: (index) => [hostileText, "__proto__", "constructor"][index]!,
    zoneOf: () => hostileText,
    problems: [{ ...stall(hostileText), remedy: hostileText }],
    fields: () => ({
      cluster: hostileText,
      startedAt: -1e300,
      settings: { [hostileText]: hostileText },
      metadata: { [hostileText]: hostileText, html: "<img/src=x>" },
      sections: {
        [hostileText]: [hostileText],
        "@effect-gossip/lease/leases": [{ name: hostileText, token: Number.MAX_SAFE_INTEGER }],
        "@effect-gossip/cluster/shards": [{ group: hostileText, total: Number.MAX_SAFE_INTEGER, hosted: [-1, 5, 5] }],
        ...Object.fromEntries(
          [1e300, -1e300].map((commitMillis) => [`@effect-gossip/cluster/entities/${commitMillis}`, {
            type: hostileText,
            active: Number.MAX_SAFE_INTEGER,
            commits: 1,
            commitMillis,
            overdueTimers: Number.MAX_SAFE_INTEGER,
            refusedWrites: -1
          }])
        )
      },
      events: [1e300, -1e300, start].map((at) => ({
        at,
        kind: "constructor",
        node: hostileText,
        message: hostileText
      })),
      propagation: [1e300, start, -1e300].map((at) => ({
        at,
        members: -1,
        reached: 1,
        p50: -at,
        p99: at,
        late: [{ name: hostileText }]
      }))
    })
  })
} satisfies Record<string, (tick: number) => Overview.Document>
