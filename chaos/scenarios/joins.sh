# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: nodes join that were not there before: many at once, or one with a copy of a member's directory.

readonly NEWCOMERS=20

means_join_20() { means_slow_node; }

# So many processes leave a small machine little for the load.
prepare_join_20() {
  RATE=3
  PORTS_FOR=$((${#NODES[@]} + NEWCOMERS))
}

has_its_share() {
  metric_is "$1" swim_ring_changes_total -gt 0 && metric_is "$1" swim_ring_others -eq 0 &&
    metric_is "$1" swim_handoff_buckets -eq 0 && metric_is "$1" swim_bootstrapping_buckets -eq 0
}

has_handed_over() { metric_is "$1" swim_buckets_handed_over_total -gt 0; }

fault_join_20() {
  local name newcomers
  mapfile -t newcomers < <(seq -f 'n%g' "${#NODES[@]}" $((PORTS_FOR - 1)))
  fault_begins "$NEWCOMERS nodes join"
  for name in "${newcomers[@]}"; do start_member "$name"; done
  for name in "${newcomers[@]}"; do wait_member "$name"; done
  NODES+=("${newcomers[@]}")
  DETECT_MS="$(all_see "$(commas "${NODES[@]}")" alive)"
  say "all see all"
  work_goes_on
  for name in "${SERVING[@]}"; do
    until_holds "$name hands buckets over" has_handed_over "$name"
    until_holds "$name is left with its share" has_its_share "$name"
  done
  fault_ends "the data has moved"
  prove members "$(metric n0 'swim_members{')" "$PORTS_FOR" "$PORTS_FOR"
  prove buckets_handed_over_by_n0 "$(metric n0 swim_buckets_handed_over_total)"
  note ring_changes "$(metric n0 swim_ring_changes_total)"
}

prepare_clone() { PORTS_FOR=$((${#NODES[@]} + 1)); }

# The copy is taken from a running node, as a machine image is. It is not refused, but must be reported.
fault_clone() {
  pause_node n2
  cp -r "$WORK/n2" "$WORK/n5"
  resume_node n2
  fault_begins "n5 runs on a copy of the directory of n2"
  start_member n5
  until_holds "a node reports that two have one ID" has_logged 1031 "${NODES[@]}" n5
  work_goes_on
  kill_node n5
  fault_ends "the copy is gone"
  prove conflicts_logged "$(cat "$WORK"/n?.err | grep -c '\[1031\]')"
}
