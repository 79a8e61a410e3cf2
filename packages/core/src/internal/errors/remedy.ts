/** Returns the remedy in the text of a warning, which is all that follows the first sentence. */
export const findRemedy = (text: string): string | undefined => /\. ([A-Z].*)/s.exec(text)?.[1]
