/** `pnpm playground`: builds the page, and opens it in the browser. */

// Ctrl-C is no error. Loading the modules takes much of the time, so the listener comes before them.
process.on("SIGINT", () => process.exit(0))

await import("./command.ts")
