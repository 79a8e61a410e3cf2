/** The two parts of a warning, each without its last full stop. */
export interface Explanation {
  readonly cause: string
  readonly remedy: string
}

/** Returns the remedy in the text of a warning, which is all that follows the first sentence. */
export const findRemedy = (text: string): string | undefined => /\. ([A-Z].*)/s.exec(text)?.[1]
