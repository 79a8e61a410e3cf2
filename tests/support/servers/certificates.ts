/** A certificate authority for tests and benchmarks. It needs the program `openssl`. */
import { Effect } from "effect"
import { execFileSync } from "node:child_process"
import * as Fs from "node:fs"
import { tmpdir } from "node:os"
import * as Path from "node:path"

/** The configuration file of the command `openssl ca`. */
export const configuration = `[ca]
default_ca = test
[test]
database = index
rand_serial = yes
new_certs_dir = .
certificate = ca.pem
private_key = ca.key
default_md = sha256
unique_subject = no
copy_extensions = copy
policy = policy
[policy]
commonName = supplied
`

const newKey = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"

/** Formats the time that is this many seconds from now. */
export const timeIn = (seconds: number) =>
  new Date(Date.now() + seconds * 1000).toISOString().replace(/[-:T]|\.\d+/g, "")

/** Makes an authority in a directory that lasts until the scope closes. */
export const makeAuthority = Effect.gen(function*() {
  const cwd = yield* Effect.acquireRelease(
    Effect.sync(() => Fs.mkdtempSync(Path.join(tmpdir(), "authority-"))),
    (directory) => Effect.sync(() => Fs.rmSync(directory, { recursive: true }))
  )
  const path = (file: string) => Path.join(cwd, file)
  const openssl = (command: string) => execFileSync("openssl", command.split(" "), { cwd, stdio: "pipe" })
  Fs.writeFileSync(path("config"), configuration)
  Fs.writeFileSync(path("index"), "")
  openssl(`req -x509 ${newKey} -subj /CN=${Path.basename(cwd)} -keyout ca.key -out ca.pem`)

  /** Writes the files of a node, and returns their paths. The certificate expires after `seconds`. */
  const issue = (name: string, seconds = 86_400) => {
    openssl(`req ${newKey} -subj /CN=node -addext subjectAltName=DNS:${name} -keyout ${name}.key -out request`)
    const validity = `-startdate ${timeIn(-3600)} -enddate ${timeIn(seconds)}`
    openssl(`ca -batch -notext -config config ${validity} -in request -out ${name}.pem`)
    Fs.copyFileSync(path("ca.pem"), path(`${name}.ca`))
    return { cert: path(`${name}.pem`), key: path(`${name}.key`), ca: path(`${name}.ca`) }
  }
  return { issue }
})
