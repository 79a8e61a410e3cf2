/** The default of the option `dedupWindow`. It depends on another option, so the schema cannot fill it in. */

/** The default in milliseconds, unless the retention is longer. */
const usualWindow = 5 * 60 * 1000

/**
 * Fills in `dedupWindow` if the user has not set it. The default follows a longer `retention`, because a node refuses
 * rumors that are older than the window. The limit on the number of remembered ids stays the same.
 */
export const withDedupWindow = <O extends { readonly retention: number; readonly dedupWindow?: number | undefined }>(
  options: O
): O & { readonly dedupWindow: number } => ({
  ...options,
  dedupWindow: options.dedupWindow ?? Math.max(usualWindow, options.retention)
})
