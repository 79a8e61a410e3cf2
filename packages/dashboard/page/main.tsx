import { RegistryContext } from "@effect/atom-react"
import * as AtomRegistry from "effect/reactivity/AtomRegistry"
import { createRoot } from "react-dom/client"
import { App } from "./App.tsx"
import * as Atoms from "./atoms.ts"

const storageKey = `effect-gossip-token:${location.pathname.replace(/\/$/, "")}`
const registry = AtomRegistry.make()

// a link can carry the token in its fragment, which the browser sends to no server
const linked = new URLSearchParams(location.hash.slice(1)).get("token")
if (linked !== null) history.replaceState(null, "", location.href.split("#")[0])

try {
  registry.set(Atoms.token, { value: linked ?? "" })
  if (linked === null) registry.set(Atoms.token, { value: sessionStorage.getItem(storageKey) ?? "" })
  registry.subscribe(Atoms.token, ({ value }) => sessionStorage.setItem(storageKey, value), { immediate: true })
} catch {
  // the browser forbids storage, so the user enters the token again after a reload
}

createRoot(document.querySelector("#root")!).render(
  <RegistryContext value={registry}>
    <App />
  </RegistryContext>
)
