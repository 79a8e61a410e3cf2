/** Tracks the applications that use a node, from the begin of their build until they have released their layers. */
import type { Build } from "../../../internal/application/applicationBuild.ts"

export const stillBuilding: string =
  "the application still builds its layers. If a layer runs for ever, fork its work with `Effect.forkScoped`"

/** Gets each change of a build, with the reason if that build now keeps the node unready. */
type OnChange = (build: Build, reason: string | undefined) => void

const isStopping = ({ state }: Build): boolean => state === "Releasing" || state === "Aborting"

export class Builds {
  readonly #all = new Set<Build>()
  readonly #onChange: OnChange
  #hasAnyFailed = false

  constructor(onChange: OnChange) {
    this.#onChange = onChange
  }

  /** Keeps the node unready until the build ends. */
  add(build: Build): void {
    if (build.state !== "Building" || this.#all.has(build)) return
    this.#all.add(build)
    build.onChange(() => this.#update(build))
    this.#update(build)
  }

  isAnyBuilding(): boolean {
    return this.#all.values().some(({ state }) => state === "Building")
  }

  /** Work of a stopping application can fail without a fault of its own, because one of its services has closed. */
  isAnyStopping(): boolean {
    return this.#all.values().some(isStopping)
  }

  areAllStopping(): boolean {
    return this.#all.size > 0 && this.#all.values().every(isStopping)
  }

  #update(build: Build): void {
    if (build.state === "Failed") this.#hasAnyFailed = true
    if (build.state === "Failed" || build.state === "Released") this.#all.delete(build)
    if (build.state === "Building") return this.#onChange(build, stillBuilding)
    // The applications A and B share a node. A has been built, B fails to build, and nobody catches the failure. Effect
    // then releases A too. The node must not be ready meanwhile, because a rolling deploy would continue.
    const isAbortedByOther = build.state === "Aborting" && this.#hasAnyFailed
    this.#onChange(build, isAbortedByOther ? "the application has failed, and is shutting down its layers" : undefined)
  }
}
