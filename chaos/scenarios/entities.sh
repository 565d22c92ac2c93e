# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: account entities take deposits on three application instances with embedded nodes, while instances are killed,
# cut off and upgraded to a second version of the workflow. No deposit is lost, doubled or reordered, and every balance is exact.

# Each of the seven faults has one wave of deposits when it begins and one when it ends. Two more follow the last fault.
readonly DEPOSIT_WAVES=16
DEPOSITS_PER_WAVE=0

means_entities() { has_network; }

# deposits begun|finished
deposits() { stat -c %s "$CHECKOUTS/$1"; }

has_deposits() {
  kill -0 "${JOB_PID[depositors]}" || exit 1
  (($(deposits finished) >= $1))
}

# amid_deposits: begins a wave, and returns when a quarter of it has finished.
amid_deposits() {
  begin_wave
  until_holds "wave $WAVE is in progress" has_deposits $(((WAVE - 1) * DEPOSITS_PER_WAVE + DEPOSITS_PER_WAVE / 4))
}

strike_deposits() {
  local finished open
  amid_deposits
  finished="$(deposits finished)"
  open=$(($(deposits begun) - finished))
  echo "$open" >>"$CHECKOUTS/struck"
  fault_begins "$1: $finished deposits have finished, and $open are in progress"
}

kill_amid_deposits() {
  strike_deposits "kill -9 of $*"
  kill_nodes "$@"
  if (($# < ${#NODES[@]})); then amid_deposits; else begin_wave; fi
  bring_back "$@"
}

cut_amid_deposits() {
  local others
  mapfile -t others < <(all_but "$1")
  strike_deposits "$1 is cut off"
  move "${NETWORK}b" "$1"
  all_see "$1" dead "${others[@]}" >/dev/null
  amid_deposits
  move "${NETWORK}a" "$1"
  all_are_alive
}

upgrade_amid_deposits() {
  strike_deposits "$1 restarts with version 2"
  stop_member "$1"
  NODE_ENV[$1]=ACCOUNT_VERSION=2
  begin_wave
  bring_back "$1"
}

# run_deposits PROGRAM FAULTS: starts three instances of that program, and checks the deposits that they take while the function FAULTS runs.
run_deposits() {
  local name count accounts=$((PHASE < 4 ? 10 : 100))
  NODES=(n0 n1 n2) SEALING=(n0 n1) NODE_PROGRAM="$1" NODE_ARGS=(--cluster "chaos-$$" --checkpoint-mib 1)
  CHECKOUTS="$WORK/deposits" DEPOSITS_PER_WAVE=$((accounts * 200 / DEPOSIT_WAVES))
  mkdir "$CHECKOUTS"
  touch "$CHECKOUTS"/{begun,finished}
  network_up
  bring_back "${NODES[@]}"
  start_job depositors dotnet "$CHAOS" deposits "$(servers "${NODES[@]}")" "$CHECKOUTS" "$accounts" "$DEPOSIT_WAVES" \
    "$DEPOSITS_PER_WAVE" "$PATIENCE_SECONDS" >"$CHECKOUTS/counts"
  shuffle "${NODES[@]}"
  "$2"

  fault_ends "checking $accounts accounts"
  while ((WAVE < DEPOSIT_WAVES)); do begin_wave; done
  await_job depositors || { cat "$CHECKOUTS/counts" && return 1; }
  prove deposits "$(deposits finished)" $((accounts * 200))
  prove in_progress_at_faults "$(awk '{ sum += $1 } END { print sum }' "$CHECKOUTS/struck")"
  while read -r name count; do note "$name" "$count"; done <"$CHECKOUTS/counts"
}

fault_entities() {
  local name
  kill_amid_deposits "${SHUFFLED[0]}"
  cut_amid_deposits "${SHUFFLED[1]}"
  for name in "${NODES[@]}"; do upgrade_amid_deposits "$name"; done
  cut_amid_deposits "${SHUFFLED[2]}"
  kill_amid_deposits "${NODES[@]}"
}

run_entities() {
  local name
  {
    run_deposits "$CHAOS" fault_entities
    for name in repeated_calls handled_by_version_2; do grep -q "^$name [1-9]" "$CHECKOUTS/counts" || prove "$name" 0; done
  } >&2
  print_proof
}
