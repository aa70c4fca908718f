#!/bin/sh
# Writes the zone of the pod's machine to /tmp/zone, which stays empty if the machine has none. The image has OpenSSL, but no HTTP client.
set -eu
api=/etc/holdfast/api
reply=$(printf 'GET /api/v1/nodes/%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' "$NODE_NAME" "$(cat $api/token)" |
  timeout 30 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile $api/ca.crt -verify_ip "$KUBERNETES_SERVICE_HOST" \
    -connect "[$KUBERNETES_SERVICE_HOST]:$KUBERNETES_SERVICE_PORT")
case $reply in
  'HTTP/1.'?' 200 '*) printf '%s\n' "$reply" | sed -n 's|.*"topology\.kubernetes\.io/zone": *"\([^"]*\)".*|\1|p' >/tmp/zone ;;
  *) printf 'could not read the Kubernetes node %s: %s\n' "$NODE_NAME" "$reply" >&2; exit 1 ;;
esac
