import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect, Option } from "effect"
import { findDeployment, findPlaceWithoutDiscovery } from "../../../src/internal/options/deployment.ts"

const kubernetes = { KUBERNETES_SERVICE_HOST: "kubernetes" }

it.effect.each<{ env: Record<string, string>; place: string; withoutDiscovery?: string }>([
  { env: { NODE_ENV: "development" }, place: "none" },
  { env: { NODE_ENV: "local" }, place: "none" },
  { env: { NODE_ENV: " Production " }, place: "with NODE_ENV=production" },
  { env: { NODE_ENV: "staging" }, place: "with NODE_ENV=staging" },
  { env: { NODE_ENV: "prod" }, place: "with NODE_ENV=prod" },
  { env: { NODE_ENV: "development", ECS_CONTAINER_METADATA_URI_V4: "set" }, place: "in ECS" },
  { env: { NODE_ENV: "development", FLY_MACHINE_ID: "1" }, place: "on Fly.io" },
  { env: { NODE_ENV: "production", ...kubernetes }, place: "in Kubernetes" },
  { env: { NODE_ENV: "test", ECS_CONTAINER_METADATA_URI_V4: "set" }, place: "none" },
  { env: { NODE_ENV: "test", ...kubernetes }, place: "none", withoutDiscovery: "in Kubernetes" }
])("the deployment of $env is $place", ({ env, place, withoutDiscovery = place }) =>
  Effect.gen(function*() {
    const found = yield* Effect.all([findDeployment, findPlaceWithoutDiscovery])
    const phrases = found.map(Option.match({ onNone: () => "none", onSome: ({ phrase }) => phrase }))
    assert.deepStrictEqual(phrases, [place, withoutDiscovery])
  }).pipe(Effect.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env })))))
