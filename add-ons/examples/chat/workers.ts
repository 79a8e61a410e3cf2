/** Runs the chat in three workers of `node:cluster`, which share one HTTP port. */
import cluster from "node:cluster"
import * as Path from "node:path"

cluster.setupPrimary({ exec: Path.join(import.meta.dirname, "main.ts") })
const workers = Array.from({ length: 3 }, () => cluster.fork())

// Forward these signals to the workers, and keep running until they have handed their data over. If this primary
// process ended first, the workers would exit at once.
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => workers.forEach((worker) => worker.process.kill(signal)))
}
