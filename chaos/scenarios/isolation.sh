# shellcheck shell=bash disable=SC2034,SC2004 # Other files of chaos/ read the variables, and declare arrays by name.
# Sourced by chaos/run.sh: one of three application instances with embedded nodes is cut off, and still reaches its clients and the ledger.
# Both sides run new plain jobs. By default, the isolated instance overrides no cancellation, job key, limit or recurring job. With
# DecideAloneAfter = 0, it keeps running stored work instead.

# An isolated instance may start anything for this long, before it notices.
readonly NOTICE_SECONDS=10
# The limit for each wait of the clients. It is shorter than usual, because a wait that ends only with the partition would never end.
readonly ISOLATION_WAIT_SECONDS=180
readonly OVERRIDES=(stored_on_minority keyed_on_minority limited_on_minority recurring_on_minority cancelled_jobs_run limit_overlaps
  keys_run_twice stored_run_twice occurrences_run_twice wrong_answers)

means_isolation() { has_firewall; }
means_isolation_decide_alone() { has_firewall; }

cut_symmetric() { cut_apart n2 "n0 n1"; }
cut_inbound() { deafen n2 "n0 n1"; }
cut_outbound() { deafen "n0 n1" n2; }

# clients_have FILE: the script ends if the clients have failed.
clients_have() {
  [[ -e $1 ]] && return
  kill -0 "${JOB_PID[clients]}" || exit 1
  return 1
}

# dropped_packets: a node without a filter has no counter.
dropped_packets() { packets dropped "${NODES[@]}" 2>/dev/null || true; }

# isolate_n2 symmetric|inbound|outbound wait|decide-alone: one partition. Its counts are in WORK/CUT/counts.
isolate_n2() {
  local folder="$WORK/$1"
  mkdir "$folder"
  start_job clients dotnet "$CHAOS" isolation "$(servers "${NODES[@]}")" "$WORK/ledger" "$folder" "$2" "$NOTICE_SECONDS" "$PHASE" \
    "$ISOLATION_WAIT_SECONDS" >"$folder/counts"
  until_holds "the jobs are stored" clients_have "$folder/prepared"
  "cut_$1"
  touch "$folder/cut"
  fault_begins "n0 n1 | n2, $1"
  until_holds "both sides have worked" clients_have "$folder/observed"
  prove "$1_packets_dropped" "$(dropped_packets)"
  heal
  fault_ends "the network is whole again"
  await_job clients
  all_are_alive
}

# check_isolation CUT wait|decide-alone: reports every count that is wrong, and then fails if one was.
check_isolation() {
  local name count status=0
  while read -r name count; do
    if ! is_among "$name" "${OVERRIDES[@]}" || [[ $2 == decide-alone && $name == stored_on_minority ]]; then
      prove "$1_$name" "$count" || status=1
    elif [[ $2 == wait ]]; then
      prove "$1_$name" "$count" 0 0 || status=1
    else
      note "$1_$name" "$count"
    fi
  done <"$WORK/$1/counts"
  return "$status"
}

# isolate_in_turn wait|decide-alone CUT...
isolate_in_turn() {
  local name cut status=0
  NODES=(n0 n1 n2) NODE_PROGRAM="$CHAOS" NODE_ARGS=(--cluster "chaos-$$")
  if [[ $1 == decide-alone ]]; then NODE_ARGS+=(--decide-alone-after 0); fi
  for name in "${NODES[@]}"; do NODE_ENV[$name]="ERRANDS_LEDGER=$WORK/ledger"; done
  mkdir "$WORK/ledger"
  network_up
  bring_back "${NODES[@]}"
  # A new cluster would raise its level only a few seconds later.
  ask n0 level raise
  for cut in "${@:2}"; do
    isolate_n2 "$cut" "$1"
    check_isolation "$cut" "$1" || status=1
  done
  return "$status"
}

run_isolation() {
  local cuts=(symmetric inbound)
  if ((PHASE >= 4)); then cuts+=(outbound); fi
  isolate_in_turn wait "${cuts[@]}" >&2
  print_proof
}

run_isolation_decide_alone() {
  local cuts=(symmetric)
  if ((PHASE >= 4)); then cuts+=(inbound outbound); fi
  isolate_in_turn decide-alone "${cuts[@]}" >&2
  print_proof
}
