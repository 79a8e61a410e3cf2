/**
 * A name server for `pnpm test:ops`, at 127.0.0.1. It reads each answer from the file in its argument, which contains
 * either IPv4 addresses, or one of the words SERVFAIL, REFUSED, NXDOMAIN and SILENT. All names get the same answer.
 */
import { createSocket } from "node:dgram"
import { readFileSync } from "node:fs"

const responseCodes: Record<string, number> = { SERVFAIL: 2, NXDOMAIN: 3, REFUSED: 5 }
const headerSize = 12
const typeA = 1

/** An A record for the name in the question, which no resolver may cache (RFC 1035, section 4.1.3). */
const toRecord = (ip: string) =>
  Buffer.from([0xc0, headerSize, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, ...ip.split(".").map(Number)])

const socket = createSocket("udp4")
socket.on("message", (query, { address, port }) => {
  const answer = readFileSync(process.argv[2]!, "utf8")
  if (answer === "SILENT") return
  const code = responseCodes[answer] ?? 0
  const endOfName = query.indexOf(0, headerSize) + 1
  const ips = code === 0 && query.readUInt16BE(endOfName) === typeA ? answer.match(/\S+/g) ?? [] : []
  const header = Buffer.from([query[0]!, query[1]!, 0x85, 0x80 | code, 0, 1, 0, ips.length, 0, 0, 0, 0])
  const question = query.subarray(headerSize, endOfName + 4)
  socket.send(Buffer.concat([header, question, ...ips.map(toRecord)]), port, address)
})
socket.bind(53, "127.0.0.1", () => process.stdout.write("listens\n"))
