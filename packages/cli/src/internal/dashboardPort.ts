/** The flag for the port of the dashboard. */
import * as Flag from "effect/cli/Flag"
import { between } from "./flags.ts"

/** The default port. It is fixed, so that an open page that needs no token still works after the command restarts. */
export const defaultPort = 7950

export const portFlag = (name: string) =>
  Flag.Int(name).pipe(
    Flag.withDescription(`The port of the dashboard on 127.0.0.1. Default: ${defaultPort}, or a free one`),
    between(0, 65_535),
    Flag.optional
  )
