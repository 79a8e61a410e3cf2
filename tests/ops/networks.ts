/** Nodes must choose addresses that their peers can reach, on the networks of several platforms. */
import { Effect, FileSystem } from "effect"
import { run } from "../support/processes.ts"
import { makeAuthority } from "../support/servers/certificates.ts"
import { makeCluster } from "./cluster.ts"
import { type Machine, makeNetwork } from "./machines.ts"

const bareNode = `${import.meta.dirname}/bareNode.ts`

export const key = { GOSSIP_KEYS: btoa("k".repeat(32)) }
const seeds = { GOSSIP_SEEDS: "shop.internal:7946" }

/** Makes two machines with their own `/etc/hosts` and `/etc/resolv.conf`. `script` changes the network of a machine. */
export const makePair = Effect.fnUntraced(
  function*(
    number: number,
    env: Record<string, string>,
    script: (index: number) => string,
    { nameServer = "127.0.0.1", program = bareNode }: { nameServer?: string; program?: string } = {}
  ) {
    const fs = yield* FileSystem.FileSystem
    const etc = yield* fs.makeTempDirectoryScoped()
    const publish = (...ips: Array<string>) =>
      fs.writeFileString(`${etc}/hosts`, ips.map((ip) => `${ip} shop.internal\n`).join(""))
    yield* publish()
    yield* fs.writeFileString(`${etc}/resolv.conf`, `nameserver ${nameServer}\noptions timeout:1 attempts:1\n`)
    const mount = `for file in hosts resolv.conf; do mount --bind ${etc}/$file /etc/$file; done; exec "$@"`
    const addMachine = yield* makeNetwork(number)
    const add = Effect.fnUntraced(function*(index: number) {
      const machine = yield* addMachine(index)
      yield* machine.shell(script(index))
      const start: Machine["start"] = (args, env) =>
        machine.enter(["unshare", "--mount", "sh", "-ec", mount, "sh", process.execPath, ...args], env)
      return { ...machine, start }
    })
    const cluster = yield* makeCluster(env, program)

    /** Checks the logged choice of each node, and that the cluster is healthy. */
    const expect = Effect.fnUntraced(function*(title: string, choices: Record<string, string>) {
      for (const [name, choice] of Object.entries(choices)) {
        if ((yield* cluster.node(name).stdout).includes(choice)) continue
        return yield* cluster.failure(`${title}: ${name} has not logged "${choice}"`)
      }
      yield* cluster.expectRecovery(title)
    })
    return { a: yield* add(1), b: yield* add(2), cluster, expect, publish }
  }
)

/** Each machine has the same IPv4 address with the default route, and a public IPv6 address. Peers reach neither. */
export const likeFly =
  (number: number) =>
  (
    index: number
  ) => `ip -4 address flush dev eth0; ip address add 172.19.0.2/29 dev eth0; ip route add default via 172.19.0.1
  ip address add fdaa:${number}::${index}/64 dev eth0 nodad; ip address add 2001:db8:${index}::1/127 dev eth0 nodad`

const onlyIpv6 = Effect.gen(function*() {
  const script = (index: number) => `ip -4 address flush dev eth0; ip address add fd00::${index}/64 dev eth0 nodad`
  const { a, b, cluster, expect, publish } = yield* makePair(10, { ...seeds, ...key }, script)
  yield* cluster.start("a", a)
  yield* publish("fd00::1")
  yield* cluster.start("b", b)
  yield* expect("only IPv6", {
    a: "advertises fd00::1,",
    b: "advertises fd00::2, because it has the route to the seed"
  })
})

const severalNetworks = Effect.gen(function*() {
  const script = (index: number) => `ip address add 10.9.0.${index}/24 dev eth0; ip route add default via 10.0.11.254`
  const { a, b, cluster, expect, publish } = yield* makePair(11, { ...seeds, ...key }, script)
  for (const machine of [a, b]) yield* machine.block("ip daddr 10.0.11.0/24")
  // Debian gives the own host name this loopback address
  yield* publish("127.0.1.1", "10.9.0.1")
  yield* Effect.all([cluster.start("a", a), cluster.start("b", b)], { concurrency: 2 })
  yield* expect("several networks", { a: "advertises 10.9.0.1,", b: "advertises 10.9.0.2," })
})

const lateName = Effect.gen(function*() {
  const { ca, cert, key } = (yield* makeAuthority).issue("shop")
  const tls = { GOSSIP_TLS_CERT: cert, GOSSIP_TLS_KEY: key, GOSSIP_TLS_CA: ca }
  const { a, b, cluster, expect, publish } = yield* makePair(12, { ...seeds, ...tls }, likeFly(12))
  const publishLate: Machine["start"] = (args, env) =>
    Effect.tap(
      a.start(args, env),
      ({ wrote }) => Effect.forkScoped(Effect.andThen(wrote(/waits at most/), publish("fdaa:12::1")))
    )
  yield* cluster.start("a", { ...a, start: publishLate })
  yield* cluster.start("b", b)
  yield* expect("TLS, and a name that appears late", { a: "advertises fdaa:12::1,", b: "advertises fdaa:12::2," })
})

const nameAfterStart = Effect.gen(function*() {
  const { a, b, cluster, expect, publish } = yield* makePair(13, { ...seeds, ...key }, likeFly(13), {
    nameServer: "fdaa:13::3"
  })
  yield* cluster.start("a", a, { env: { GOSSIP_JOIN_TIMEOUT: "1 second" } })
  yield* publish("fdaa:13::1")
  yield* cluster.start("b", b)
  yield* expect("a name that appears after the start", { a: "fdaa:13::1, because it has the route to the name server" })
})

/** The recipe for Docker's bridge: `b` is a container. Its machine 10.0.15.254 forwards the port. */
const publishedPort = Effect.gen(function*() {
  const script = (index: number) =>
    index === 1
      ? "true"
      : "ip -4 address flush dev eth0; ip address add 172.17.0.2/16 dev eth0; ip route add default via 172.17.0.1"
  const { a, b, cluster, expect } = yield* makePair(15, { ...key, GOSSIP_SEEDS: "10.0.15.1:7946" }, script)
  yield* run("sh", [
    "-ec",
    `ip link add docker0 up type bridge; ip link set port15x2 master docker0
    ip address add 172.17.0.1/16 dev docker0; ip address add 10.0.15.254/24 dev bridge15
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft 'table ip docker {
      chain in { type nat hook prerouting priority -100; ip daddr 10.0.15.254 th dport 7946 dnat to 172.17.0.2; }
      chain out { type nat hook postrouting priority 100; ip saddr 172.17.0.2 masquerade; }
    }'`
  ])
  yield* cluster.start("a", a)
  yield* cluster.start("b", b, { env: { GOSSIP_ADVERTISE: "10.0.15.254" } })
  yield* expect("a published port", { b: "listens at 10.0.15.254:7946" })
})

const noNetwork = Effect.gen(function*() {
  const { a, cluster } = yield* makePair(16, {}, () => "ip address flush dev eth0")
  const env = { ...key, GOSSIP_SEEDS: "10.0.0.1:7946", GOSSIP_JOIN_TIMEOUT: "1 second" }
  const { wrote } = yield* a.start([bareNode], env)
  const [line] = yield* wrote(/listens at \S+|this machine has no address/)
  if (line.startsWith("listens")) return yield* cluster.failure(`without a network, the node ${line}`)
})

export const platforms = Effect.all(
  [onlyIpv6, severalNetworks, lateName, nameAfterStart, publishedPort, noNetwork].map(Effect.scoped),
  { concurrency: 4, discard: true }
)
