import { addEqualityTesters, afterAll } from "@effect/vitest"
import { randomUUID } from "node:crypto"
import { rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

addEqualityTesters()

// Effect's default `ConfigProvider` copies the environment once, so all files of a worker must use the same directory.
const worker = `${process.env["TEST_WORKER_ID"] ??= randomUUID().slice(0, 8)}-${process.pid}`

// The local nodes of a test file must not meet other nodes of this machine, and must also start if CI runs in a pod.
const localDirectory = process.env["GOSSIP_LOCAL_DIRECTORY"] = join(tmpdir(), `effect-gossip-local-${worker}`)
delete process.env["KUBERNETES_SERVICE_HOST"]
afterAll(() => rmSync(localDirectory, { recursive: true, force: true }))
