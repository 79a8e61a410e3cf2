/** Removes the middle of a long name, because generated names differ at their end. */
export const shorten = (name: string, length = 48): string => {
  const characters = Array.from(name)
  if (characters.length <= length) return name
  const headLength = Math.floor((length - 1) / 2)
  const tailLength = length - 1 - headLength
  return `${characters.slice(0, headLength).join("")}…${characters.slice(-tailLength).join("")}`
}
