# The tools are a workspace of their own, so that `pnpm demo` and `pnpm test` do not install them.
packages:
  - "*"

allowBuilds:
  "@parcel/watcher": false
  bun: true
  deno: true
  esbuild: false
  node: true

pmOnFail: ignore
