/** Chooses the ranges of Effect's packages in the current project. `install.js` says why it is JavaScript. */
import { dependencyOf, installedVersionOf } from "./project.js"

/** Whether the first version in `text` is in `needed`, which has the form `~4.2.3`. */
const fits = (text, needed) => {
  const [, minor, patch] = /^~(\d+\.\d+)\.(\d+)$/.exec(needed)
  const [, itsMinor, itsPatch] = /^[~^=]?(\d+\.\d+)\.(\d+)$/.exec(text) ?? []
  return itsMinor === minor && Number(itsPatch) >= Number(patch)
}

/** Throws if the project has installed a version that does not fit. pnpm would only warn, and an override hides it. */
export const checkPeer = (name, needed) => {
  const installed = installedVersionOf(name, process.cwd())
  if (installed === undefined || fits(installed, needed)) return
  throw new Error(
    `This project uses ${name} ${installed}, but the library needs ${needed}. Set that range in the catalog, the override ` +
      "or the dependency that decides the version, install, and run this command again."
  )
}

/** Keeps the project's own range if its version fits. A range that a catalog or an override decides is never changed. */
export const rangeOfPeer = (manifest, name, needed) => {
  const own = dependencyOf(manifest, name)
  // npm refuses a dependency that differs from its override, unless that is a reference such as `$effect`.
  const override = manifest.overrides?.[name]?.["."] ?? manifest.overrides?.[name]
  const isOverridden = typeof override === "string" && !override.startsWith("$")
  if (isOverridden || own?.includes(":")) {
    checkPeer(name, needed)
    return own ?? override
  }
  return own !== undefined && fits(installedVersionOf(name, process.cwd()) ?? own, needed) ? own : needed
}
