# Three nodes and Prometheus, from the top of the source tree:
#
#   docker compose -f docker/compose.yaml up --build --wait
#   docker compose -f docker/compose.yaml exec n1 gossip cluster status
#   docker compose -f docker/compose.yaml exec n1 gossip token create me write
#
# That token is for your requests to http://127.0.0.1:8091 (n2: 8092, n3: 8093).
# Redis clients connect to 127.0.0.1:6379 (n2: 6380, n3: 6381), with a token as the password.
#
# Prometheus (9090) needs a token too. It reads the file for each scrape, as the user nobody:
#
#   token=$(docker compose -f docker/compose.yaml exec -T n1 gossip token create prometheus observe) &&
#       echo "$token" > docker/prometheus/token && chmod a+r docker/prometheus/token
#
# Each node keeps its data in SQLite, in its own volume. To use PostgreSQL instead, with a database for each node:
#
#   export GOSSIP_STORAGE=postgresql COMPOSE_PROFILES=postgresql GOSSIP_POSTGRES_PASSWORD=…
#
# If version 0.4 created your cluster, first read docs/operate/upgrading.md#from-04: its volumes belong to the project "docker".

name: gossip-cluster

x-container: &container
  image: gossip-cluster:0.7.0
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on:
    secret: {condition: service_completed_successfully}
  restart: unless-stopped
  # How long a stop can take: docs/operate/operating.md.
  stop_grace_period: 60s

x-environment: &environment
  GOSSIPCLUSTER__SEEDS: n1:4053,n2:4053,n3:4053
  # With an empty volume, n1 forms a new cluster only if both others know none.
  GOSSIPCLUSTER__SEEDS_TO_FORM: "3"
  GOSSIPCLUSTER__CLUSTER_NAME: compose
  GOSSIPCLUSTER__CLUSTER_SECRET_FILE: /secret/cluster-secret
  # The ports are open only to this machine. For others, use HTTPS: docs/operate/security.md.
  GOSSIPCLUSTER__HTTP_PLAIN: "on"
  GOSSIPCLUSTER__REDIS: 0.0.0.0:6379
  GOSSIPCLUSTER__STORAGE_PROVIDER: ${GOSSIP_STORAGE:-sqlite}

services:
  # Creates the cluster secret at the first start, and ends. If GOSSIP_CLUSTER_SECRET is set, it stores that secret instead.
  secret:
    <<: *container
    pull_policy: never
    entrypoint: [gossip, secret, --file, /data/cluster-secret, --from-env, GOSSIP_CLUSTER_SECRET]
    environment:
      GOSSIP_CLUSTER_SECRET: ${GOSSIP_CLUSTER_SECRET:-}
    healthcheck: {disable: true}
    network_mode: none
    volumes: ["secret:/data"]

  n1:
    <<: *node
    # Only this service builds the image. Parallel builds of one tag can fail.
    build:
      context: ..
      dockerfile: docker/Dockerfile
    environment:
      <<: *environment
      GOSSIPCLUSTER__NAME: n1
      GOSSIPCLUSTER__HTTP: http://n1:8098
      GOSSIPCLUSTER__REMOTE: n1:4053
      GOSSIPCLUSTER__STORAGE_CONNECTION_STRING: Host=postgres;Database=n1;Username=postgres;Password=${GOSSIP_POSTGRES_PASSWORD:-}
    ports: ["127.0.0.1:8091:8098", "127.0.0.1:6379:6379"]
    volumes: ["n1:/data", "secret:/secret:ro"]

  n2:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      GOSSIPCLUSTER__NAME: n2
      GOSSIPCLUSTER__HTTP: http://n2:8098
      GOSSIPCLUSTER__REMOTE: n2:4053
      GOSSIPCLUSTER__STORAGE_CONNECTION_STRING: Host=postgres;Database=n2;Username=postgres;Password=${GOSSIP_POSTGRES_PASSWORD:-}
    ports: ["127.0.0.1:8092:8098", "127.0.0.1:6380:6379"]
    volumes: ["n2:/data", "secret:/secret:ro"]

  n3:
    <<: *node
    pull_policy: never
    environment:
      <<: *environment
      GOSSIPCLUSTER__NAME: n3
      GOSSIPCLUSTER__HTTP: http://n3:8098
      GOSSIPCLUSTER__REMOTE: n3:4053
      GOSSIPCLUSTER__STORAGE_CONNECTION_STRING: Host=postgres;Database=n3;Username=postgres;Password=${GOSSIP_POSTGRES_PASSWORD:-}
    ports: ["127.0.0.1:8093:8098", "127.0.0.1:6381:6379"]
    volumes: ["n3:/data", "secret:/secret:ro"]

  # Nightly encrypted backups to S3. Its variables come from docker/.env: docs/operate/backup.md#docker-compose.
  backup:
    <<: *container
    profiles: [backup]
    pull_policy: never
    depends_on:
      secret: {condition: service_completed_successfully}
    restart: unless-stopped
    entrypoint: [/usr/bin/tini, -s, --, gossip, backup]
    command: [schedule, "${GOSSIP_BACKUP_TO:-}", "--cron=${GOSSIP_BACKUP_CRON:-0 3 * * *}", --keep-days=14, --keep-full=2]
    environment:
      GOSSIPCLUSTER_NODE: http://${GOSSIP_BACKUP_NODE:-n1}:8098
      GOSSIPCLUSTER__CLUSTER_SECRET_FILE: /secret/cluster-secret
      # The command refuses an empty key. For backups without encryption, remove this line.
      GOSSIPCLUSTER_BACKUP_KEY: ${GOSSIPCLUSTER_BACKUP_KEY:-}
      AWS_ACCESS_KEY_ID:
      AWS_SECRET_ACCESS_KEY:
      AWS_SESSION_TOKEN:
      AWS_REGION:
      AWS_ENDPOINT_URL:
      # Files wait here for their upload. /tmp is in memory.
      TMPDIR: /data
    healthcheck: {disable: true}
    volumes: ["secret:/secret:ro"]

  prometheus:
    image: prom/prometheus:v3.5.0@sha256:63805ebb8d2b3920190daf1cb14a60871b16fd38bed42b857a3182bc621f4996
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus:/etc/prometheus:ro
      - prometheus:/prometheus

  postgres:
    image: postgres:17.11-alpine@sha256:b0f9560a2de083e2cc7382e75f808c7381a32852a7ec49117deedb300e552b24
    profiles: [postgresql]
    restart: unless-stopped
    # SIGINT makes the server roll back open transactions and stop. The nodes try again.
    stop_signal: SIGINT
    environment:
      POSTGRES_PASSWORD: ${GOSSIP_POSTGRES_PASSWORD:-}
    volumes:
      - ./postgres/databases.sql:/docker-entrypoint-initdb.d/databases.sql:ro
      - postgres:/var/lib/postgresql/data

volumes:
  secret:
  n1:
  n2:
  n3:
  prometheus:
  postgres:
