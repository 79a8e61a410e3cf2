/** Reads the files that a PostgreSQL URL names in `sslrootcert`, `sslcert` and `sslkey`. The driver ignores them. */
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import * as Effect from "effect/Effect"
import { constUndefined } from "effect/Function"
import { X509Certificate } from "node:crypto"
import { readFile } from "node:fs/promises"
import type * as Tls from "node:tls"
import { invalid, toInvalidOption } from "./invalidOption.ts"

const option = "databaseUrl"

/** The error omits the path, which contains the password if the URL has a wrong separator. */
const read = (parameter: string, path: string): Effect.Effect<string, GossipError<InvalidOption>> =>
  Effect.tryPromise({
    try: () => readFile(path, "utf8"),
    catch: (cause) =>
      invalid(
        option,
        `cannot read the file in the parameter ${parameter} (${(cause as NodeJS.ErrnoException).code}). `
          + "Name a PEM file that this process can read, or remove the parameter"
      )
  })

const certificatesIn = (pem: string): ReadonlyArray<X509Certificate> =>
  [...pem.matchAll(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)].map(([text]) =>
    new X509Certificate(text)
  )

/** The authorities that the whole process may trust. With `--use-openssl-ca`, `default` omits those of the system. */
const sharedStores = ["default", "bundled", "system"] as const

/**
 * Returns the options with which the client verifies the server. Throws if the file has no certificate.
 *
 * As in `psql`, `verify-ca` skips the host name, because the certificate of Cloud SQL lacks the server's address. That
 * is safe only with an authority of this database. One that the whole process trusts also signs for other hosts.
 */
const trust = (tls: typeof Tls, pem: string, mode: string): Tls.ConnectionOptions => {
  const authorities = certificatesIn(pem)
  if (authorities.length === 0) throw new Error("the file has no certificate")
  // Pass each certificate separately, because the TLS library skips two that have no newline between them.
  const ca = authorities.map((authority) => authority.toString())
  if (mode !== "verify-ca") return { ca }
  const shared = certificatesIn(sharedStores.flatMap((store) => tls.getCACertificates(store)).join("\n"))
  const isPrivate = authorities.every(({ subject }) => shared.every((other) => other.subject !== subject))
  return isPrivate ? { ca, checkServerIdentity: constUndefined } : { ca }
}

/**
 * Returns the driver's option `ssl`, which demands TLS in any mode. Returns `undefined` if the URL needs no file, so that
 * the driver follows `sslmode`.
 */
export const readTlsOptions = Effect.fnUntraced(function*(
  parameters: URLSearchParams
): Effect.fn.Return<Tls.ConnectionOptions | undefined, GossipError<InvalidOption>> {
  const get = (name: string): string => parameters.getAll(name).at(-1) ?? ""
  const mode = get("sslmode")
  // `sslrootcert=system` asks for the default authorities.
  const hasAuthority = !["", "system"].includes(get("sslrootcert"))
  // Without `sslkey`, the URL is probably written for Prisma, whose `sslcert` names the certificate of the server.
  const hasIdentity = get("sslcert") !== "" && get("sslkey") !== ""
  const usesTls = mode !== "" && mode !== "disable"
  if (!usesTls || (!hasAuthority && !hasIdentity)) return undefined

  // oxlint-disable-next-line no-restricted-globals -- a static import would slow the start of all other nodes
  const tls = process.getBuiltinModule("node:tls")
  let options: Tls.ConnectionOptions = {}
  if (hasAuthority) {
    const ca = yield* read("sslrootcert", get("sslrootcert"))
    options = yield* Effect.try({
      try: () => trust(tls, ca, mode),
      catch: toInvalidOption(option, "The parameter sslrootcert must name a PEM file with the server's authority")
    })
  }
  if (!hasIdentity) return options
  const identity = { cert: yield* read("sslcert", get("sslcert")), key: yield* read("sslkey", get("sslkey")) }
  // Check the pair now, because the driver would throw inside an event handler, and so end the process.
  yield* Effect.try({
    try: () => tls.createSecureContext(identity),
    catch: toInvalidOption(option, "sslcert and sslkey must name PEM files with a certificate and its unencrypted key")
  })
  return { ...options, ...identity }
})
