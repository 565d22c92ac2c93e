# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: workflow methods charge with the run's time and a step's random result, wait, and then ship or refund. Each fault
# strikes while a wave of them is under way. Afterwards all have ended, and the ledger has one key for each effect.

CHECKOUTS='' CHECKOUT_RUNS=0 WAVE=0 WAVES=0

means_methods() {
  has_network || return
  NEEDS=curl
  command -v curl >/dev/null
}

means_methods_pods() { has_pod_means; }

# entries KIND: how many effects of that kind the ledger has.
entries() { find "$CHECKOUTS/ledger" -name "*.$1" | wc -l; }
has_entries() { (($(entries "$1") >= $2)); }

# start_till NAME NODE...: a worker, which connects to any of these.
start_till() { start_job "$1" dotnet "$CHAOS" till "$(servers "${@:2}")" "$CHECKOUTS/ledger"; }

# start_checkouts NAME WAVES: two workers, and the customers.
start_checkouts() {
  CHECKOUTS="$WORK/$1" CHECKOUT_RUNS=$((PHASE < 4 ? 70 : 200)) WAVE=0 WAVES=$2
  mkdir -p "$CHECKOUTS/ledger"
  start_till first-till "${SERVING[@]}"
  start_till second-till "${SERVING[@]}"
  start_job customers dotnet "$CHAOS" checkouts "$(servers "${SERVING[@]}")" "$CHECKOUTS" "$CHECKOUT_RUNS" "$WAVES" "$PATIENCE_SECONDS"
}

begin_wave() {
  WAVE=$((WAVE + 1))
  touch "$CHECKOUTS/wave-$WAVE"
}

# amid_wave: returns when the earlier runs have been charged, and a third of the next wave has had its first step.
amid_wave() {
  local before=$(((WAVE * CHECKOUT_RUNS + WAVES - 1) / WAVES))
  until_holds "$before orders are charged" has_entries charged "$before"
  begin_wave
  until_holds "wave $WAVE is under way" has_entries quoted $((before + CHECKOUT_RUNS / WAVES / 3))
}

# has_struck WHAT: comes right after a fault, and fails unless that has met open runs.
has_struck() {
  local charged quoted ended
  charged="$(entries charged)" quoted="$(entries quoted)" ended=$(($(entries shipped) + $(entries refunded)))
  fault_begins "$1: $((quoted - ended)) runs are open, $((quoted - charged)) of them before their charge"
  echo "$((quoted - ended)) $((quoted - charged))" >>"$CHECKOUTS/struck"
  ((quoted > ended))
}

check_checkouts() {
  prove_checkouts
  kill_jobs
}

# Lets the remaining runs finish, and compares them with the ledger.
prove_checkouts() {
  local name="${CHECKOUTS##*/}"
  fault_ends "checking $CHECKOUT_RUNS runs"
  begin_wave
  await_job customers
  prove "${name}_charges" "$(entries charged)" "$CHECKOUT_RUNS" "$CHECKOUT_RUNS"
  prove "${name}_refunds" "$(entries refunded)"
  prove "${name}_faults" "$(wc -l <"$CHECKOUTS/struck")"
  prove "${name}_open_at_faults" "$(awk '{ sum += $1 } END { print sum }' "$CHECKOUTS/struck")"
  note "${name}_uncharged_at_faults" "$(awk '{ sum += $2 } END { print sum }' "$CHECKOUTS/struck")"
}

bring_back() {
  local name
  for name in "$@"; do start_member "$name"; done
  for name in "$@"; do wait_member "$name"; done
  all_are_alive
}

# A further wave comes while a member is out of reach. Two of three go on with it, and one of two says that it waits.
wave_without() {
  local others before
  mapfile -t others < <(all_but "$1")
  if ((${#NODES[@]} == 3)); then all_see "$1" dead "${others[@]}" >/dev/null; fi
  before="$(entries charged)"
  begin_wave
  case ${#NODES[@]} in
    2) until_holds "${others[0]} says that runs wait" metric_is "${others[0]}" swim_methods_without_quorum -gt 0 ;;
    3) until_holds "the majority goes on" has_entries charged $((before + 1)) ;;
  esac
}

kill_one_amid_runs() {
  shuffle "${NODES[@]}"
  amid_wave
  kill_node "${SHUFFLED[0]}"
  has_struck "${SHUFFLED[0]} is killed"
  wave_without "${SHUFFLED[0]}"
  bring_back "${SHUFFLED[0]}"
}

# The worker's successor has to replay the journals.
kill_all_amid_runs() {
  amid_wave
  kill -KILL "${JOB_PID[first-till]}"
  kill_nodes "${NODES[@]}"
  has_struck "all nodes and a worker are killed"
  await_job first-till 2>/dev/null || true
  start_till first-till "${SERVING[@]}"
  bring_back "${NODES[@]}"
}

restart_amid_runs() {
  amid_wave
  has_struck "$1 restarts"
  stop_member "$1"
  bring_back "$1"
}

# Both workers may have moved to the node that is cut off, and would stay there. So the other side gets one of its own.
cut_amid_runs() {
  start_till third-till "${NODES[0]}"
  amid_wave
  move "${NETWORK}b" "$1"
  has_struck "$1 is cut off"
  wave_without "$1"
  move "${NETWORK}a" "$1"
  all_are_alive
}

# methods_on NAME NODE...: a new cluster of these nodes, under all faults.
methods_on() {
  local name
  NODES=("${@:2}") SERVING=("${@:2}") NODE_ARGS=()
  if ((${#NODES[@]} == 1)); then NODE_ARGS=(--bootstrap); fi
  say "a cluster of $1"
  start_cluster
  start_checkouts "$1" $((3 + ${#NODES[@]} + (${#NODES[@]} > 1 ? 2 : 0)))
  kill_one_amid_runs
  if ((${#NODES[@]} > 1)); then cut_amid_runs "${NODES[-1]}"; fi
  for name in "${NODES[@]}"; do restart_amid_runs "$name"; done
  kill_all_amid_runs
  check_checkouts
  kill_nodes "${NODES[@]}"
  for name in "${NODES[@]}"; do rm -rf "${WORK:?}/$name"; done
}

run_methods() {
  NODES=(n0 n1 n2)
  network_up
  if ((PHASE >= 4)); then
    methods_on one n0 >&2
    methods_on two n0 n1 >&2
  fi
  methods_on three n0 n1 n2 >&2
  print_proof
}

# Two rollouts replace every owner of each run twice. As in Kubernetes, the next pod starts while the last one still terminates.
roll_amid_runs() {
  local round
  for round in 1 2 3 4 5 6; do
    add_pod
    await_started "${NODES[-1]}"
    begin_wave
    await_pods "${NODES[-1]}"
    amid_wave
    terminate_pod "${NODES[0]}"
    has_struck "${NODES[-1]} replaces ${NODES[0]}"
    NODES=("${NODES[@]:1}")
  done
  until_holds "the old pods have ended" none_terminates
}

run_methods_pods() {
  {
    prepare_pods_ephemeral_node
    start_pods
    start_checkouts pods 13
    roll_amid_runs
    amid_wave
    has_struck "a machine is about to be lost"
    lose_machine
    check_checkouts
  } >&2
  print_proof
}
