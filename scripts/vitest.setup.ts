import { addEqualityTesters, afterAll } from "@effect/vitest"
import { randomUUID } from "node:crypto"
import { rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

addEqualityTesters()

// The local nodes of a test file must not meet other nodes of this machine, and must also start if CI runs in a pod.
const localDirectory = process.env["GOSSIP_LOCAL_DIRECTORY"] = join(tmpdir(), `effect-gossip-local-${randomUUID()}`)
delete process.env["KUBERNETES_SERVICE_HOST"]
afterAll(() => rmSync(localDirectory, { recursive: true, force: true }))
