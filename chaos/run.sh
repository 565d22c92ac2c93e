#!/usr/bin/env bash
# Chaos on real processes: a cluster under load, a fault, then the check that all that was acked is there, finished, the same on every
# node, and had its effect once.
#   chaos/run.sh SCENARIO [--seconds N] [--seed N] [--without-sync]
#   chaos/run.sh --all [--seconds N]    all of them; exits 0 only if each was run and held
#   chaos/run.sh upgrade|to-tls --older COMMIT|FOLDER [--seconds N] [--seed N]
# SCENARIO: kill | kill-loop | restart-all | pause | power-loss | disk-full | disk-short | partition-symmetric | partition-majority | payments
# --seconds: how long the load goes on before the fault, during it and after it (default 8 each). kill-loop and power-loss go
# through few rounds below 4 and through many above. --seed: of what is chosen at random. --without-sync: from the start of the
# load on no sync of a node does anything (strace): power-loss, alone, must fail. It needs root, ext4 and loop devices, disk-* root
# and tmpfs, partition-* and payments root and `ip`: what they make of that they remove again. --older: an earlier version, as a commit to build or
# a folder with its swim.dll; `upgrade` goes from it to this one node by node, and back. The last line of standard output is one JSON object.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
source "$ROOT/eng/cluster.sh"
for scenario in "$ROOT"/chaos/scenarios/*.sh; do source "$scenario"; done
cd "$ROOT"

readonly CHAOS="$ROOT/chaos/Swim.Chaos/bin/Release/net10.0/swim-chaos.dll"
readonly SCENARIOS=(kill kill-loop restart-all pause power-loss disk-full disk-short partition-symmetric partition-majority payments)
readonly NODES=(n0 n1 n2 n3 n4) RATE=15
# Two private networks: one on which the nodes talk, which is cut, and one on which their clients reach them.
readonly PEER_NET=10.213.1 CLIENT_NET=10.213.0
PHASE=8 SEED=$((RANDOM * 32768 + RANDOM)) CHOSEN=() WORK='' LOAD_PID='' NETWORK='' CONSISTENCY=any
# SEALING: the nodes that write history files within seconds.
NODE_ARGS=() SEALING=() NEEDS='' WITHOUT_SYNC=0 OLDER='' HAS_BRIDGES=0

usage() { sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2; }
say() { echo "[$SECONDS s] $*" >&2; }
chaos() { dotnet "$CHAOS" "$@"; }
servers() { local name list=(); for name in "$@"; do list+=("${NODE_GRPC[$name]}"); done; (IFS=,; echo "${list[*]}"); }

while (($# > 0)); do
  case "$1" in
    --all) CHOSEN=("${SCENARIOS[@]}") ;;
    --seconds) [[ ${2:-} =~ ^[1-9][0-9]{0,3}$ ]] || usage; PHASE=$2; shift ;;
    --seed) [[ ${2:-} =~ ^[0-9]{1,9}$ ]] || usage; SEED=$2; shift ;;
    --without-sync) WITHOUT_SYNC=1 ;;
    --older)
      [[ -n ${2:-} ]] || usage
      OLDER=$2
      shift
      ;;
    upgrade | to-tls) CHOSEN+=("$1") ;;
    *) [[ " ${SCENARIOS[*]} " == *" $1 "* ]] || usage; CHOSEN+=("$1") ;;
  esac
  shift
done
((${#CHOSEN[@]} > 0)) || usage
if [[ ${CHOSEN[*]} == @(upgrade|to-tls) && -z $OLDER || ${CHOSEN[*]} != @(upgrade|to-tls) && -n $OLDER ]]; then usage; fi
if ((WITHOUT_SYNC)) && [[ ${CHOSEN[*]} != power-loss ]]; then usage; fi
if [[ -d $OLDER ]]; then
  [[ -f $OLDER/swim.dll ]] || { echo "--older: no swim.dll in '$OLDER'" >&2; exit 2; }
  OLDER="$(cd "$OLDER" && pwd)"
elif [[ -n $OLDER ]]; then
  OLDER="$(eng/older.sh "$OLDER")"
fi

# --- The network of partition-*: a namespace for each node with a leg on the peers' bridge and one on the clients'.
network_up() {
  NETWORK="swim$(($$ % 1000))"
  local i leg
  ip link set lo up
  for bridge in "${NETWORK}a" "${NETWORK}b" "${NETWORK}c"; do ip link add "$bridge" type bridge && ip link set "$bridge" up; done
  ip address add "$CLIENT_NET.254/24" dev "${NETWORK}c"
  for i in "${!NODES[@]}"; do
    ip netns add "$NETWORK-$i"
    ip -n "$NETWORK-$i" link set lo up
    for leg in p c; do ip link add "${NETWORK}$leg$i" type veth peer name "$leg" netns "$NETWORK-$i"; done
    ip -n "$NETWORK-$i" address add "$PEER_NET.$((i + 1))/24" dev p
    ip -n "$NETWORK-$i" address add "$CLIENT_NET.$((i + 1))/24" dev c
    ip -n "$NETWORK-$i" link set p up
    ip -n "$NETWORK-$i" link set c up
    ip link set "${NETWORK}p$i" master "${NETWORK}a" up
    ip link set "${NETWORK}c$i" master "${NETWORK}c" up
  done
}

network_down() {
  [[ -n $NETWORK ]] || return 0
  local i bridge
  for i in "${!NODES[@]}"; do ip netns delete "$NETWORK-$i" 2>/dev/null || true; done
  for bridge in "${NETWORK}a" "${NETWORK}b" "${NETWORK}c"; do ip link delete "$bridge" 2>/dev/null || true; done
  NETWORK=''
}

# move BRIDGE NODE...: the nodes' legs to the other peers onto that bridge.
move() {
  local bridge="$1" name
  shift
  for name in "$@"; do ip link set "${NETWORK}p${name#n}" master "$bridge"; done
}

has_network() {
  NEEDS='root, `ip` and network namespaces' HAS_BRIDGES=1
  [[ $EUID == 0 ]] && command -v ip >/dev/null && ip netns add "swim-probe-$$" 2>/dev/null && ip netns delete "swim-probe-$$"
}

# --- The cluster.
start_member() {
  local name="$1" i="${1#n}" own=()
  if [[ " ${SEALING[*]} " == *" $name "* ]]; then own=(--history-after-mib 0); fi
  if [[ -n $NETWORK ]]; then
    NODE_PREFIX=(ip netns exec "$NETWORK-$i")
    start_node "$name" "${NODE_ARGS[@]}" "${own[@]}" --bind 0.0.0.0 --advertise "$PEER_NET.$((i + 1))" --seeds "$PEER_NET.1:7400,$PEER_NET.2:7400"
    NODE_PREFIX=()
  else
    start_node "$name" "${NODE_ARGS[@]}" "${own[@]}" --bind 127.0.0.1 --grpc-port $((BASE + 10 * i)) \
      --http-port $((BASE + 10 * i + 1)) --udp-port $((BASE + 10 * i + 2)) --seeds "127.0.0.1:$BASE,127.0.0.1:$((BASE + 10))"
  fi
}

wait_member() {
  wait_ready "$1"
  if [[ -n $NETWORK ]]; then NODE_GRPC[$1]="$CLIENT_NET.$((${1#n} + 1)):7400"; fi
}

start_cluster() {
  local name
  # Small files, so that checkpoints are made, and cleaned up after, while nodes are killed.
  NODE_ARGS+=(--cluster "chaos-$$" --allow-shell --log-level warning --checkpoint-mib 1)
  if [[ -z $NETWORK ]]; then BASE="$(free_base ${#NODES[@]})"; fi
  # The first seed founds the cluster; the others find it.
  for name in "${NODES[@]}"; do start_member "$name"; done
  for name in "${NODES[@]}"; do wait_member "$name"; done
  all_are_alive
}

# all_see NAME[,NAME...] STATE [NODE...]: ms until each of the nodes (default: all) sees those members so.
all_see() {
  local name="$1" state="$2"
  shift 2
  chaos detect "$(servers "${@:-${NODES[@]}}")" "$name" "$state" $PATIENCE_SECONDS || { say "not all nodes see $name $state"; return 1; }
}

all_are_alive() { all_see "$(IFS=,; echo "${NODES[*]}")" alive >/dev/null; }

start_load() {
  dotnet "$CHAOS" load "$(servers "${NODES[@]}")" "$WORK/history" "$WORK/sink" $RATE $CONSISTENCY &
  LOAD_PID=$!
  load_goes_on
}

# load_goes_on: for --seconds; on a busy machine longer, until a second's worth of it was acked.
load_goes_on() {
  local end=$((SECONDS + PHASE))
  more_acks $RATE
  while ((SECONDS < end)); do sleep 0.1; done
}

stop_load() {
  load_goes_on
  kill -TERM "$LOAD_PID"
  wait "$LOAD_PID"
  LOAD_PID=''
}

# acks: how many workflows the load was told of so far.
acks() { grep -c '"workflow_id":"' "$WORK/history" || true; }
has_acks() { (($(acks) >= $1)); }

# more_acks COUNT: until so many more workflows were acked than now.
more_acks() { until_holds "$1 more workflows are acked" has_acks $(($(acks) + $1)); }

# store NODE DOCUMENT: submits it and prints its id. A busy node may not answer in time; the key makes it safe to ask again.
store() { until_holds "$1 takes $2" swim submit "$2" --server "${NODE_GRPC[$1]}" --key "$BASHPID-$SECONDS"; }

# succeeds NODE ID: until that node tells that the workflow succeeded.
succeeds() { until_holds "$1 tells that $2 succeeded" swim get "$2" --wait --server "${NODE_GRPC[$1]}" --timeout "${PATIENCE_SECONDS}s"; }

# --- The faults: each leaves every node running, and may set DETECT_MS. Some have functions around them: means_X is true where X can be
# run and sets NEEDS where it cannot, prepare_X comes before the cluster starts, release_X after it has ended, also if the former failed.
around() { if declare -F "$1_${2//-/_}" >/dev/null; then "$1_${2//-/_}"; fi; }

fault_kill() {
  kill_node n1
  say "killed n1"
  DETECT_MS="$(all_see n1 dead n0 n2 n3 n4)"
  load_goes_on
  start_member n1
  wait_member n1
}

fault_restart_all() {
  local name
  for name in "${NODES[@]}"; do kill_node "$name"; done
  say "killed all nodes"
  sleep 1
  for name in n3 n1 n4 n0 n2; do start_member "$name"; done
  for name in "${NODES[@]}"; do wait_member "$name"; done
}

fault_pause() {
  pause_node n2
  say "paused n2"
  DETECT_MS="$(all_see n2 dead n0 n1 n3 n4)"
  load_goes_on
  resume_node n2
}

means_partition_symmetric() { has_network; }
prepare_partition_symmetric() { network_up; }

fault_partition_symmetric() {
  move "${NETWORK}b" n3 n4
  say "cut n0 n1 n2 from n3 n4"
  DETECT_MS="$(all_see n3 dead n0 n1 n2)"
  all_see n0 dead n3 n4 >/dev/null
  load_goes_on
  move "${NETWORK}a" n3 n4
  say "joined the network again"
}

# shuffle: SHUFFLED has all nodes in an order of its own.
shuffle() {
  local i j name
  SHUFFLED=("${NODES[@]}")
  for ((i = ${#SHUFFLED[@]} - 1; i > 0; i--)); do
    j=$((RANDOM % (i + 1))) name="${SHUFFLED[i]}"
    SHUFFLED[i]="${SHUFFLED[j]}" SHUFFLED[j]="$name"
  done
}

prepare_kill_loop() { SEALING=("${NODES[@]}"); }

# Kills without end: one node, two at once, one that is killed again while it starts, all at once.
fault_kill_loop() {
  local round kind victims name rounds=$((PHASE < 4 ? 3 : 2 * PHASE)) kinds=(again two all one)
  for ((round = 0; round < rounds; round++)); do
    kind="${kinds[round % 4]}"
    shuffle
    victims=("${SHUFFLED[0]}")
    case "$kind" in two) victims=("${SHUFFLED[@]:0:2}") ;; all) victims=("${SHUFFLED[@]}") ;; esac
    sleep "0.$((RANDOM % 9 + 1))"
    kill_nodes "${victims[@]}"
    say "round $((round + 1)) of $rounds, $kind: killed ${victims[*]}"
    sleep "0.$((RANDOM % 9))"
    for name in "${victims[@]}"; do start_member "$name"; done
    if [[ $kind == again ]]; then
      sleep "0.$((RANDOM % 9))"
      kill_nodes "${victims[@]}"
      for name in "${victims[@]}"; do start_member "$name"; done
    fi
    for name in "${victims[@]}"; do wait_member "$name"; done
  done
}

# compare_owners CARD: the nodes stand still while their directories are copied, and what the copies hold is compared, past all that the
# nodes would tell of it; again until it is the same. Prints the scorecard with what came of it.
compare_owners() {
  local name looks=() status end=$((SECONDS + PATIENCE_SECONDS))
  for name in "${NODES[@]}"; do looks+=("$WORK/look/$name.json"); done
  while true; do
    rm -rf "$WORK/look"
    mkdir "$WORK/look"
    kill -STOP "${NODE_PID[@]}"
    for name in "${NODES[@]}"; do cp -rL "$WORK/$name" "$WORK/look/"; done
    kill -CONT "${NODE_PID[@]}"
    for name in "${NODES[@]}"; do swim log inspect "$WORK/look/$name" --buckets -o json >"$WORK/look/$name.json"; done
    status=0
    chaos owners "$(servers "${NODES[@]}")" "$1" "${looks[@]}" >"$WORK/total" 2>"$WORK/differences" || status=$?
    if ((status != 3 || SECONDS >= end)); then break; fi
    sleep 0.5
  done
  cat "$WORK/differences" >&2
  cat "$WORK/total"
  return "$status"
}

cleanup() {
  if [[ -n $LOAD_PID ]]; then kill -KILL "$LOAD_PID" 2>/dev/null || true; LOAD_PID=''; fi
  stop_nodes
  network_down
  if [[ -n $WORK ]]; then around release "${CHOSEN[0]}"; fi
  if [[ -n $WORK ]]; then rm -rf --one-file-system "$WORK"; WORK=''; fi
}

has_history() { compgen -G "$WORK/$1/history-*" >/dev/null; }

run_scenario() {
  local name
  WORK="$(mktemp -d)"
  mkdir "$WORK/sink"
  : >"$WORK/history"
  DETECT_MS=-1
  RANDOM=$SEED
  say "$1: starting ${#NODES[@]} nodes; --seed $SEED"
  around prepare "$1"
  start_cluster
  start_load
  for name in "${SEALING[@]}"; do until_holds "$name has a history file" has_history "$name"; done
  "fault_${1//-/_}"
  all_are_alive
  stop_load
  say "checking"
  # Where the check fails the comparison is still worth having; it keeps the failure.
  chaos check "$(servers "${NODES[@]}")" "$WORK/history" "$WORK/sink" $PATIENCE_SECONDS "$1" "$DETECT_MS" >"$WORK/card" || say "the check failed"
  compare_owners "$WORK/card"
}

finish() {
  local status=$?
  # A second Ctrl-C would leave nodes behind.
  trap '' INT TERM
  if ((status != 0)) && [[ -n $WORK ]]; then
    say "FAILED; the ends of the nodes' logs:"
    tail -n 5 "$WORK"/*.err >&2 2>/dev/null || true
    if [[ -n $NETWORK ]]; then { bridge link; ip neighbour; } >&2 || true; fi
  fi
  cleanup
}

# Several are runs of their own, one after the other: a failure of one says nothing about the next.
if ((${#CHOSEN[@]} > 1)); then
  FAILED=0
  for scenario in "${CHOSEN[@]}"; do "${BASH_SOURCE[0]}" "$scenario" --seconds "$PHASE" || FAILED=1; done
  exit $FAILED
fi

trap finish EXIT
trap 'exit 130' INT TERM
if ! around means "${CHOSEN[0]}"; then
  say "${CHOSEN[0]}: NOT RUN: it needs $NEEDS"
  echo "{\"scenario\":\"${CHOSEN[0]}\",\"ok\":false,\"not_run\":\"no $NEEDS here\"}"
  exit 77
fi
if [[ -z ${SWIM_CHAOS_ISOLATED:-} ]]; then
  scripts/swim.sh --version >&2
  say "building the load and the checks"
  dotnet build chaos/Swim.Chaos -c Release --no-restore --tl:off -nologo -v:quiet >&2
  # The bridges and the clients get a network namespace too, in which this machine's routes and firewall have no say.
  if ((HAS_BRIDGES)); then SWIM_CHAOS_ISOLATED=1 exec unshare --net chaos/run.sh "${CHOSEN[0]}" --seconds "$PHASE" --seed "$SEED"; fi
fi
run_scenario "${CHOSEN[0]}"
