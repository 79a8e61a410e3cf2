/**
 * Maps the reason why the transport has refused a peer's traffic to a problem in the status document. It lists only the
 * reasons that an operator must correct. Others, such as a replayed datagram, also occur in a normal deploy.
 *
 * A reason with `patience` becomes a problem only after it has recurred for that many milliseconds.
 */
import type { Diagnosis } from "../Status.ts"

const wrongKey = { kind: "WrongKey" }
const wrongCertificate = { kind: "WrongCertificate" }

export const refusalDiagnoses: ReadonlyMap<string, Diagnosis> = new Map(Object.entries({
  PlainPeer: wrongKey,
  UnknownKey: wrongKey,
  RemovedKey: wrongKey,
  ForeignVersion: { kind: "WrongVersion" },
  StaleClock: { kind: "WrongClock", patience: 5000 },
  BadSeal: { kind: "ForgedTraffic", patience: 5000 },
  BadCertificate: wrongCertificate,
  RefusedCertificate: wrongCertificate,
  WrongName: wrongCertificate,
  BadTlsFiles: { kind: "BadTlsFiles", remedy: "Repair the files, or renew the certificate" }
}))
