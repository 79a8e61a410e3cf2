/** Connects to each address with `TlsTransport`, and prints one line for each. The first argument has the TLS files. */
import * as TlsTransport from "@effect-gossip/node/TlsTransport"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"

const [files, ...addresses] = process.argv.slice(2)

const printError = ({ message, reason }) => Console.log(`${reason._tag}: ${message}`)

const program = Effect.gen(function*() {
  const transport = yield* TlsTransport.make({ host: "127.0.0.1", port: 0, ...JSON.parse(files) })
  for (const address of addresses) {
    yield* transport.connect(address).pipe(Effect.andThen(Console.log("connected")), Effect.catch(printError))
  }
})

await program.pipe(Effect.catch(printError), Effect.scoped, Effect.runPromise)
