/** Recognizes common reasons why a store has failed. */
import * as Effect from "effect/Effect"
import { systemError } from "effect/PlatformError"
import { causesOf } from "../../../internal/errors/describeCause.ts"

const fullCodes: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT", "SQLITE_FULL"])

/** Returns whether an error means that the disk is full, or that a quota is exceeded. */
export const isFull = (error: unknown): boolean => {
  // 13 is SQLite's result code for a full disk
  for (const cause of causesOf(error)) if (fullCodes.has(cause["code"]) || cause["errcode"] === 13) return true
  return false
}

/** Returns whether an error means that a file or directory is missing. */
export const isMissing = (error: unknown): boolean => {
  for (const cause of causesOf(error)) if (cause["_tag"] === "NotFound") return true
  return false
}

/** Fails with the error that {@link isInUse} recognizes. */
export const failInUse = (method: "open" | "commit", pathOrDescriptor: string, description: string) =>
  Effect.fail(systemError({ _tag: "Busy", module: "ReplicaStore", method, pathOrDescriptor, description }))

/** Returns whether an error means that another process uses the store. */
export const isInUse = (error: unknown): boolean => {
  for (const cause of causesOf(error)) if (cause["_tag"] === "Busy" && cause["module"] === "ReplicaStore") return true
  return false
}
