# shellcheck shell=bash
# Sourced by chaos/run.sh: a cluster of the previous release is upgraded to this one under load, node by node, is downgraded the same way,
# and is upgraded again. A downgrade works until the language level rises, which the scenario does last. A schedule, loops and waits stay
# open all the while (upgrade-open-work.sh), and each restart interrupts a wave of checkouts (methods.sh).

readonly NEWER="$NODE_PROGRAM"

prepare_upgrade() { NODE_PROGRAM="$OLDER/swim.dll"; }

# run_with PROGRAM NODE: stops the node in order and starts it again with that program.
run_with() {
  local name="$2"
  NODE_PROGRAM="$1"
  fault_begins "$name restarts"
  restart_member "$name"
  all_see "$name" alive >/dev/null
  fault_ends "$name runs $(dotnet "$NODE_PROGRAM" --version)"
}

# roll PROGRAM NODE...: one after the other, with load between them.
roll() {
  local name
  for name in "${@:2}"; do
    if [[ -n $CHECKOUTS ]]; then
      amid_wave
      has_struck "$name is about to restart"
    fi
    run_with "$1" "$name"
    more_acks "$RATE"
  done
}

fault_upgrade() {
  begin_open_work
  # Each node restarts three times: up, back, and up again.
  start_checkouts methods $((3 * ${#NODES[@]}))
  roll "$NEWER" n3 n0
  load_goes_on
  work_on_the_way_up n3
  roll "$NEWER" n1 n2 n4
  work_when_upgraded
  roll "$OLDER/swim.dll" n1 n4 n0
  load_goes_on
  work_on_the_way_back n1
  roll "$OLDER/swim.dll" n2 n3
  work_when_back
  roll "$NEWER" "${NODES[@]}"
  end_open_work
  prove_checkouts
  until_holds "the language level is raised" swim level raise --server "${NODE_GRPC[n0]}" >&2
  load_goes_on
}
