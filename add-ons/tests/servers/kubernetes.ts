/** Starts a Kubernetes API server for a test. `etcd` and `kube-apiserver` must be on the `PATH`. No pod can run. */
import * as NodeHttpClient from "@effect/platform-node/NodeHttpClient"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem, Layer, Schedule, Schema } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"
import { generateKeyPairSync, randomUUID } from "node:crypto"
import { CommandFailed, isInstalled, startCommand } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"

/** Whether tests that need a server are skipped. In CI they fail instead. */
export const isSkipped = !["etcd", "kube-apiserver"].every(isInstalled) && process.env["CI"] === undefined

/** The rights on `Lease` objects that the lease store needs. */
export const leaseVerbs = ["get", "list", "create", "update", "delete"]

const Token = Schema.fromJsonString(Schema.Struct({ status: Schema.Struct({ token: Schema.String }) }))

const serve = (command: string, flags: Record<string, string | number>) =>
  startCommand(command, Object.entries(flags).map(([name, value]) => `--${name}=${value}`))

const startServers = Effect.fnUntraced(function*(folder: string, adminToken: string) {
  const fs = yield* FileSystem.FileSystem
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" })
  yield* fs.writeFileString(`${folder}/key.pem`, String(privateKey.export({ type: "sec1", format: "pem" })))
  yield* fs.writeFileString(`${folder}/tokens.csv`, `${adminToken},admin,admin,system:masters\n`)
  const etcdUrl = `http://127.0.0.1:${yield* freePort}`
  const etcd = yield* serve("etcd", {
    "data-dir": `${folder}/etcd`,
    "listen-client-urls": etcdUrl,
    "advertise-client-urls": etcdUrl,
    "listen-peer-urls": "http://127.0.0.1:0"
  })
  const port = yield* freePort
  const api = yield* serve("kube-apiserver", {
    "etcd-servers": etcdUrl,
    "cert-dir": folder,
    "secure-port": port,
    "bind-address": "127.0.0.1",
    "advertise-address": "127.0.0.1",
    "endpoint-reconciler-type": "none",
    "token-auth-file": `${folder}/tokens.csv`,
    "authorization-mode": "RBAC",
    "service-account-issuer": "https://kubernetes.default.svc",
    "service-account-key-file": `${folder}/key.pem`,
    "service-account-signing-key-file": `${folder}/key.pem`
  })
  return { url: `https://127.0.0.1:${port}`, failure: Effect.raceFirst(etcd.failure, api.failure) }
})

/** Starts an empty cluster. When the scope closes, the servers stop and their data is deleted. */
export const start = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-kubernetes-" })
  const adminToken = randomUUID()
  const { failure, url } = yield* startServers(folder, adminToken)
  const caFile = `${folder}/apiserver.crt`
  const layerHttpClient = Layer.unwrap(
    Effect.map(
      fs.readFileString(caFile),
      (ca) => Layer.fresh(NodeHttpClient.layerNodeHttpOptions({ ca, keepAlive: true }))
    )
  )

  const send = Effect.fnUntraced(function*(request: HttpClientRequest.HttpClientRequest) {
    const response = yield* HttpClient.execute(HttpClientRequest.bearerToken(request, adminToken))
    const output = yield* response.text
    return response.status < 300 ? output : yield* new CommandFailed({ command: request.url, output })
  }, Effect.provide(layerHttpClient))
  const post = (path: string, body: object) =>
    send(HttpClientRequest.bodyJsonUnsafe(HttpClientRequest.post(url + path), body))
  const often = Schedule.spaced("200 millis")
  yield* Effect.raceFirst(Effect.retry(send(HttpClientRequest.get(`${url}/readyz`)), often), failure)

  const account = Effect.fnUntraced(function*(namespace: string, verbs: ReadonlyArray<string> = leaseVerbs) {
    const metadata = { name: "app" }
    const group = "coordination.k8s.io"
    const accounts = `/api/v1/namespaces/${namespace}/serviceaccounts`
    const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`
    yield* post("/api/v1/namespaces", { metadata: { name: namespace } })
    yield* post(accounts, { metadata })
    yield* post(`${rbac}/roles`, { metadata, rules: [{ apiGroups: [group], resources: ["leases"], verbs }] })
    yield* post(`${rbac}/rolebindings`, {
      metadata,
      roleRef: { kind: "Role", ...metadata },
      subjects: [{ kind: "ServiceAccount", namespace, ...metadata }]
    })
    // the authorizer learns of a new role a little later
    const resourceAttributes = { namespace, group, resource: "leases", verb: verbs[0] }
    yield* post("/apis/authorization.k8s.io/v1/subjectaccessreviews", {
      spec: { user: `system:serviceaccount:${namespace}:app`, resourceAttributes }
    }).pipe(Effect.repeat({ until: (review) => /"allowed": ?true/.test(review), schedule: often }))
    const { status } = yield* Schema.decodeEffect(Token)(yield* post(`${accounts}/app/token`, { spec: {} }))
    const tokenFile = `${folder}/${namespace}.token`
    yield* fs.writeFileString(tokenFile, status.token)
    return { url, namespace, tokenFile }
  })

  return {
    url,
    caFile,
    adminToken,
    /** An `HttpClient` that trusts the server. */
    layerHttpClient,
    /** Creates an object as the administrator, and returns the body of the response. */
    post,
    /** Creates a namespace with a service account that has the given rights on `Lease` objects. */
    account
  }
}).pipe(Effect.provide(NodeServices.layer))

/** A running server. */
export type Server = Effect.Success<typeof start>
