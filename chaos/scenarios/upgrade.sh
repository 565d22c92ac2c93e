# Sourced by chaos/run.sh: a cluster of an older version is upgraded to this one under load, node by node. The first upgrade is undone and
# done again: that works as long as nobody uses what only the new version has. If the older version has schedules, one of them, a
# loop and a wait stay open all the while (upgrade-open-work.sh).

readonly NEWER="$NODE_PROGRAM"

prepare_upgrade() { NODE_PROGRAM="$OLDER/swim.dll"; }

# run_with PROGRAM NODE: stops the node in order and starts it again with that program.
run_with() {
  local name="$2"
  NODE_PROGRAM="$1"
  kill -TERM "${NODE_PID[$name]}"
  wait "${NODE_PID[$name]}" 2>/dev/null || true
  unset "NODE_PID[$name]"
  start_member "$name"
  wait_member "$name"
  all_see "$name" alive >/dev/null
  say "$name runs $(dotnet "$NODE_PROGRAM" --version)"
}

fault_upgrade() {
  local name
  begin_open_work
  run_with "$NEWER" n3
  load_goes_on
  use_open_work n3
  run_with "$OLDER/swim.dll" n3
  for name in "${NODES[@]}"; do
    run_with "$NEWER" "$name"
    more_acks "$RATE"
  done
  end_open_work
}
