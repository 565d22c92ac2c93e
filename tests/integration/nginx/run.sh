#!/usr/bin/env bash
# Tests docs/operations/reverse-proxy.md: its nginx configuration runs in front of a node with TLS, with only addresses and
# paths replaced, and swim, curl and a client and a worker in Python go through it. Uses Debian's nginx; where that is not installed,
# unpacks it into artifacts/. It runs as one process of this user, on loopback, and writes only to a temporary folder.
# Exit code 0: all of that held. 77: NOT RUN, there can be no nginx here. Anything else: it ran and failed.
# shellcheck source-path=SCRIPTDIR/../../..
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/tests/integration/nginx/nginx.sh"
cd "$ROOT"

need_nginx
command -v openssl >/dev/null || no_nginx "there is no openssl to make its certificate"
need_clients python_client curl
make_python_stubs
scripts/swim.sh --version

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
trap 'exit 130' INT TERM
die() {
  echo "nginx: $*" >&2
  tail -n 20 "$WORK/nginx.log" >&2
  exit 1
}

# expect CASE PATTERN COMMAND...: what the command prints matches, whatever its exit code.
expect() {
  local said
  said="$("${@:3}" 2>&1)" || true
  [[ $said =~ $2 ]] || die "$1: ${said:0:2000}"
  echo "ok: $1"
}

start_node n --tls on --grpc-port 0 --http-port 0 --udp-port 0
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout "$WORK/site.key" -out "$WORK/site.pem" 2>"$WORK/nginx.log" || die "no certificate can be made"
wait_ready n
cp "$WORK/n/ca.pem" "$WORK/swim-ca.pem"
SWIM_TOKEN="$(swim token user ada --may admin --data "$WORK/n" 2>/dev/null)"
export SWIM_TOKEN

BASE="$(free_base 1)"
readonly WEB="$BASE" GRPC=$((BASE + 1)) TCP=$((BASE + 2))
OWN_FILES="access_log off;"
for kind in client_body proxy fastcgi uwsgi scgi; do OWN_FILES+=" ${kind}_temp_path $WORK/$kind;"; done
# shellcheck disable=SC2016 # The backticks are those of Markdown.
sed -n '/^```nginx$/,/^```$/p' docs/operations/reverse-proxy.md | sed -e '1d;$d' \
  -e "s|modules/|$(nginx_modules)/|; s|/etc/nginx/tls|$WORK|; s|^http {|& $OWN_FILES|" \
  -e "s|alpha:7400|${NODE_GRPC[n]}|; s|alpha:7401|$(sed -nE 's/^ready .*\bhttp=([^ ]+).*/\1/p' "$WORK/n.out")|" \
  -e "s|listen 443|listen 127.0.0.1:$WEB|; s|listen 8400|listen 127.0.0.1:$GRPC|; s|listen 9400|listen 127.0.0.1:$TCP|" \
  >"$WORK/nginx.conf"
if grep -P '^\s*listen (?!127\.0\.0\.1:)|alpha' "$WORK/nginx.conf"; then die "the manual has an address that is not replaced here"; fi

nginx -p "$WORK" -c nginx.conf -e "$WORK/nginx.log" -g "daemon off; master_process off; pid nginx.pid; error_log nginx.log;" &
NODE_PID["nginx"]=$!
listens() {
  kill -0 "${NODE_PID[nginx]}" 2>/dev/null || die "it does not start"
  is_taken "$WEB" && is_taken "$GRPC" && is_taken "$TCP"
}
until_holds "nginx listens" listens

# --- gRPC, where nginx ends TLS and where it passes TCP through.
python_client behind_nginx.py "localhost:$GRPC" "$WORK/site.pem" || die "grpcio does not pass"
expect "swim runs a workflow" SUCCEEDED swim run samples/hello.yaml --server "127.0.0.1:$TCP" --timeout 60s
expect "swim names a proxy that ends TLS" "If a proxy ends TLS" swim status --server "127.0.0.1:$GRPC" --timeout 60s

# --- HTTP.
readonly SITE="https://localhost:$WEB" BEARER="Authorization: Bearer $SWIM_TOKEN"
web() { curl --silent --show-error --no-buffer --max-time 60 --noproxy '*' --cacert "$WORK/site.pem" "$@"; }

ID="$(web -H "$BEARER" -H 'Content-Type: application/yaml' -d 'tasks: [{ id: a, wait_for: { event: go } }]' "$SITE/v1/workflows" |
  "$PYTHON" -c 'import json, sys; print(json.load(sys.stdin)["workflow_id"])')"
web -H "$BEARER" "$SITE/v1/workflows/$ID/watch" >"$WORK/events" &
WATCH=$!
# The workflow goes on only after the first event, which so cannot have been held back until the end.
has_snapshot() { grep -qs '^event: snapshot' "$WORK/events" || ! kill -0 "$WATCH" 2>/dev/null; }
until_holds "the first event arrives" has_snapshot
swim signal "$ID" go --server "127.0.0.1:$TCP" >/dev/null
wait "$WATCH" || die "the events do not arrive one by one"
expect "server-sent events arrive as they happen" 'event: snapshot.*event: delta.*WORKFLOW_STATE_SUCCEEDED' cat "$WORK/events"

expect "the login form takes a token" '^303$' \
  web -H "Origin: $SITE" --data-urlencode "token=$SWIM_TOKEN" --cookie-jar "$WORK/cookies" --write-out '%{http_code}' "$SITE/login"
expect "its cookie opens the overview" 'Log out' web --cookie "$WORK/cookies" "$SITE/"
echo "nginx: the manual's configuration holds"
