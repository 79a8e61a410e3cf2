const settings =
  /^(GOSSIP_\w+|KUBERNETES_SERVICE_HOST|ECS_CONTAINER_METADATA_URI_V4|FLY_MACHINE_ID|PGSSLMODE|FORCE_COLOR|NODE_ENV)$/

/**
 * Removes the variables that would change the nodes and commands of a test. A shell can have them from the guide on
 * deploying, from an editor or from CI. With `GOSSIP_HOST=0.0.0.0`, for example, the nodes of a test would listen on all
 * interfaces.
 */
export const ignoreShellVariables = (): void => {
  for (const name of Object.keys(process.env)) {
    if (settings.test(name)) delete process.env[name]
  }
}
