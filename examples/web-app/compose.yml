# CLUSTER_SECRET=$(openssl rand -base64 32) docker compose up --build
name: box-office

services:
  app:
    build: .
    deploy:
      replicas: 3
    environment:
      # The name of a service has the address of each of its containers.
      PEERS: dns:app
      EXPECTED_COPIES: 3
      CLUSTER_SECRET: ${CLUSTER_SECRET:?all copies need the same secret}
    # Only the app's own port is published; the one between the copies stays in the network.
    ports: ["127.0.0.1:3001-3009:3000"]
    init: true
    # A copy that stops hands over first.
    stop_grace_period: 40s
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:3000/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      start_period: 30s
