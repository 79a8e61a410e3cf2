/** Does with the files of `add-ons/examples/chat/deploy/` what Docker, kubectl and the kubelet do, but without containers. */
import { assert } from "@effect/vitest"
import { Effect, FileSystem, Schema } from "effect"
import { Yaml } from "effect/encoding"
import * as Path from "node:path"
import { root, run, terminalPath } from "../../../../tests/support/processes.ts"
import type * as Kubernetes from "../../../tests/servers/kubernetes.ts"

const namespace = "chat"

const read = (file: string) =>
  FileSystem.FileSystem.use((fs) => fs.readFileString(Path.join(import.meta.dirname, "../deploy", file)))

const isResource = Schema.is(Schema.Struct({ apiVersion: Schema.String, kind: Schema.String }))

const Probe = Schema.Struct({ httpGet: Schema.Struct({ path: Schema.String }) })
const Container = Schema.Struct({
  env: Schema.Array(Schema.Struct({ name: Schema.String, value: Schema.optional(Schema.String) })),
  startupProbe: Probe,
  readinessProbe: Probe,
  livenessProbe: Probe
})
const Pod = Schema.Struct({ serviceAccountName: Schema.optional(Schema.String), containers: Schema.Tuple([Container]) })
const isDeployment = Schema.is(Schema.Struct({ spec: Schema.Struct({ template: Schema.Struct({ spec: Pod }) }) }))

const Token = Schema.fromJsonString(Schema.Struct({ status: Schema.Struct({ token: Schema.String }) }))

/** Runs the Dockerfile's command for the bundle, with a target outside of the repository. Returns the main file. */
export const bundle = Effect.gen(function*() {
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const dockerfile = yield* read("Dockerfile")
  const [command] = /(?<=^RUN npx )rolldown .*/m.exec(dockerfile)!
  const [main] = /(?<=^CMD \["node", ")[^"]+/m.exec(dockerfile)!
  const env = { PATH: Path.join(root, "node_modules/.bin") + Path.delimiter + terminalPath }
  yield* run("sh", ["-ec", command.replaceAll("/bundle", folder)], { env })
  return Path.join(folder, main)
})

/** Fails for unknown fields too. */
const create = (server: Kubernetes.Server, resource: unknown) => {
  assert(isResource(resource))
  const api = resource.apiVersion === "v1" ? "/api/v1" : `/apis/${resource.apiVersion}`
  return server.post(`${api}/namespaces/${namespace}/${resource.kind.toLowerCase()}s?fieldValidation=Strict`, resource)
}

/** Returns the variables with which a process uses a service account. */
const mountAccount = Effect.fnUntraced(function*(server: Kubernetes.Server, account: string) {
  const fs = yield* FileSystem.FileSystem
  const folder = yield* fs.makeTempDirectoryScoped()
  const response = yield* server.post(`/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`, { spec: {} })
  const { status } = yield* Schema.decodeEffect(Token)(response)
  yield* fs.writeFileString(Path.join(folder, "token"), status.token)
  yield* fs.writeFileString(Path.join(folder, "namespace"), namespace)
  yield* fs.copyFile(server.caFile, Path.join(folder, "ca.crt"))
  const { hostname, port } = new URL(server.url)
  return { GOSSIP_SERVICE_ACCOUNT_DIRECTORY: folder, KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port }
})

/** Creates the resources of a manifest and one pod, under the strictest security standard. Returns the pod's `spec`. */
export const createAll = Effect.fnUntraced(function*(server: Kubernetes.Server, manifest: string) {
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" }
  yield* server.post("/api/v1/namespaces", { metadata: { name: namespace, labels } })
  const resources = yield* Effect.fromResult(Yaml.parseAll(manifest))
  for (const resource of resources) yield* create(server, resource)
  const { spec } = resources.find(isDeployment)!.spec.template
  // A pod needs its service account, and this server has no controller that creates the default one.
  if (spec.serviceAccountName === undefined) {
    yield* create(server, { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } })
  }
  yield* create(server, { apiVersion: "v1", kind: "Pod", metadata: { name: "chat" }, spec })
  return spec
})

/**
 * Applies the manifest of the chat. Returns the variables of its pod, and the paths of its probes. `references` has the
 * values of the variables with `valueFrom`.
 */
export const apply = Effect.fnUntraced(function*(server: Kubernetes.Server, references: Record<string, string>) {
  const spec = yield* createAll(server, yield* read("kubernetes.yaml"))
  const [{ env, livenessProbe, readinessProbe, startupProbe }] = spec.containers
  const variables = env.map(({ name, value }) => [name, value ?? references[name] ?? assert.fail(name)] as const)
  return {
    env: { ...Object.fromEntries(variables), ...yield* mountAccount(server, spec.serviceAccountName!) },
    probes: [startupProbe, readinessProbe, livenessProbe].map(({ httpGet }) => httpGet.path)
  }
})
