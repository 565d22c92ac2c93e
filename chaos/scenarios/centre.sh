# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: one node becomes the centre while workflows run, and is killed; the others must go on. It returns to plan a
# part of the workflows, and then as a node like the others.

readonly CENTRE=n2 BUCKETS=4096

# planned_by_centre NODE: how many buckets the centre plans, in the ring of that node.
planned_by_centre() {
  swim ring --server "${NODE_GRPC[$1]}" -o json | tr -d ' \n' | grep -oE "\"name\":\"$CENTRE\"[^}]*" |
    sed -nE 's/.*"buckets_?[pP]lanned":([0-9]+).*/\1/p'
}

# centre_plans NODE LEAST MOST: sets PLANNED.
centre_plans() { PLANNED="$(planned_by_centre "$1")" && ((${PLANNED:=0} >= $2 && PLANNED <= $3)); }

has_all_buckets() { metric_is "$CENTRE" swim_bootstrapping_buckets -eq 0; }

# run_centre_as MODE LEAST MOST: starts it, and returns when it plans so many buckets in every node's ring, and has planned tasks.
run_centre_as() {
  local name PLANNED=0
  fault_begins "$1"
  OWN_ARGS["$CENTRE"]="--orchestrator $1"
  start_member "$CENTRE"
  wait_member "$CENTRE"
  for name in "${NODES[@]}"; do until_holds "$name sees $CENTRE as $1" centre_plans "$name" "$2" "$3"; done
  until_holds "$CENTRE has copied its buckets" has_all_buckets
  work_goes_on
  until_holds "$CENTRE plans tasks" metric_is "$CENTRE" swim_claims_total -gt 0
  note "buckets_planned_$1" "$PLANNED"
}

means_centre() { means_slow_node; }

fault_centre() {
  local claims
  stop_member "$CENTRE"
  run_centre_as centralized $BUCKETS $BUCKETS
  kill_node "$CENTRE"
  fault_begins "the centre is killed"
  claims="$(metric n0 swim_claims_total)"
  DETECT_MS="$(all_see "$CENTRE" dead n0 n1 n3 n4)"
  work_goes_on
  until_holds "n0 plans tasks" metric_is n0 swim_claims_total -gt "$claims"
  note attempts_planned_by_n0_meanwhile $(($(metric n0 swim_claims_total) - claims))
  run_centre_as hybrid $((BUCKETS / 2)) $((BUCKETS * 3 / 4))
  stop_member "$CENTRE"
  run_centre_as decentralized 1 $((BUCKETS / 3))
  fault_ends "there is no centre"
}
