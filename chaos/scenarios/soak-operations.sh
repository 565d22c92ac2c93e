# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: the rounds of the soak in which an operator changes the cluster, or backs it up.

# This node is a member only within a round, each time with an empty directory.
readonly GUEST=n5
# So many of the latest calls are looked up in a backup. They reach back into the history files, but not beyond the retention.
readonly CALLS_RESTORED=120

# ask NODE COMMAND...: a command of swim, which may take its time.
ask() { swim "${@:2}" --server "${NODE_GRPC[$1]}" --timeout "${PATIENCE_SECONDS}s"; }

is_settled() { curl --silent --fail --noproxy '*' --max-time 60 --output /dev/null "http://${NODE_HTTP[$1]}/settledz"; }
node_id() { sed -nE 's/^ready node=([0-9a-f]+).*/\1/p' "$WORK/$1.out"; }

# ends_in_order NODE: waits for the end of its process, which must have the exit code 0.
ends_in_order() {
  local status=0
  until_holds "$1 ends" has_ended "$1"
  wait "${NODE_PID[$1]}" || status=$?
  unset "NODE_PID[$1]"
  prove "$1_exit_code" "$status" 0 0
}

# roll_out NODE...: restarts one after the other, as the manual says for an upgrade.
roll_out() {
  local name id
  for name in "$@"; do
    id="$(node_id "$name")"
    fault_begins "$name is drained and restarted"
    ask "$name" drain --wait
    kill -TERM "${NODE_PID[$name]}"
    ends_in_order "$name"
    start_member "$name"
    wait_member "$name"
    [[ "$(node_id "$name")" == "$id" ]] || { say "$name has come back as another node"; return 1; }
    until_holds "$name has settled" is_settled "$name"
    all_are_alive
    each_accepts_work "$name"
  done
  fault_ends "the rollout is over"
}

soak_rollout() { roll_out n2 n3 n4; }
soak_rollout_rest() { roll_out "${LONG_LIVED[@]}"; }

# guest_joins [OPTION]: returns when it stores and plans its share.
guest_joins() {
  rm -rf "${WORK:?}/$GUEST"
  fault_begins "$GUEST joins"
  OWN_ARGS["$GUEST"]="${1:-}"
  start_member "$GUEST"
  wait_member "$GUEST"
  all_see "$GUEST" alive >/dev/null
  until_holds "$GUEST has settled" is_settled "$GUEST"
  until_holds "$GUEST plans tasks" metric_is "$GUEST" swim_claims_total -gt 0
  until_holds "$GUEST has a history file" has_history "$GUEST"
  prove cells_copied "$(metric "$GUEST" swim_repair_received_cells_total)"
}

ring_lacks_guest() {
  local ring
  ring="$(swim ring --server "${NODE_GRPC[$1]}" -o json)" && [[ $ring != *"\"$GUEST\""* ]]
}

guest_is_gone() {
  local name
  for name in "${NODES[@]}"; do
    until_holds "the ring of $name lacks $GUEST" ring_lacks_guest "$name"
    until_holds "$name has its share again" has_its_share "$name"
  done
  fault_ends "$GUEST is gone"
}

soak_leave() {
  guest_joins
  fault_begins "$GUEST leaves"
  ask "$GUEST" leave
  ends_in_order "$GUEST"
  guest_is_gone
}

soak_ephemeral() {
  guest_joins "--ephemeral --leave-timeout ${PATIENCE_SECONDS}s"
  fault_begins "the ephemeral $GUEST is stopped"
  kill -TERM "${NODE_PID[$GUEST]}"
  ends_in_order "$GUEST"
  guest_is_gone
}

soak_remove() {
  guest_joins
  kill_node "$GUEST"
  fault_begins "$GUEST is lost with its disk, and removed"
  DETECT_MS="$(all_see "$GUEST" dead)"
  ask n0 remove "$(node_id "$GUEST")"
  guest_is_gone
}

# The copy may run no programs and has no workers, so its open workflows cannot touch the sink.
start_restored() {
  read -ra NODE_PREFIX <<<"env ${NODE_ENV[n0]}"
  "${NODE_PREFIX[@]}" dotnet "$NODE_PROGRAM" restore "$WORK/backup" --data "$WORK/restored" --cluster restored
  start_node restored --cluster restored --log-level warning "${SOAK_TIMES[@]}"
  wait_ready restored
  NODE_HTTP["restored"]=127.0.0.1:7401
}

# adds_up NODE ID NUMBER: the workflow that was open in the backup must add that number to the one that it has from before.
adds_up() {
  until_holds "$1 takes the event" swim signal "$2" go --payload "$3" --key go --server "${NODE_GRPC[$1]}"
  [[ "$(succeeds "$1" "$2")" == *"sum $((40 + $3))"* ]] || { say "$1 has a wrong output of $2"; return 1; }
}

soak_backup() {
  local open
  cat >"$WORK/sum.yaml" <<'YAML'
tasks:
  - { id: before, tool: "builtin:echo", arguments: { value: 40 } }
  - { id: gate, wait_for: { event: go } }
  - { id: after, tool: "builtin:sum", arguments: { values: ["$OUTPUT[before]", "$OUTPUT[gate]"] } }
output: sum $OUTPUT[after]
YAML
  open="$(store n1 "$WORK/sum.yaml")"
  cat "$WORK/earlier/history" "$WORK/history" | tail -n $CALLS_RESTORED >"$WORK/backed-up"
  chaos survey "$(servers "${NODES[@]}")" "$WORK/backed-up" | grep '^ended' >"$WORK/ended"
  fault_begins "a backup is made and restored"
  ask n0 backup "$WORK/backup"
  adds_up n1 "$open" 1
  start_restored
  prove restored_paused "$(metric restored swim_cluster_paused)"
  chaos survey "$(servers restored)" "$WORK/backed-up" >"$WORK/found"
  prove workflows_restored "$(wc -l <"$WORK/found")"
  prove ends_changed "$(grep -cvxFf "$WORK/found" "$WORK/ended")" 0 0
  swim cluster resume --server "${NODE_GRPC[restored]}"
  adds_up restored "$open" 2
  stop_member restored
  rm -r "$WORK/restored" "$WORK/backup"
  fault_ends "the restored copy is gone"
}
