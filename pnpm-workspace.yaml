packages:
  - packages/*
  - add-ons
  - add-ons/*
  - examples
  - lab
  - site/playground

catalog:
  "@effect/atom-react": 4.2.3
  "@effect/platform-node": 4.2.3
  "@effect/sql-pg": 4.2.3
  "@effect/sql-sqlite-node": 4.2.3
  "@effect/vitest": 4.2.3
  "@fastify/rate-limit": 11.3.1
  "@socket.io/redis-adapter": 8.3.0
  "@types/react": 19.3.5
  "@types/react-dom": 19.3.0
  effect: 4.2.3
  fastify: 5.12.13
  fastify-4: npm:fastify@4.29.1
  fastify-rate-limit-9: npm:@fastify/rate-limit@9.1.0
  pino: 10.4.0
  react: 19.3.1
  react-dom: 19.3.1
  scheduler: 0.28.0
  socket.io: 4.8.4
  socket.io-client: 4.8.4
  typescript: 7.1.2
  uplot: 1.6.32
  vitest: 5.1.2
  winston: 3.19.0
  zod: 4.7.4

# `pnpm SCRIPT` installs first where needed, so that a fresh clone needs no set-up step.
verifyDepsBeforeRun: install

allowBuilds:
  dprint: true
  protobufjs: false

# Run on whatever version of pnpm was called, and keep its own packages out of the lock file.
pmOnFail: ignore
