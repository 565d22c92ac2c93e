# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: under load, three workers go one by one from version 1 of a workflow method to version 2, back, and forward again.
# No run takes half of the change. Only those that took it are blocked, and only while no worker has version 2. All succeed.

# Two workers share a node, and the third node has none.
readonly DEPOT_NODES=(n0 n0 n1)
DEPOT_LIVES=0

has_served() { compgen -G "$CHECKOUTS/ledger/*.$1.*" >/dev/null; }
has_run_halfway() { compgen -G "$CHECKOUTS/ledger/wave$WAVE-hold1-*.screened" >/dev/null; }
all_have_resumed() { (($(entries resumed) == $(entries blocked))); }

# await_more KIND: until the ledger has further entries of that kind.
await_more() { until_holds "more parcels are $1" has_entries "$1" $(($(entries "$1") + 2 * PHASE)); }

# deploy_depot INDEX VERSION: replaces a worker, and then lets the runs go on that were held back.
deploy_depot() {
  DEPOT_LIVES=$((DEPOT_LIVES + 1))
  fault_begins "worker $1 gets version $2"
  if [[ -n ${JOB_PID[depot$1]:-} ]]; then stop_job "depot$1"; fi
  start_job "depot$1" dotnet "$CHAOS" depot "$(servers "${DEPOT_NODES[$1]}")" "$CHECKOUTS/ledger" "life-$DEPOT_LIVES" "$2"
  until_holds "worker $1 serves" has_served "life-$DEPOT_LIVES"
  begin_wave
  await_more taken
}

roll_versions() {
  local worker blocked
  for worker in 0 1 2; do deploy_depot "$worker" 1; done
  for worker in 0 1 2; do deploy_depot "$worker" 2; done
  for worker in 0 1; do deploy_depot "$worker" 1; done
  until_holds "a run waits between the halves of the change" has_run_halfway
  prove blocked_beside_version_2 "$(entries blocked)" 0 0

  deploy_depot 2 1
  until_holds "a run is blocked" has_entries blocked 1
  await_more posted

  deploy_depot 0 2
  until_holds "one worker of version 2 has continued all blocked runs" all_have_resumed
  blocked="$(entries blocked)"
  for worker in 1 2; do deploy_depot "$worker" 2; done

  fault_ends "checking the runs"
  touch "$CHECKOUTS/end"
  await_job senders
  prove blocked_without_version_2 "$(entries blocked)" "$blocked" "$blocked"
  prove without_the_change "$(entries posted)"
  prove with_the_change "$(entries flown)"
}

run_versions() {
  {
    NODES=(n0 n1 n2) CHECKOUTS="$WORK/parcels"
    mkdir -p "$CHECKOUTS/ledger"
    start_cluster
    start_job senders dotnet "$CHAOS" parcels "$(servers "${NODES[@]}")" "$CHECKOUTS" "$PATIENCE_SECONDS"
    roll_versions
  } >&2
  print_proof
}
