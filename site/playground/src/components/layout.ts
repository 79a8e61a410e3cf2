/** Places the nodes in the picture. */

/** Both coordinates are shares of the picture's size. */
export interface Point {
  readonly x: number
  readonly y: number
}

/** The width of the gap that a cut opens. */
const gap = 0.1

const maxOnRing = 12

const goldenAngle = Math.PI * (3 - Math.sqrt(5))

/** Puts a few nodes on a ring, and spreads many like the seeds of a sunflower. Indexes grow from left to right. */
export const place = (count: number, cut: number | undefined): ReadonlyArray<Point> => {
  const points = Array.from({ length: count }, (_, index) => {
    const [radius, angle] = count <= maxOnRing
      ? [0.85, Math.PI * (1 + 2 * index / count)]
      : [Math.sqrt((index + 0.5) / count), index * goldenAngle]
    return { x: radius * Math.cos(angle), y: radius * Math.sin(angle) }
  }).sort((a, b) => a.x - b.x)
  return points.map(({ x, y }, index) => ({
    x: 0.5 + (cut === undefined ? 0.46 * x : (0.46 - gap / 2) * x + (index < cut ? -gap : gap) / 2),
    y: 0.5 + 0.45 * y
  }))
}

/** Returns the horizontal position of a cut. */
export const middleOf = (points: ReadonlyArray<Point>, cut: number): number => (points[cut - 1]!.x + points[cut]!.x) / 2

/** Returns the node that an arrow key leads to. Left and right go through all nodes in the order of their names. */
export const neighbour = (points: ReadonlyArray<Point>, from: number, key: string): number | undefined => {
  if (key === "ArrowLeft") return Math.max(from - 1, 0)
  if (key === "ArrowRight") return Math.min(from + 1, points.length - 1)
  if (key !== "ArrowUp" && key !== "ArrowDown") return undefined
  const costs = points.map(({ x, y }) => {
    const ahead = (y - points[from]!.y) * (key === "ArrowUp" ? -1 : 1)
    return ahead > 0 ? ahead + 2 * Math.abs(x - points[from]!.x) : Infinity
  })
  const least = Math.min(...costs)
  return least === Infinity ? from : costs.indexOf(least)
}
