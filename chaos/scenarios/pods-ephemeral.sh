# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: the life of a Deployment without volumes, by its manifest.

LAST_POD=2

means_pods_ephemeral() { has_pod_means; }

prepare_pods_ephemeral() {
  use_manifest ephemeral.yaml shop
  POD_EXTRA=(SWIM_REMOVE_DEAD_AFTER=4s)
}

# The same with `swim node`, which has a probe of its own.
means_pods_ephemeral_node() { has_pod_means; }
fault_pods_ephemeral_node() { fault_pods_ephemeral; }

prepare_pods_ephemeral_node() {
  use_manifest ephemeral.yaml node
  sed 's|path: /health, port: web, scheme: HTTP |path: /settledz, port: http, scheme: HTTPS |' "$MANIFEST" >"$WORK/manifest.yaml"
  MANIFEST="$WORK/manifest.yaml" POD_EXTRA=(SWIM_REMOVE_DEAD_AFTER=4s SWIM_LEAVE_TIMEOUT=50s)
}

add_pod() {
  LAST_POD=$((LAST_POD + 1))
  NODES+=("shop-$LAST_POD")
  create_pod "${NODES[-1]}"
}

# With a surge of one. As in Kubernetes, the next pod starts while the last one still terminates.
roll_deployment() {
  local old
  for old in "${NODES[@]}"; do
    add_pod
    await_pods "${NODES[-1]}"
    terminate_pod "$old"
    NODES=("${NODES[@]:1}")
  done
}

# No word of it reaches the others. While its address is listed it must keep its place.
lose_machine() {
  local lost="${NODES[0]}"
  fault_begins "the machine of $lost is lost"
  unplug_pod "$lost"
  kill_node "$lost"
  NODES=("${NODES[@]:1}")
  add_pod
  await_pods "${NODES[-1]}"
  all_see "$lost" dead >/dev/null
  sleep 6
  prove dead_while_listed "$(members_in DEAD)"
  unlist_pod "$lost"
  until_holds "$lost is removed" has_only_pods
  note pods_that_removed_it "$(pods_that_logged 1049)"
}

# Their successors start while they terminate.
delete_two_pods() {
  local old=("${NODES[@]}") name
  fault_begins "two of three pods are deleted at once"
  for name in "${old[@]:1}"; do terminate_pod "$name"; done
  NODES=("${old[0]}")
  for name in "${old[@]:1}"; do add_pod; done
  await_pods "${NODES[@]}"
}

pods_that_logged() { { grep -l "\[$1\]" "$WORK"/shop-*.err || true; } | wc -l; }

fault_pods_ephemeral() {
  local round
  for round in 1 2 3; do
    fault_begins "rollout $round"
    roll_deployment
    more_acks "$RATE"
  done
  until_holds "the old pods have ended" none_terminates
  prove pods_that_left "$(pods_that_logged 1047)" 9
  note pods_that_left_early "$(pods_that_logged 1048)"
  lose_machine
  if ((PHASE >= 4)); then delete_two_pods; fi
  until_holds "the old pods have ended" none_terminates
  fault_ends "all pods are ready"
  pods_are_the_cluster
}
