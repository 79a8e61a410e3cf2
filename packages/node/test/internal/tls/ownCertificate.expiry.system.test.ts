/** A node warns shortly before its chain of certificates ends, and stays quiet while a renewal works. */
import * as TlsTransport from "@effect-gossip/node/TlsTransport"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import { X509Certificate } from "node:crypto"
import * as Fs from "node:fs"
import { onTestFinished, vi } from "vitest"
import { configuration, timeIn } from "../../../../../tests/support/servers/certificates.ts"
import { temporaryDirectory } from "../../nodes.ts"

/** The days since the start of a certificate's life, and the days until its end. */
type Life = readonly [age: number, left: number]

/** The chain leads from `node` through `sub` to a root. All `roots` have one name and one key, as after a renewal. */
interface Chain {
  readonly node?: Life
  readonly sub?: Life
  readonly roots?: ReadonlyArray<Life>
  /** An older copy of `sub` in `ca`. */
  readonly trustedSub?: Life
  /** A further root in `ca`, which is not part of the chain. */
  readonly foreign?: Life
}

const young: Life = [1, 3650]

const secondsPerDay = 86_400

/** Writes the files of a node into a folder, and returns the options of its transport. */
const writeFiles = (cwd: string, chain: Chain) => {
  const { foreign = young, node = young, roots = [young], sub = young, trustedSub } = chain
  const openssl = (command: string) => String(execFileSync("openssl", command.split(" "), { cwd, stdio: "pipe" }))
  Fs.writeFileSync(`${cwd}/config`, configuration)
  Fs.writeFileSync(`${cwd}/index`, "")
  const issue = (name: string, issuer: string, [age, left]: Life) => {
    if (!Fs.existsSync(`${cwd}/${name}.key`)) openssl(`ecparam -genkey -name prime256v1 -noout -out ${name}.key`)
    openssl(`req -new -key ${name}.key -subj /CN=${name} -addext basicConstraints=CA:${name !== "node"} -out request`)
    const validity = `-startdate ${timeIn(-age * secondsPerDay)} -enddate ${timeIn(left * secondsPerDay)}`
    const signer = `-keyfile ${issuer}.key ${name === issuer ? "-selfsign" : `-cert ${issuer}.pem`}`
    openssl(`ca -batch -notext -config config ${validity} ${signer} -in request -out ${name}.pem`)
    return Fs.readFileSync(`${cwd}/${name}.pem`, "utf8")
  }
  const trusted = [issue("foreign", "foreign", foreign), ...roots.map((life) => issue("root", "root", life))]
  if (trustedSub !== undefined) trusted.push(issue("sub", "root", trustedSub))
  const intermediate = issue("sub", "root", sub)
  const own = issue("node", "sub", node)
  Fs.writeFileSync(`${cwd}/ca`, trusted.join(""))
  Fs.writeFileSync(`${cwd}/cert`, own + intermediate)
  return { host: "127.0.0.1", port: 0, cert: `${cwd}/cert`, key: `${cwd}/node.key`, ca: `${cwd}/ca` }
}

/** Starts a transport. `warningsOfNextCheck` waits until the transport has looked at its files, as it does each second. */
const start = Effect.fnUntraced(function*(chain: Chain) {
  const folder = yield* temporaryDirectory
  const transport = yield* TlsTransport.make(writeFiles(folder, chain))
  const warnings: Array<string> = []
  yield* transport.listen(() => {}, (_, text = "") => warnings.push(text))
  const warningsOfNextCheck = Effect.gen(function*() {
    warnings.length = 0
    yield* Effect.sleep("1500 millis")
    return [...warnings]
  })
  const awaitWarning = Effect.repeat(warningsOfNextCheck, { until: (found) => found.length > 0 })
  return { folder, warningsOfNextCheck, awaitWarning }
})

it.live.each<[string, Chain, string]>([
  ["the last day of 30 days", { node: [29, 1] }, "node"],
  ["the last six days of ten years", { node: [3644, 6] }, "node"],
  ["the last day of an intermediate authority", { sub: [364, 1] }, "sub"],
  ["the last day of an authority in `ca`, although `cert` has a renewed copy", { trustedSub: [364, 1] }, "sub"],
  ["the last day of the root", { roots: [[29, 1]] }, "root"]
])("warns in %s", ([, chain, name]) =>
  Effect.gen(function*() {
    const [warning] = yield* (yield* start(chain)).awaitWarning
    assert.include(warning, `the certificate "CN=${name}" expires at`)
  }))

it.live.each<[string, Chain]>([
  ["94% of 30 days", { node: [28.2, 1.8] }],
  ["eight days before the end of ten years", { node: [3642, 8] }],
  ["the end of a root that has a renewed copy", { roots: [[3649, 1], young] }],
  ["the end of a root that the node does not need", { foreign: [3649, 1] }]
])("neither warns nor checks a signature at %s", ([, chain]) =>
  Effect.gen(function*() {
    const { warningsOfNextCheck } = yield* start(chain)
    const verify = vi.spyOn(X509Certificate.prototype, "verify")
    onTestFinished(() => verify.mockRestore())
    assert.isEmpty(yield* warningsOfNextCheck)
    assert.lengthOf(verify.mock.calls, 0)
  }))

it.live("stops warning after a renewal", () =>
  Effect.gen(function*() {
    const { awaitWarning, folder, warningsOfNextCheck } = yield* start({ node: [29, 1] })
    yield* awaitWarning
    writeFiles(folder, {})
    yield* Effect.timeout(Effect.repeat(warningsOfNextCheck, { until: (found) => found.length === 0 }), "10 seconds")
  }))
