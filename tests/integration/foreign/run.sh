#!/usr/bin/env bash
# Stock clients of other languages against a live node: Python's grpcio (stubs made from protos/ by Debian's own tools), Node.js'
# @grpc/grpc-js, @msgpack/msgpack and eventsource, curl. Installs them where they are missing and this user may. Each case says ok or FAILED with its
# name; exits 0 only if every case of every client held.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
cd "$ROOT"

readonly CLUSTER=foreign CLIENTS="$ROOT/tests/integration/foreign"
need_clients python_client curl node
make_python_stubs
npm ci --prefix "$CLIENTS/node" --ignore-scripts --no-audit --no-fund --loglevel error

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
scripts/swim.sh --version
start_node foreign --cluster "$CLUSTER" --grpc-port 0 --http-port 0 --udp-port 0
wait_ready foreign
GRPC="${NODE_GRPC[foreign]}"
http_of() { sed -nE 's/^ready .*\bhttp=([^ ]+).*/\1/p' "$WORK/$1.out"; }
HTTP="$(http_of foreign)"

failed=()
# client NAME COMMAND...: runs one client; the others run whatever becomes of it.
client() {
  local name="$1"
  shift
  "$@" || failed+=("$name")
}

client grpcio python_client client.py "$GRPC" "$(node "$CLIENTS/node/cluster-id.js" $CLUSTER)"
client curl timeout 120 "$CLIENTS/curl/client.sh" "$HTTP"
# A cluster of its own, whose second node finds nobody until the client leads it to the first.
base="$(free_base 1)"
start_node early --cluster events --grpc-port 0 --http-port 0 --udp-port 0
start_node late --cluster events --grpc-port "$base" --http-port $((base + 1)) --udp-port $((base + 2)) --seeds "127.0.0.1:$((base + 3))"
start_node closed --tls on --grpc-port 0 --http-port 0 --udp-port 0 --checkpoint-mib 1
wait_ready early
client eventsource timeout 240 node "$CLIENTS/node/events.js" "127.0.0.1:$((base + 1))" "$(http_of early)" "${NODE_GRPC[early]}" $((base + 3))
wait_ready closed
swim token user foreign --may submit --data "$WORK/closed" >"$WORK/token"
proof=("$WORK/closed/ca.pem" "$WORK/token")
client grpcio-tls python_client with_token.py "${NODE_GRPC[closed]##*:}" "${proof[@]}"
client node-tls timeout 120 node "$CLIENTS/node/with-token.js" "${NODE_GRPC[closed]##*:}" "${proof[@]}"
client curl-tls timeout 120 "$CLIENTS/curl/with-token.sh" "$(http_of closed | cut -d: -f2)" "${proof[@]}"
# Last: it makes itself known to the node as a member.
client node timeout 120 node "$CLIENTS/node/client.js" "$GRPC" $CLUSTER "$WORK/foreign"

if ((${#failed[@]} > 0)); then
  echo "foreign clients: cases of ${failed[*]} failed, see FAILED above" >&2
  exit 1
fi
echo "foreign clients: every case holds"
