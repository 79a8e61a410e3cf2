/** Completes the options of `NodeGossip` from variables and defaults, and refuses unsafe combinations. */
import { Discovery } from "@effect-gossip/core/Discovery"
import * as Gossip from "@effect-gossip/core/Gossip"
import * as Lease from "@effect-gossip/core/Lease"
import { LeaseStore } from "@effect-gossip/core/LeaseStore"
import { MembershipProtocol } from "@effect-gossip/core/MembershipProtocol"
import { boolean, decode } from "@effect-gossip/core/OptionSchema"
import { Transport } from "@effect-gossip/core/Transport"
import * as UdpTransport from "@effect-gossip/transport-udp/UdpTransport"
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Redacted from "effect/Redacted"
import * as Schema from "effect/Schema"
import * as Struct from "effect/Struct"
import { randomBytes } from "node:crypto"
import { hostname } from "node:os"
import type { Options } from "../NodeGossip.ts"
import * as TlsTransport from "../TlsTransport.ts"
import { invalid } from "./invalidOption.ts"
import * as Variables from "./variables.ts"

/** The options that can be written as text. */
const fields = {
  ...Struct.omit(Gossip.Options.fields, ["defectRetryPolicy", "keys", "metadata"]),
  name: Schema.optional(Gossip.Options.fields.name),
  host: Schema.optional(UdpTransport.Options.fields.host),
  port: Schema.optional(UdpTransport.Options.fields.port),
  advertise: UdpTransport.Options.fields.advertise,
  discovery: Schema.optional(Schema.Literals(["local", "seeds", "sql", "kubernetes"])),
  protocol: Schema.optional(Schema.Literals(["swim", "heartbeat", "cluster-bus"])),
  leaseStore: Schema.optional(Schema.Literals(["sql", "kubernetes"])),
  voters: Schema.optional(Lease.Options.fields.voters),
  leaseDuration: Lease.Options.fields.duration,
  directory: Schema.optional(Schema.NonEmptyString),
  onDamage: Schema.optional(Schema.Literals(["fail", "recover"])),
  localDirectory: Schema.optional(Schema.NonEmptyString),
  serviceAccountDirectory: Schema.optional(Schema.NonEmptyString),
  socket: boolean(true),
  httpHost: Schema.optional(UdpTransport.Options.fields.host),
  httpPort: Schema.optional(UdpTransport.Options.fields.port)
}
const Given = Schema.Struct(fields)
type Given = typeof Given.Type

const tlsFields = Struct.pick(TlsTransport.Options.fields, ["cert", "key", "ca", "verifyNames"])
const tlsVariables = Object.keys(tlsFields).map((option) => Variables.variableOf(option, "tls"))

const knownVariables = [...Object.keys(fields), "keys", "httpToken"].map((option) => Variables.variableOf(option))
  .concat(
    tlsVariables
  )

const otherOptions: Record<Exclude<keyof Options, keyof Given>, true> = {
  defectRetryPolicy: true,
  httpToken: true,
  keys: true,
  metadata: true,
  tls: true
}

/** Seeds name a port, so all nodes need the same one. */
const portWithSeeds = 7946

/** Stands for a service that the application provides. */
const custom = "custom" as const

/** Returns `custom` if the context has the service. Fails if an option for the same purpose would have no effect. */
const provided = Effect.fnUntraced(
  function*<I, S>(key: Context.Key<I, S>, given: Given, ...rivals: Array<keyof Given>) {
    if (Option.isNone(yield* Effect.serviceOption(key))) return undefined
    const rival = rivals.find((option) => given[option] !== undefined)
    if (rival === undefined) return custom
    return yield* invalid(
      rival,
      `a layer provides ${key.key}. Remove it, or this option (${Variables.variableOf(rival)})`
    )
  }
)

const defaultDiscovery = Effect.fnUntraced(function*({ seeds }: Given) {
  if (seeds.length > 0) return "seeds" as const
  const isInKubernetes = (yield* Variables.text("KUBERNETES_SERVICE_HOST")) !== undefined
  const isProduction = (yield* Variables.text("NODE_ENV"))?.trim().toLowerCase() === "production"
  if (!isInKubernetes && !isProduction) return "local" as const
  return yield* invalid(
    "discovery",
    `it has no default ${isInKubernetes ? "in Kubernetes" : "with NODE_ENV=production"}, because each machine would `
      + "become a cluster of its own. Set GOSSIP_SEEDS, or set GOSSIP_DISCOVERY to sql or kubernetes. "
      + "If all processes run on this machine, set GOSSIP_DISCOVERY=local"
  )
})

const isLoopback = (address: string): boolean => /^(::1|(localhost|127(\.\d+){3}|\[::1\])(:\d+)?)$/.test(address)

/** The key, the leases and the addresses of one machine must not mix with those of a larger cluster. */
const checkLocal = Effect.fnUntraced(function*(given: Given, hasOtherStore: boolean) {
  const transport = Option.getOrUndefined(yield* Effect.serviceOption(Transport))
  const conflicts = {
    host: transport?.reach === "network" || !isLoopback(transport?.address ?? given.host ?? "localhost"),
    advertise: !isLoopback(given.advertise ?? "localhost"),
    seeds: given.seeds.length > 0,
    voters: given.voters !== undefined,
    leaseStore: hasOtherStore
  }
  const option = Struct.keys(conflicts).find((option) => conflicts[option])
  if (option === undefined) return
  return yield* invalid(
    option,
    "local discovery works only on loopback, and with its own seeds and lease store. Remove this option "
      + `(${Variables.variableOf(option)}), or set GOSSIP_DISCOVERY to seeds, sql or kubernetes`
  )
})

/** Decides how the node finds the others, and where its leases come from. */
const chooseSources = Effect.fnUntraced(function*(given: Given) {
  const discovery = (yield* provided(Discovery, given, "discovery")) ?? given.discovery
    ?? (yield* defaultDiscovery(given))
  const chosenStore = (yield* provided(LeaseStore, given, "leaseStore", "voters")) ?? given.leaseStore
  if (discovery === "local") yield* checkLocal(given, chosenStore !== undefined)
  if (chosenStore !== undefined && given.voters !== undefined) {
    return yield* invalid(
      "voters",
      "leases come from voters or from a store. Remove GOSSIP_VOTERS or GOSSIP_LEASE_STORE"
    )
  }
  if (discovery === "seeds" || discovery === custom) return { discovery, leaseStore: chosenStore }
  if (chosenStore === undefined || chosenStore === discovery || chosenStore === custom) {
    return { discovery, leaseStore: chosenStore ?? discovery }
  }
  return yield* invalid("leaseStore", `got ${chosenStore}, but the discovery ${discovery} needs its own store`)
})

const readSecret = Effect.fnUntraced(function*(option: string, variables: ReadonlyArray<string>) {
  const variable = Variables.variableOf(option)
  const secret = yield* Variables.text(variable)
  if (secret !== undefined) return Redacted.make(secret)
  if (!variables.includes(variable)) return undefined
  return yield* invalid(option, `${variable} is empty. Check the secret from which it comes`)
})

const readTls = Effect.fnUntraced(function*({ tls }: Options, variables: ReadonlyArray<string>) {
  if (tls === undefined && !variables.some((name) => tlsVariables.includes(name))) return undefined
  if (Option.isSome(yield* Effect.serviceOption(Transport))) {
    return yield* invalid("tls", "a layer provides a Transport. Remove it, or this option (GOSSIP_TLS_*)")
  }
  return (yield* Variables.complete(tlsFields, tls ?? {}, "tls")) as Schema.Struct.Encoded<typeof tlsFields>
})

/** Containers can share a host name and a process id. The suffix ignores `Random`, which may have a fixed seed. */
const uniqueName = (): string =>
  `${hostname().replace(/[^\w.-]/g, "").slice(0, 64)}-${process.pid}-${randomBytes(3).toString("hex")}`

export const read = Effect.fnUntraced(function*(options: Options) {
  const variables = yield* Variables.names
  for (const name of variables.filter((name) => !knownVariables.includes(name))) {
    yield* Effect.logWarning(`the variable ${name} is unknown, and has no effect. Known: ${knownVariables.join(", ")}`)
  }
  yield* Variables.checkOptions({ ...fields, ...otherOptions }, options)
  yield* Variables.checkOptions(tlsFields, options.tls ?? {}, "tls")
  const given = yield* decode(Given, yield* Variables.complete(fields, options))
  if (given.httpHost !== undefined && given.httpPort === undefined) {
    return yield* invalid("httpHost", "it has no effect without a port. Set GOSSIP_HTTP_PORT")
  }
  const sources = yield* chooseSources(given)
  const publishesPort = sources.discovery !== "seeds" && sources.discovery !== custom
  return {
    ...given,
    ...sources,
    name: given.name ?? uniqueName(),
    keys: options.keys ?? (yield* readSecret("keys", variables)),
    httpToken: options.httpToken ?? (yield* readSecret("httpToken", variables)),
    tls: yield* readTls(options, variables),
    metadata: options.metadata,
    defectRetryPolicy: options.defectRetryPolicy,
    protocol: (yield* provided(MembershipProtocol, given, "protocol")) ?? given.protocol ?? "swim" as const,
    transport: yield* provided(Transport, given, "host", "port", "advertise"),
    host: given.host ?? (sources.discovery === "local" ? "127.0.0.1" : "0.0.0.0"),
    port: given.port ?? (publishesPort ? 0 : portWithSeeds)
  }
})

export type Settings = Effect.Success<ReturnType<typeof read>>
