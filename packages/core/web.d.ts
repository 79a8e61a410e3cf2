/**
 * Declares the global names that `core` and `testkit` may use in addition to ECMAScript: a few pure ones that Node.js,
 * Bun, Deno and browsers share. None of these names returns the time, waits, is random or does I/O. Such operations are
 * services (see the rules in `scripts/lint/determinism.ts`).
 */
interface TextEncoder {
  encode(input?: string): Uint8Array<ArrayBuffer>
  encodeInto(source: string, destination: Uint8Array): { read: number; written: number }
}
declare var TextEncoder: { new(): TextEncoder }

interface TextDecoder {
  decode(input?: ArrayBufferView | ArrayBufferLike): string
}
declare var TextDecoder: { new(label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }): TextDecoder }

declare function atob(base64: string): string
declare function btoa(binary: string): string

/** The signatures of Effect use this name (`Effect.tryPromise` and others). */
interface AbortSignal {
  readonly aborted: boolean
  readonly reason: unknown
  addEventListener(type: "abort", listener: () => void): void
  removeEventListener(type: "abort", listener: () => void): void
}

/** `Lease` tells a job that is a promise to stop. */
interface AbortController {
  readonly signal: AbortSignal
  abort(reason?: unknown): void
}
declare var AbortController: { new(): AbortController }
