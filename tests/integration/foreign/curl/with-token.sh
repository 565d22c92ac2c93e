#!/usr/bin/env bash
# curl against a node with --tls on. Usage: with-token.sh HTTP_PORT ROOT_FILE TOKEN_FILE
set -euo pipefail
readonly PORT="$1" ROOT_FILE="$2" BEARER="Authorization: Bearer $(<"$3")"

# expect CASE PATTERN ARGS...: the body and the status after it match.
expect() {
  local said
  said="$(curl --silent --show-error --noproxy '*' --cacert "$ROOT_FILE" --write-out ' %{http_code}' "${@:3}" 2>&1)" || true
  [[ $said =~ $2 ]] || { echo "FAILED curl $1: $said" >&2; exit 1; }
  echo "ok: curl: $1"
}

for host in localhost 127.0.0.1; do expect "by TLS at $host" 'swim_open 0.* 200$' -H "$BEARER" "https://$host:$PORT/metrics"; done
expect "without a token" 'TOKEN_REQUIRED.* 401$' "https://localhost:$PORT/metrics"
expect "beyond its role" 'the role operate.* 403$' -H "$BEARER" -X POST "https://localhost:$PORT/v1/cluster/members/x/remove"
expect "in the clear" 'Get a token.* 403$' -H "$BEARER" "http://localhost:$PORT/metrics"
expect "as a probe" '^ok.* 200$' "http://localhost:$PORT/readyz"
