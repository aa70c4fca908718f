# One Holdfast node. Other services reach it at holdfast:6379, and this machine at localhost:6379.
#   (umask 077; echo "HOLDFAST_PASSWORD=$(openssl rand -hex 32)" >.env)
#   docker compose -f one-node.yaml up --wait
# To require TLS, also set HOLDFAST_TLS_DIR to the path of a directory with tls.crt and tls.key, which user 1654 can read.
name: holdfast

services:
  holdfast:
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
    environment:
      HOLDFAST_BIND: "::"
      HOLDFAST_PORT: 6379
      HOLDFAST_ADVERTISE: holdfast:6379
      HOLDFAST_TLS: ${HOLDFAST_TLS_DIR:+require}
      HOLDFAST_TLS_CERT: ${HOLDFAST_TLS_DIR:+/tls/tls.crt}
      HOLDFAST_TLS_KEY: ${HOLDFAST_TLS_DIR:+/tls/tls.key}
      # For the command above, and for holdfast and redis-cli in 'docker compose exec'.
      HOLDFAST_ENDPOINT: localhost:6379
      HOLDFAST_USER: default
      HOLDFAST_SECRET: ${HOLDFAST_PASSWORD:?choose a password}
      REDISCLI_AUTH: ${HOLDFAST_PASSWORD}
    ports: ["127.0.0.1:6379:6379"]
    volumes:
      - data:/data
      - ${HOLDFAST_TLS_DIR:-no-tls}:/tls:ro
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

volumes:
  data:
  no-tls:
