# shellcheck shell=bash
# Sourced by chaos/run.sh: the checks that make the scorecard.

# By so many seconds the clocks of all nodes were set ahead of this machine's.
CLOCKS_AHEAD=0

# check_load NAME: asks the nodes for all that was acked, and looks into the sink. Prints the scorecard.
check_load() {
  chaos check "$(servers "${SERVING[@]}")" "$WORK/history" "$WORK/sink" "$PATIENCE_SECONDS" "$1" "$DETECT_MS" "$WORK/proof" "$CLOCKS_AHEAD"
}

# copy_directories FOLDER: the nodes stand still meanwhile.
copy_directories() {
  local name
  kill -STOP "${NODE_PID[@]}"
  for name in "${NODES[@]}"; do cp -rL "$WORK/$name" "$1/"; done
  kill -CONT "${NODE_PID[@]}"
}

# compare_owners CARD: compares what copies of the nodes' directories hold, past all that the nodes would tell of it; again until it is
# the same. Prints the scorecard with what came of it.
compare_owners() {
  local name looks=() status end=$((SECONDS + PATIENCE_SECONDS))
  for name in "${NODES[@]}"; do looks+=("$WORK/look/$name.json"); done
  while true; do
    rm -rf "$WORK/look"
    mkdir "$WORK/look"
    if ((IN_CONTAINERS)); then copy_volumes "$WORK/look"; else copy_directories "$WORK/look"; fi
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
