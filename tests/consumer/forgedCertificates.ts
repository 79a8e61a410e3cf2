/**
 * Checks that no runtime connects to a stranger who knows only the name of the cluster's certificate authority. The
 * stranger creates a second authority with that name, and lets it sign an X.509 certificate of version 1. Deno accepts
 * such a certificate (denoland/deno#36248), so TLS must not start there.
 */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import type { AddressInfo } from "node:net"
import * as Path from "node:path"
import * as Tls from "node:tls"
import { run } from "../support/processes.ts"
import { makeAuthority } from "../support/servers/certificates.ts"
import type { Runtime } from "./cluster.ts"

/** Returns two forged chains. The certificate of version 1 is the leaf of the first, and the intermediate of the second. */
const forgeChains = Effect.fnUntraced(function*(issuer: string) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* fs.makeTempDirectoryScoped()
  const openssl = (command: string) => run("openssl", command.split(" "), { cwd })
  const read = (file: string) => fs.readFileString(Path.join(cwd, file))

  const request = "req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
  yield* openssl(`${request} -x509 -subj /${issuer} -keyout ca.key -out ca.pem`)
  yield* openssl(`${request} -subj /CN=v1 -keyout v1.key -out request`)
  const sign = "-in request -CA ca.pem -CAkey ca.key -out v1.pem"
  // Before OpenSSL 3.2, version 1 is the default and has no flag.
  yield* Effect.catch(openssl(`req -x509v1 -config /dev/null ${sign}`), () => openssl(`x509 -req ${sign}`))
  Assert.match(yield* openssl("x509 -in v1.pem -noout -text"), /Version: 1 /)
  const asLeaf = "-config /dev/null -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost"
  yield* openssl(`${request} -subj /CN=leaf ${asLeaf} -CA v1.pem -CAkey v1.key -keyout leaf.key -out leaf.pem`)

  const version1 = yield* read("v1.pem")
  const leaf = yield* read("leaf.pem")
  return [{ cert: version1, key: yield* read("v1.key") }, { cert: leaf + version1, key: yield* read("leaf.key") }]
})

/** Starts a TLS server that greets like a node, and returns its address. */
const serve = Effect.fnUntraced(function*(credentials: Tls.TlsOptions) {
  const greeting = "\x00\x02{}"
  const server = Tls.createServer(credentials, (stream) => stream.on("error", () => {}).resume().write(greeting))
  yield* Effect.addFinalizer(() => Effect.sync(() => server.close()))
  yield* Effect.promise(() => once(server.listen(0, "127.0.0.1"), "listening"))
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
})

/**
 * Lets each runtime connect to a real member, and then to a stranger with each forged chain.
 *
 * @param folder a project that has the package `@effect-gossip/node`
 */
export const check = Effect.fnUntraced(function*(folder: string, runtimes: ReadonlyArray<Runtime>) {
  const fs = yield* FileSystem.FileSystem
  const files = (yield* makeAuthority).issue("member")
  const member = { cert: yield* fs.readFileString(files.cert), key: yield* fs.readFileString(files.key) }
  const strangers = yield* forgeChains(new X509Certificate(member.cert).issuer)
  const addresses = yield* Effect.forEach([member, ...strangers], serve)

  const program = Path.join(folder, "connectWithTls.mjs")
  yield* fs.copyFile(Path.join(import.meta.dirname, "connectWithTls.mjs"), program)
  for (const { args, command, name } of runtimes) {
    const output = yield* run(command, [...args, program, JSON.stringify(files), ...addresses], { cwd: folder })
    const expected = name === "deno"
      ? /^InvalidOption: .*Deno.*Use a cluster key.*$/
      : /^connected(\nNotAuthenticated: .*this node refuses the certificate.*){2}$/
    Assert.match(output.trim(), expected, `The output of ${name} does not match ${expected}:\n${output}`)
  }
}, Effect.scoped)
