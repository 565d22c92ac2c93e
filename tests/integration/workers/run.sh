#!/usr/bin/env bash
# The workers of samples/workers, in C#, Python and JavaScript, as processes beside three nodes. Each runs an order and a declined one, loses
# its node in the middle of a charge, and is killed in the middle of another. This runs first without TLS, and then with it.
# Exits 0 only if each order was charged once.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/typescript.sh"
cd "$ROOT"

readonly SHOP=samples/workers
need_clients python_client node
build_typescript
npm install --prefix "$SHOP" --no-package-lock --ignore-scripts --no-audit --no-fund --loglevel error
scripts/swim.sh --version
build_project "$SHOP/Worker"

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
export LEDGER="$WORK/ledger"
BASE="$(free_base 3)"
readonly SERVERS=("127.0.0.1:$BASE" "127.0.0.1:$((BASE + 10))" "127.0.0.1:$((BASE + 20))")
export SWIM_SERVER="${SERVERS[0]},${SERVERS[1]},${SERVERS[2]}"
unset SWIM_TOKEN SWIM_TOKEN_FILE SWIM_CA_FILE SWIM_KEYS_FILE
mode="no TLS" node_options=() worker_variables=()

fail() { echo "workers: $language, $mode: $1" >&2; tail -n 20 "$WORK/worker.log" >&2; exit 1; }
# says TEXT COMMAND...: whether the command prints the text, whatever its exit code.
says() { [[ "$("${@:2}" 2>&1)" == *"$1"* ]]; }
expect() { says "$@" || fail "'${*:2}' does not say '$1': $("${@:2}" 2>&1)"; }

start_member() {
  local port=$((BASE + 10 * ${1#n}))
  start_node "$1" --cluster "workers-$$" --grpc-port "$port" --http-port $((port + 1)) --udp-port $((port + 2)) --seeds "$SWIM_SERVER" \
    --bootstrap "${node_options[@]}"
  wait_ready "$1"
}
all_are_up() { for server in "${SERVERS[@]}"; do sees_alive "$server" 3 || return; done; }

start_worker() {
  local command
  case "$language" in
    csharp) command=(dotnet "$SHOP/Worker/bin/Release/net10.0/shop-worker.dll" "${SERVERS[@]}") ;;
    python) command=(env PYTHONPATH=src/python/src PYTHONDONTWRITEBYTECODE=1 "$PYTHON" "$SHOP/worker.py") ;;
    javascript) command=(node "$SHOP/worker.js") ;;
  esac
  env -u SWIM_KEYS_FILE "${worker_variables[@]}" "${command[@]}" >>"$WORK/worker.log" 2>&1 &
  NODE_PID[worker]=$!
}

# Submits an order, and returns once its charge is booked and waits for the bank. Sets order.
begin_order() {
  rm -rf "$LEDGER"
  mkdir "$LEDGER"
  touch "$LEDGER/hold"
  order="$(swim submit "$SHOP/order.yaml" --input "@$SHOP/order.json" 2>>"$WORK/worker.log")"
  until_holds "the charge shows its progress" says "50% waiting for the bank" swim get "$order"
  until_holds "the charge shows its log" says "Charging 19.99" swim logs "$order" charge
}

# end_order ATTEMPTS WHAT
end_order() {
  rm "$LEDGER/hold"
  expect "parcel-book is on its way" swim get "$order" --wait --timeout "${PATIENCE_SECONDS}s"
  expect "attempt $1 succeeded" swim logs "$order" charge
  expect "Charging 19.99" swim logs "$order" charge --attempt 1
  [[ "$(cat "$LEDGER"/*.charge | wc -l)" == 1 ]] || fail "the ledger has not one charge"
  echo "workers: $language, $mode: $2: one charge, attempts: $1"
}

executor() { swim get "$order" | awk '$1 == "charge" { print $3 }'; }
has_left() { [[ "$(executor)" != "$1" ]]; }

run_round() {
  for name in n0 n1 n2; do start_member "$name"; done
  for language in csharp python javascript; do
    until_holds "three nodes are up" all_are_up
    start_worker
    expect CARD_DECLINED swim run "$SHOP/order.yaml" --input "$(sed s/4242/declined/ "$SHOP/order.json")" --timeout "${PATIENCE_SECONDS}s"
    expect "attempt 1 ended" swim logs @latest charge

    begin_order
    lost="$(executor)"
    kill_node "$lost"
    until_holds "the charge moves to another node" has_left "$lost"
    end_order 1 "its node was killed"
    start_member "$lost"

    begin_order
    kill_node worker
    start_worker
    end_order 2 "it was killed"

    kill -TERM "${NODE_PID[worker]}"
    wait "${NODE_PID[worker]}" || fail "it does not end in order"
    unset "NODE_PID[worker]"
  done
  stop_nodes
  rm -rf "$WORK"/n[012]
}

run_round

# The swim command uses the keys file. Workers get only a token.
(umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
export SWIM_KEYS_FILE="$WORK/keys"
swim token user shop --may serve=shop --server "$SWIM_SERVER" >"$WORK/token"
mode=TLS node_options=(--tls on --keys-file "$SWIM_KEYS_FILE") worker_variables=(SWIM_TOKEN_FILE="$WORK/token")
run_round
echo "workers: ok"
