#!/bin/sh
# Writes the zone of the pod's machine to /tmp/zone, which stays empty if the machine has none. The image has OpenSSL, but no HTTP client.
set -eu
api=/etc/holdfast/api
host=$KUBERNETES_SERVICE_HOST
case $host in
  *:*) set -- -verify_ip "$host" -connect "[$host]:$KUBERNETES_SERVICE_PORT" ;;
  *[!0-9.]*) set -- -verify_hostname "$host" -servername "$host" -connect "$host:$KUBERNETES_SERVICE_PORT" ;;
  *) set -- -verify_ip "$host" -connect "$host:$KUBERNETES_SERVICE_PORT" ;;
esac
reply=$(printf 'GET /api/v1/nodes/%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' "$NODE_NAME" "$(cat $api/token)" |
  timeout 30 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile $api/ca.crt "$@")
case $reply in
  'HTTP/1.'?' 200 '*) printf '%s\n' "$reply" | sed -n 's|.*"topology\.kubernetes\.io/zone": *"\([^"]*\)".*|\1|p' >/tmp/zone ;;
  *) printf 'could not read the Kubernetes node %s: %s\n' "$NODE_NAME" "$reply" >&2; exit 1 ;;
esac
