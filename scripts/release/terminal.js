/** Prints the progress of `install.js`, which says why this file is JavaScript. */
import { spawn } from "node:child_process"

export const say = (text) => process.stdout.write(`${text}\n`)

/** Runs a command in the shell. It shows the output only after a failure, and a dot every two seconds until then. */
export const run = (title, command, cwd, env = process.env) =>
  new Promise((resolve, reject) => {
    process.stdout.write(`${title} `)
    const dots = setInterval(() => process.stdout.write("."), 2000)
    const child = spawn(command, { cwd, env, shell: true, stdio: ["ignore", "pipe", "pipe"] })
    const output = []
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => output.push(chunk))
    // With these listeners, a signal ends only the command. Its failure then restores the project.
    const stop = (signal) => child.kill(signal)
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, stop)
    child.on("error", reject)
    child.on("close", (status, signal) => {
      clearInterval(dots)
      say(status === 0 ? " done" : " failed")
      if (status === 0) resolve()
      else if (signal !== null || child.killed) reject(new Error("The install was interrupted."))
      else reject(new Error(`${Buffer.concat(output)}\nThis command has failed: ${command}`))
    })
  })
