/**
 * The environment variables of the machine, as the library sees them.
 *
 * The same seed must give the same simulation on each machine, so the library's code in a simulated node sees only
 * `NODE_ENV=test`, and the `ConfigProvider` of the test. The application in that node still sees the machine's variables.
 */
import * as ConfigProvider from "effect/ConfigProvider"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"

const IsSimulated = Context.Reference<boolean>("@effect-gossip/core/internal/options/machineVariables/IsSimulated", {
  defaultValue: () => false
})

const IsLibraryReading = Context.Reference<boolean>(
  "@effect-gossip/core/internal/options/machineVariables/IsLibraryReading",
  { defaultValue: () => false }
)

/** Reads the variables now, so that the result has those that a library such as dotenv has set. */
export const machineVariables = (
  options: { readonly preserveEmptyStrings?: boolean } = {}
): Effect.Effect<ConfigProvider.ConfigProvider> =>
  IsSimulated.useSync((isSimulated) => ConfigProvider.fromEnv(isSimulated ? { env: { NODE_ENV: "test" } } : options))

/** The current `ConfigProvider`, for the library's own variables. */
export const currentProvider: Effect.Effect<ConfigProvider.ConfigProvider> = ConfigProvider.ConfigProvider.useSync(
  (provider) => ConfigProvider.make((path) => Effect.provideService(provider.load(path), IsLibraryReading, true))
)

/**
 * The services of a simulated node. Effect's default provider reads the machine, so it is replaced by one that answers only
 * the application. That also holds if the test extends it with `ConfigProvider.layerAdd`.
 */
export const simulatedVariables: Effect.Effect<Context.Context<never>> = Effect.contextWith(
  (outer: Context.Context<never>) => {
    const services = Context.make(IsSimulated, true)
    if (Context.getOrUndefined(outer, ConfigProvider.ConfigProvider) !== undefined) return Effect.succeed(services)
    const machine = Context.get(outer, ConfigProvider.ConfigProvider)
    const forApplication = ConfigProvider.make((path) =>
      IsLibraryReading.use((isLibrary) => isLibrary ? Effect.undefined : machine.load(path))
    )
    return Effect.succeed(Context.add(services, ConfigProvider.ConfigProvider, forApplication))
  }
)
