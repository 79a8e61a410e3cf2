import { RegistryContext } from "@effect/atom-react"
import * as AtomRegistry from "effect/reactivity/AtomRegistry"
import { App } from "./App.tsx"
import * as Atoms from "./atoms.ts"
import { mount } from "./mount.ts"

const storageKey = `effect-gossip-token:${location.pathname.replace(/\/$/, "")}`
const registry = AtomRegistry.make()

/** A link can carry the token in its fragment, which the browser sends to no server. Returns whether it does. */
const takeLinkedToken = (): boolean => {
  const value = new URLSearchParams(location.hash.slice(1)).get("token")
  if (value === null) return false
  history.replaceState(null, "", location.href.split("#")[0])
  registry.set(Atoms.token, { value })
  return true
}

// a new link that differs only in its fragment does not load the page again
addEventListener("hashchange", takeLinkedToken)

try {
  if (!takeLinkedToken()) registry.set(Atoms.token, { value: sessionStorage.getItem(storageKey) ?? "" })
  registry.subscribe(Atoms.token, ({ value }) => sessionStorage.setItem(storageKey, value), { immediate: true })
} catch {
  // the browser forbids storage, so the user enters the token again after a reload
}

mount(
  <RegistryContext value={registry}>
    <App />
  </RegistryContext>
)
