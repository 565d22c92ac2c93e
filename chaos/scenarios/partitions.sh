# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: some nodes cannot reach others. All but the first work with filters, and so also between containers.

means_partition_symmetric() { has_network; }
prepare_partition_symmetric() { network_up; }

fault_partition_symmetric() {
  move "${NETWORK}b" n3 n4
  fault_begins "n0 n1 n2 | n3 n4"
  DETECT_MS="$(all_see n3 dead n0 n1 n2)"
  all_see n0 dead n3 n4 >/dev/null
  load_goes_on
  move "${NETWORK}a" n3 n4
  fault_ends "the network is whole again"
}

# end_cut NODE...: those that have filters.
end_cut() {
  prove packets_dropped "$(packets dropped "$@")"
  heal
  fault_ends "the network is whole again"
}

acks_of() { grep -F "\"server\":\"${NODE_GRPC[$1]}\"" "$WORK/history" | grep -c '"workflow_id":"' || true; }
has_acks_of() { (($(acks_of "$1") > $2)); }

# each_accepts_work NODE...: until each has acked another workflow.
each_accepts_work() {
  local name
  for name in "$@"; do until_holds "$name accepts a workflow" has_acks_of "$name" "$(acks_of "$name")"; done
}

# has_run_new_work NODE FOLDER: whether a workflow without a key that the node has accepted has run. If none has, it submits another,
# because one that the node accepted before it noticed the cut may wait for a majority.
has_run_new_work() {
  [[ -d $2/$1 ]] && return
  echo "tasks: [$(folder_task "$2/$1" 'timeout_ms: 60000')]" >"$2/$1.yaml"
  swim submit "$2/$1.yaml" --server "${NODE_GRPC[$1]}" --timeout 10s >/dev/null 2>&1 || true
  sleep 1
  [[ -d $2/$1 ]]
}

# each_runs_new_work NODE...: the load can't show this without a majority, because its workflows have keys, and so are only stored.
each_runs_new_work() {
  local name folder
  folder="$(mktemp -d -p "$WORK")"
  for name in "$@"; do until_holds "the side of $name runs a new workflow" has_run_new_work "$name" "$folder"; done
}

means_partition_three_way() { has_firewall; }
prepare_partition_three_way() { network_up; }

# Nobody waits for the view of n4: a node that hears nobody doubts itself, and takes over a minute to call all others dead.
fault_partition_three_way() {
  fault_begins "n0 n1 | n2 n3 | n4"
  cut_apart "n0 n1" "n2 n3 n4"
  cut_apart "n2 n3" n4
  DETECT_MS="$(all_see n4 dead n0 n1 n2 n3)"
  all_see n2,n3 dead n0 n1 >/dev/null
  all_see n0,n1 dead n2 n3 >/dev/null
  each_accepts_work n0 n2 n4
  each_runs_new_work n0 n2 n4
  load_goes_on
  end_cut "${NODES[@]}"
}

# reaches_through_others NODE OTHER: whether the node's last probe of the other was answered only by way of a third.
reaches_through_others() {
  swim reach --server "${NODE_GRPC[$1]}" -o json | tr -d ' \n' | grep -E "\"name\":\"$2\"[^}]*REACH_WAY_HELPER" >/dev/null
}

# go_around NODE OTHER FILTERED...: the cut lasts until the node has found a way around it, and work has gone on. Notes the deaths that
# were reported meanwhile: while a way exists there should be none.
go_around() {
  local deaths
  deaths="$(sightings Died "${NODES[@]}")"
  until_holds "$1 reaches $2 through others" reaches_through_others "$1" "$2"
  each_accepts_work "$1" "$2"
  work_goes_on
  note false_deaths $(($(sightings Died "${NODES[@]}") - deaths))
  end_cut "${@:3}"
}

means_partition_one_way() { has_firewall; }
prepare_partition_one_way() { network_up; }

fault_partition_one_way() {
  fault_begins "n4 hears nothing from n0 and n1"
  deafen n4 "n0 n1"
  go_around n0 n4 n4
}

means_partition_bridged() { has_firewall; }
prepare_partition_bridged() { network_up; }

fault_partition_bridged() {
  fault_begins "n0 n1 | n3 n4, and n2 reaches all"
  cut_apart "n0 n1" "n3 n4"
  go_around n0 n3 n0 n1 n3 n4
}

means_partition_flapping() { has_firewall; }
prepare_partition_flapping() { network_up; }

# flap COMMAND...: cuts the network while the command runs, and then leaves it whole for 0.5 to 2.5 s. Adds to DROPPED.
flap() {
  fault_begins "n0 n1 n2 | n3 n4"
  cut_apart "n0 n1 n2" "n3 n4"
  "$@"
  DROPPED=$((DROPPED + $(packets dropped "${NODES[@]}")))
  heal
  fault_ends "the network is whole again"
  sleep "$((RANDOM % 3)).5"
}

# flap_quickly COUNT: with cuts of 0.5 to 4.5 s, most of which end before anybody is considered dead.
flap_quickly() {
  local cuts
  for ((cuts = 0; cuts < $1; cuts++)); do flap sleep "$((RANDOM % 5)).5"; done
}

await_death_of_n4() { DETECT_MS="$(all_see n4 dead n0 n1 n2)"; }

# A member counts as flapping once it was dead three times.
fault_partition_flapping() {
  local round DROPPED=0
  for round in 1 2 3; do
    flap_quickly $((PHASE < 4 ? 1 : 3))
    all_are_alive
    flap await_death_of_n4
    all_are_alive
  done
  until_holds "n0 calls a member flapping" metric_is n0 swim_members_flapping -gt 0
  prove members_flapping "$(metric n0 swim_members_flapping)"
  prove refutations "$(sightings Refuted "${NODES[@]}")" 3
  prove packets_dropped "$DROPPED"
}
