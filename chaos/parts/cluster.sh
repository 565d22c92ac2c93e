# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: starts the nodes, and asks how they see each other.

NODES=(n0 n1 n2 n3 n4)
# NODE_ARGS: options of all nodes. SEALING: the nodes that write history files within seconds. PORTS_FOR: the most nodes that will run.
NODE_ARGS=() SEALING=() PORTS_FOR=${#NODES[@]}
# The function that starts them.
START_CLUSTER=start_cluster
# By node: words NAME=VALUE for its environment; options of its own; where its HTTP port is reached.
declare -A NODE_ENV=() OWN_ARGS=() NODE_HTTP=()

# servers NODE...: their gRPC addresses, with commas.
servers() {
  local name list=()
  for name in "$@"; do list+=("${NODE_GRPC[$name]}"); done
  commas "${list[@]}"
}

# all_but NODE...: the other nodes, one a line.
all_but() {
  local name
  for name in "${NODES[@]}"; do
    is_among "$name" "$@" || echo "$name"
  done
}

start_member() {
  local name="$1" i="${1#n}" own variables
  read -ra own <<<"${OWN_ARGS[$name]:-}"
  read -ra variables <<<"${NODE_ENV[$name]:-}"
  if is_among "$name" "${SEALING[@]}"; then own+=(--history-after-mib 0); fi
  NODE_PREFIX=(env "${variables[@]}")
  if [[ -n $NETWORK ]]; then
    # A scenario's own --tls takes precedence.
    NODE_PREFIX=(ip netns exec "$NETWORK-$i" env SWIM_TLS=off "${variables[@]}")
    NODE_HTTP[$name]="$CLIENT_NET.$((i + 1)):7401"
    own+=(--bind 0.0.0.0 --advertise "$PEER_NET.$((i + 1))" --seeds "$PEER_NET.1:7400,$PEER_NET.2:7400")
  else
    NODE_HTTP[$name]="127.0.0.1:$((BASE + 10 * i + 1))"
    own+=(--bind 127.0.0.1 --grpc-port $((BASE + 10 * i)) --http-port $((BASE + 10 * i + 1)) --udp-port $((BASE + 10 * i + 2)))
    own+=(--seeds "127.0.0.1:$BASE,127.0.0.1:$((BASE + 10))")
  fi
  start_node "$name" "${NODE_ARGS[@]}" "${own[@]}"
}

wait_member() {
  wait_ready "$1"
  if [[ -n $NETWORK ]]; then NODE_GRPC[$1]="$CLIENT_NET.$((${1#n} + 1)):7400"; fi
}

# stop_member NODE: in order.
stop_member() {
  kill -TERM "${NODE_PID[$1]}"
  until_holds "$1 stops" has_ended "$1" || return
  wait "${NODE_PID[$1]}" 2>/dev/null || true
  unset "NODE_PID[$1]"
}

has_ended() { ! kill -0 "${NODE_PID[$1]}" 2>/dev/null; }

# restart_member NODE: in order, with the options and the environment that it has by now.
restart_member() {
  stop_member "$1"
  start_member "$1"
  wait_member "$1"
}

start_cluster() {
  local name
  # Small files, so that checkpoints are made, and cleaned up after, while nodes are killed.
  NODE_ARGS+=(--cluster "chaos-$$" --allow-shell --log-level warning --checkpoint-mib 1)
  if [[ -z $NETWORK ]]; then BASE="$(free_base "$PORTS_FOR")"; fi
  # The first seed founds the cluster; the others find it.
  for name in "${NODES[@]}"; do start_member "$name"; done
  for name in "${NODES[@]}"; do wait_member "$name"; done
  all_are_alive
}

# all_see NAME[,NAME...] STATE [NODE...]: ms until each of the nodes (default: all) sees those members so.
all_see() {
  local name="$1" state="$2"
  shift 2
  chaos detect "$(servers "${@:-${NODES[@]}}")" "$name" "$state" "$PATIENCE_SECONDS" || { say "not all nodes see $name $state"; return 1; }
}

all_are_alive() { all_see "$(commas "${NODES[@]}")" alive >/dev/null; }

has_history() { compgen -G "$WORK/$1/history-*" >/dev/null; }

await_history_files() {
  local name
  for name in "${SEALING[@]}"; do until_holds "$name has a history file" has_history "$name"; done
}

# shuffle WORD...: SHUFFLED has them in an order of its own.
shuffle() {
  local i j name
  SHUFFLED=("$@")
  for ((i = ${#SHUFFLED[@]} - 1; i > 0; i--)); do
    j=$((RANDOM % (i + 1))) name="${SHUFFLED[i]}"
    SHUFFLED[i]="${SHUFFLED[j]}" SHUFFLED[j]="$name"
  done
}

show_logs() {
  say "FAILED; the ends of the nodes' logs:"
  if ((IN_CONTAINERS)); then compose logs --tail 5 >&2 || true; fi
  tail -n 5 "$WORK"/*.err >&2 2>/dev/null || true
  if [[ -n $NETWORK ]]; then { bridge link && ip neighbour; } >&2 || true; fi
}
