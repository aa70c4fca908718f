# Three Holdfast nodes on one machine. The cluster keeps serving while one of them is down.
# Other services reach any node at holdfast:6379. This machine reaches the nodes at localhost:6379, 6380 and 6381.
#   (umask 077; echo "HOLDFAST_PASSWORD=$(openssl rand -hex 32)" >.env)
#   docker compose -f three-nodes.yaml up --wait
# To require TLS, also set HOLDFAST_TLS_DIR to the path of a directory with tls.crt and tls.key, which user 1654 can read.
name: holdfast-cluster

x-node: &node
  image: ${HOLDFAST_IMAGE:-holdfast:0.5.0}
  # The password goes through standard input, because other users can see command lines. Each byte is escaped, so any text works.
  command:
    - sh
    - -c
    - |
      escaped=$$(printf %s "$$HOLDFAST_SECRET" | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
      exec holdfast server - <<END
      requirepass "$$escaped"
      END
  networks:
    default:
      aliases: [holdfast]
  healthcheck:
    test: [CMD, holdfast, health, --serving]
    interval: 5s
    timeout: 6s
    start_period: 5m
  mem_limit: 2g # Keys and values get up to half.
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-settings: &settings
  HOLDFAST_BIND: "::"
  HOLDFAST_PORT: 6379
  HOLDFAST_PEERS: node0:6379,node1:6379,node2:6379
  HOLDFAST_ALLOWED_HOSTS: holdfast
  HOLDFAST_CLUSTER_SECRET_FILE: /secrets/cluster-secret # The first node to start creates it.
  HOLDFAST_TLS: ${HOLDFAST_TLS_DIR:+require}
  HOLDFAST_TLS_CERT: ${HOLDFAST_TLS_DIR:+/tls/tls.crt}
  HOLDFAST_TLS_KEY: ${HOLDFAST_TLS_DIR:+/tls/tls.key}
  # For the command above, and for holdfast and redis-cli in 'docker compose exec'.
  HOLDFAST_ENDPOINT: localhost:6379
  HOLDFAST_USER: default
  HOLDFAST_SECRET: ${HOLDFAST_PASSWORD:?choose a password}
  REDISCLI_AUTH: ${HOLDFAST_PASSWORD}

services:
  node0:
    <<: *node
    environment: { <<: *settings, HOLDFAST_ID: 0, HOLDFAST_ADVERTISE: "node0:6379" }
    ports: ["127.0.0.1:6379:6379"]
    volumes: ["data0:/data", "secrets:/secrets", "${HOLDFAST_TLS_DIR:-no-tls}:/tls:ro"]
  node1:
    <<: *node
    environment: { <<: *settings, HOLDFAST_ID: 1, HOLDFAST_ADVERTISE: "node1:6379" }
    ports: ["127.0.0.1:6380:6379"]
    volumes: ["data1:/data", "secrets:/secrets", "${HOLDFAST_TLS_DIR:-no-tls}:/tls:ro"]
  node2:
    <<: *node
    environment: { <<: *settings, HOLDFAST_ID: 2, HOLDFAST_ADVERTISE: "node2:6379" }
    ports: ["127.0.0.1:6381:6379"]
    volumes: ["data2:/data", "secrets:/secrets", "${HOLDFAST_TLS_DIR:-no-tls}:/tls:ro"]

volumes:
  data0:
  data1:
  data2:
  secrets:
  no-tls:
