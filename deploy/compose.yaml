# Three nodes on one machine: GOSSIP_KEYS=$(openssl rand -base64 32) docker compose up --build
services:
  gossip:
    build: .
    deploy:
      replicas: 3
    environment:
      # the name resolves to the addresses of all three containers
      GOSSIP_SEEDS: gossip:7946
      GOSSIP_KEYS: ${GOSSIP_KEYS:?make a key with openssl rand -base64 32}
    # longer than the leave of a node, which takes at most 5 s
    stop_grace_period: 15s
    healthcheck:
      test: ["CMD", "node", "-e", "fetch('http://127.0.0.1:8080/live').then((r) => process.exit(r.ok ? 0 : 1))"]
      interval: 10s
