import type { ReactNode } from "react"
import { createRoot } from "react-dom/client"

/** Shows a page. A browser that lacks its newest feature, or cannot parse its script, keeps the sentence of `index.html`. */
export const mount = (page: ReactNode): void => {
  if ("getOrInsert" in Map.prototype) createRoot(document.querySelector("#root")!).render(page)
}
