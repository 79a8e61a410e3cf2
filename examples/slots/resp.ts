/**
 * The part of Redis's protocol RESP that a server needs. Each character of a string is one byte, so keys can be binary.
 * The package `redis-parser` does not fit: it reads the replies of a trusted server, and has no limit for their size.
 */
import * as Effect from "effect/Effect"
import * as Socket from "effect/socket/Socket"

export const status = (text: string) => `+${text}\r\n`
export const error = (text: string) => `-${text.replaceAll(/[\r\n]/g, " ")}\r\n`
export const integer = (value: number) => `:${value}\r\n`
export const bulk = (text: string | undefined) => text === undefined ? "$-1\r\n" : `$${text.length}\r\n${text}\r\n`
/** Encodes an array. Its elements must already be encoded in RESP. */
export const array = (elements: ReadonlyArray<string>) => `*${elements.length}\r\n${elements.join("")}`

/** The version of Redis that this server states. Clients choose their commands by it. */
export const redisVersion = "7.0.0"

/** The version of RESP. A connection begins with version 2, and the client can change it with `HELLO 3`. */
type Version = 2 | 3

/** The reply to `HELLO`. It is a map, which version 2 writes as an array of keys and values. */
const helloReply = (version: Version): string => {
  const fields = { server: bulk("redis"), version: bulk(redisVersion), proto: integer(version), mode: bulk("cluster") }
  const elements = Object.entries(fields).flatMap(([key, value]) => [bulk(key), value])
  return version === 2 ? array(elements) : `%${elements.length / 2}\r\n${elements.join("")}`
}

/**
 * Converts a reply from version 2 of RESP to the client's version. Among the replies of this server, only the one for a
 * missing key differs in version 3.
 */
const inVersion = (version: Version, reply: string): string =>
  version === 3 && reply === bulk(undefined) ? "_\r\n" : reply

export const maxCommandSize = 16 * 1024

export type Parsed =
  | { readonly _tag: "Command"; readonly words: ReadonlyArray<string>; readonly size: number }
  | { readonly _tag: "Incomplete" }
  | { readonly _tag: "Invalid"; readonly problem: string }

/** Reads the first command of the input. A command is an array of strings: `*2\r\n$3\r\nGET\r\n$3\r\ntea\r\n`. */
export const parse = (input: string): Parsed => {
  const text = input.slice(0, maxCommandSize)
  const tooLarge: Parsed = { _tag: "Invalid", problem: `a command can have at most ${maxCommandSize} bytes` }
  const incomplete: Parsed = text.length < maxCommandSize ? { _tag: "Incomplete" } : tooLarge
  let size = 0

  /** Reads a line such as `$3`, and returns its number. */
  const readLength = (prefix: "*" | "$"): number | Parsed => {
    const end = text.indexOf("\n", size) + 1
    if (end === 0) return incomplete
    const line = /^([*$])(\d+)\r\n$/.exec(text.slice(size, end))
    if (line?.[1] !== prefix) return { _tag: "Invalid", problem: `expected '${prefix}' and a length` }
    size = end
    return Number(line[2]) > maxCommandSize ? tooLarge : Number(line[2])
  }

  const count = readLength("*")
  if (typeof count !== "number") return count
  const words: Array<string> = []
  while (words.length < count) {
    const length = readLength("$")
    if (typeof length !== "number") return length
    if (text.length < size + length + 2) return incomplete
    if (!text.startsWith("\r\n", size + length)) return { _tag: "Invalid", problem: "a string exceeds its length" }
    words.push(text.slice(size, size + length))
    size += length + 2
  }
  return { _tag: "Command", words, size }
}

/**
 * Answers the commands of one client in order. `HELLO` and `QUIT` change the connection, so this function answers them
 * itself. Ends when the client quits, disconnects, or sends invalid input.
 */
export const serve = Effect.fnUntraced(
  function*<R>(socket: Socket.Socket, execute: (words: ReadonlyArray<string>) => Effect.Effect<string, never, R>) {
    const read = yield* Socket.readerBytes(socket)
    const writer = yield* socket.writer
    const send = (reply: string) => writer.write(Buffer.from(reply, "latin1"))
    let version: Version = 2
    let input = ""

    const hello = ([requested = String(version), ...options]: ReadonlyArray<string>): string => {
      if (requested !== "2" && requested !== "3") return error("NOPROTO this example knows the versions 2 and 3")
      if (options.length > 0) return error("ERR this example has no passwords or client names, so do not set them")
      version = requested === "2" ? 2 : 3
      return helloReply(version)
    }

    while (true) {
      const parsed = parse(input)
      if (parsed._tag === "Invalid") return yield* send(error(`ERR Protocol error: ${parsed.problem}`))
      if (parsed._tag === "Incomplete") {
        input += Buffer.concat(yield* read).toString("latin1")
        continue
      }
      input = input.slice(parsed.size)
      const command = parsed.words[0]?.toUpperCase()
      if (command === "QUIT") return yield* send(status("OK"))
      const reply = command === "HELLO" ? hello(parsed.words.slice(1)) : yield* execute(parsed.words)
      yield* send(inVersion(version, reply))
    }
  },
  Effect.scoped,
  Effect.catchTag("SocketError", () => Effect.void)
)
