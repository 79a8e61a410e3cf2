/** One process of the application. It joins the cluster, and serves requests until it gets SIGINT or SIGTERM. */
import { join } from "@effect-gossip/promises"
import { LogController } from "fastify"
import { once } from "node:events"
import { buildApp, maps } from "./app.ts"
import { logger } from "./logger.ts"

{
  // The node closes last, at the end of this block, because the sockets and the running requests still use it.
  await using node = await join({ cluster: "fastify-example", maps, logger })
  const stopSignal = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")])

  const logController = new LogController({ disableRequestLogging: true })
  const app = await buildApp(node, { loggerInstance: logger, logController })
  await app.listen({ host: process.env["HOST"] ?? "127.0.0.1", port: Number(process.env["PORT"] ?? 0) })

  await stopSignal
  logger.info("Shutting down")
  // Give running requests 3 s, and then close all connections. A browser can open a connection in advance and send no
  // request on it, and `app.close()` would otherwise wait for that connection.
  setTimeout(() => app.server.closeAllConnections(), 3000).unref()
  await app.close()
}
logger.info("Shut down gracefully")
