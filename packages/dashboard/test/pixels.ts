/** Reads what the browser has really drawn. */
import type { Locator } from "playwright-core"

/** Counts the pixels of an element that have a strong colour. The greys of the page have a slight tint, and do not count. */
export const colourfulPixelsOf = async (element: Locator): Promise<number> => {
  const png = [...await element.screenshot()]
  return element.page().evaluate(async (png) => {
    const image = await createImageBitmap(new Blob([new Uint8Array(png)]))
    const context = new OffscreenCanvas(image.width, image.height).getContext("2d")!
    context.drawImage(image, 0, 0)
    const { data } = context.getImageData(0, 0, image.width, image.height)
    let count = 0
    for (let index = 0; index < data.length; index += 4) {
      const channels = data.subarray(index, index + 3)
      if (Math.max(...channels) - Math.min(...channels) > 60) count++
    }
    return count
  }, png)
}

/** Counts the separate pieces of the blue line of a chart. */
export const piecesOfLine = (chart: Locator): Promise<number> =>
  chart.locator("canvas").evaluate((canvas: HTMLCanvasElement) => {
    const { data, height, width } = canvas.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height)
    const isLine = (x: number, y: number) => {
      const [red, , blue, alpha] = data.subarray(4 * (y * width + x))
      return alpha! > 100 && blue! - red! > 100
    }
    const columns = Array.from({ length: width }, (_, x) => Array.from({ length: height }).some((_, y) => isLine(x, y)))
    return columns.filter((hasLine, x) => hasLine && !columns[x - 1]).length
  })
