/** Variables as people type them give the result of the clean form, or an error that names the cause. */
import { NodeGossip, TlsTransport } from "@effect-gossip/node"
import { assert, describe, it } from "@effect/vitest"
import { ConfigProvider, Effect, Redacted } from "effect"
import * as Settings from "../../src/internal/settings.ts"
import { refusal, start } from "../nodes.ts"

const read = (env: Record<string, string>) =>
  Effect.provide(Settings.read({ host: "127.0.0.1" }), ConfigProvider.layer(ConfigProvider.fromEnv({ env })))

const reads = (name: string, setting: keyof Settings.Settings, expected: unknown, values: ReadonlyArray<string>) =>
  it.effect.each(values)(
    `reads ${name}=%j`,
    (value) =>
      Effect.map(read({ [name]: value }), (settings) => assert.deepStrictEqual<unknown>(settings[setting], expected))
  )

const refuses = (name: string, cause: string, values: ReadonlyArray<string>) =>
  it.effect.each(values)(
    `refuses ${name}=%j`,
    (value) =>
      Effect.map(Effect.flip(read({ [name]: value })), ({ message }) => {
        assert.include(message, name)
        assert.include(message, cause)
      })
  )

describe.each([["GOSSIP_DIRECTORY", "directory"], ["GOSSIP_LOCAL_DIRECTORY", "localDirectory"]] as const)(
  "a folder in %s",
  (name, setting) => {
    reads(name, setting, "/my data", ["/my data ", "\t/my data \r\n", `"/my data" `, `' /my data '`, "\ufeff/my data"])
    for (const path of ["/mnt/disk #2", "/a#b", "C:\\PROGRA~1", "\\\\host\\c$\\data", "/caf%C3%A9", "/a$b"]) {
      reads(name, setting, path, [path])
    }
    refuses(name, "begins with ~", ["~", "~/data", "~app/data", `"~/data"`])
    refuses(name, "comment", ["/data # the volume", "/data #2nd volume", "/data\t#volume", `"/data" # the volume`])
    refuses(name, "variable", ["$HOME/a", "${HOME}/a", "/a/$(APP)", "/a/$app", "/a-$ENV", "${A:-/a}", "%APPDATA%\\a"])
    refuses(name, "quote", [`"/data`])
  }
)

describe("a boolean", () => {
  reads("GOSSIP_INSECURE", "insecure", true, ["True", "TRUE", "1", "yes", "On", "y"])
  reads("GOSSIP_SOCKET", "socket", false, ["False", "FALSE ", "0", "No", "off", `"n"`])
  refuses("GOSSIP_INSECURE", "expected", ["2", "maybe"])
})

describe("a choice", () => {
  reads("GOSSIP_MEMBERSHIP", "membership", "swim", ["SWIM", "Swim "])
  reads("GOSSIP_MEMBERSHIP", "membership", "cluster-bus", ["CLUSTER_BUS", "ClusterBus"])
  reads("GOSSIP_DISCOVERY", "discovery", "seeds", ["Seeds"])
  reads("GOSSIP_ON_DAMAGE", "onDamage", "recover", ["RECOVER"])
  reads("GOSSIP_INITIAL_CLUSTER_STATE", "initialClusterState", "existing", ["Existing"])
  reads("GOSSIP_CLUSTER", "cluster", "TRUE", ["TRUE"])
  refuses("GOSSIP_MEMBERSHIP", `"swim"`, ["raft"])
})

describe("a duration", () => {
  reads("GOSSIP_JOIN_TIMEOUT", "joinTimeout", 90_000, ["90s", "90 S", "1.5m", "1m30s", "1m 30s", "90sec", "90 Seconds"])
  reads("GOSSIP_JOIN_TIMEOUT", "joinTimeout", 500, ["500ms", "500 milliseconds", "500 millis"])
  reads("GOSSIP_JOIN_TIMEOUT", "joinTimeout", 3_600_000, ["1h", "60min"])
  reads("GOSSIP_JOIN_TIMEOUT", "joinTimeout", 0, ["0", "0s"])
  refuses("GOSSIP_JOIN_TIMEOUT", "expected a duration", ["5000", "1m30", "-5s", "1,5s", "1 month", "2h", "s"])
})

describe("a list", () => {
  reads(
    "GOSSIP_SEEDS",
    "seeds",
    ["[::1]:1", "127.0.0.1:2"],
    [
      "[::1]:1,127.0.0.1:2,",
      "[::1]:1 127.0.0.1:2",
      "[::1]:1\r\n127.0.0.1:2\r\n",
      "[::1]:1; 127.0.0.1:2 # the first two",
      `"[::1]:1", "127.0.0.1:2"`,
      `["[::1]:1", "127.0.0.1:2"]`
    ]
  )
  refuses("GOSSIP_SEEDS", "expected an address", [",", "[]"])

  const [a, b] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString("base64"))
  it.live.each([`"${a}","${b}"`, `['${a}', '${b}']`, `${a};${b}`])(
    "reads the keys %s",
    (keys) => start(NodeGossip.layer({ leaveTimeout: 0 }), { GOSSIP_KEYS: keys })
  )

  it.live("names a reference among the keys", () =>
    Effect.gen(function*() {
      const message = yield* refusal(NodeGossip.layer(), { GOSSIP_KEYS: `${a},\${OLD_KEY}` })
      assert.include(message, "key 2 is a reference that nothing has expanded")
    }))
})

describe("a secret", () => {
  const references = ["${X}", "$X", "$http_token", "${X:-y}", "${X:?}", "$(X)", "$(cat f)", "%X_1%", "${{ secrets.X }}"]
  refuses("GOSSIP_HTTP_TOKEN", "nothing has expanded", references)
  refuses("GOSSIP_KEYS", "nothing has expanded", ["${NEW_KEY},${OLD_KEY}"])
  refuses("GOSSIP_KEYS", "is empty", [" ", `" "`])

  it.effect.each([
    "$K7QF2M9XW4ZP8R3T",
    "$aB3dEf_gH1jKlMnO",
    "$2b$10$abcdefghijklm",
    "%x7Gq2Lm9Zp4Rt8V%",
    "a${b}#cdefghijklmnop"
  ])(
    "keeps the token %s",
    (token) =>
      Effect.map(read({ GOSSIP_HTTP_TOKEN: token }), ({ httpToken }) => {
        assert.strictEqual(Redacted.value(httpToken as Redacted.Redacted<string>), token)
      })
  )
})

describe("a name after a byte order mark", () => {
  reads("\ufeffGOSSIP_DIRECTORY", "directory", "/my data", ["/my data\r"])
  reads("\ufeffGOSSIP_NAME", "name", "a", ["a"])

  it.effect("counts although Kubernetes has set a longer name", () =>
    Effect.gen(function*() {
      const { port } = yield* read({ "\ufeffGOSSIP_PORT": "7000", GOSSIP_PORT_7946_UDP_PORT: "7946" })
      assert.strictEqual(port, 7000)
    }))

  it.effect("loses to the same name without the mark", () =>
    Effect.map(read({ "\ufeffGOSSIP_NAME": "a", GOSSIP_NAME: "b" }), ({ name }) => assert.strictEqual(name, "b")))

  it.live.each(["GOSSIP_KEYS", "GOSSIP_TLS_CERT"])(
    "is refused if the secret %s is empty",
    (name) =>
      Effect.map(
        refusal(NodeGossip.layer(), { [`\ufeff${name}`]: "" }),
        (text) => assert.include(text, `${name} is empty`)
      )
  )

  it.live("gets a warning if it is unknown", () =>
    Effect.gen(function*() {
      const { lines } = yield* start(NodeGossip.layer(), { "\ufeffGOSSIP_SEED": "127.0.0.1:1" })
      assert.include(lines.join(), "the variable GOSSIP_SEED is unknown")
    }))
})

it.live.each(
  [["~/node.pem", "begins with ~"], ["$CERTS/node.pem", "variable"], ["node.pem # ours", "comment"]] as const
)(
  "names the mistake in the path %s of a TLS file",
  ([path, cause]) =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(
        TlsTransport.make({ host: "127.0.0.1", port: 0, cert: path, key: path, ca: path })
      )
      assert.include(message, cause)
    })
)
