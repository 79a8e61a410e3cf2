/**
 * Detects a mistake in the layers of an application: it builds an `EntityStore`, but does not provide it to a durable
 * entity, which would then use the default store.
 */
import { InvalidOption } from "@effect-gossip/core/Gossip"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { fail } from "../invalidOption.ts"

type Choice = "provided" | "default"

class Choices extends Context.Service<Choices, Set<Choice>>()("@effect-gossip/cluster/internal/store/choice/Choices") {}

/** Effect builds this layer only once, so all stores of an application record their choice in the same set. */
const layerChoices = Layer.sync(Choices, () => new Set<Choice>())

const problem = "the application has a layer of EntityStore, but a durable entity does not get it, and would use the "
  + "default store. Give the store to the layers of all durable entities with Layer.provide"

/** Records that a provided store or the default store is in use. Fails if the application uses both kinds. */
export const layer = (choice: Choice) =>
  Layer.effectDiscard(
    Choices.use((choices) => {
      choices.add(choice)
      const usesBoth = choices.has("provided") && choices.has("default")
      return usesBoth ? fail(new InvalidOption({ option: "EntityStore", problem })) : Effect.void
    })
  ).pipe(Layer.provide(layerChoices))
