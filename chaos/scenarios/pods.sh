# shellcheck shell=bash disable=SC2034,SC2004 # Other files of chaos/ read the variables, and declare arrays by name.
# Sourced by chaos/run.sh: the life of a StatefulSet, by its manifest.

means_pods() { has_pod_means; }
prepare_pods() { use_manifest node.yaml node; }

means_pods_application() { has_pod_means; }
prepare_pods_application() { use_manifest application.yaml shop; }
fault_pods_application() { fault_pods; }

# The name server gives each pod's old address until a second after the pod has started, as one with a cache does.
roll_stateful_set() {
  local i name old
  for ((i = ${#NODES[@]} - 1; i >= 0; i--)); do
    name="${NODES[i]}" old="${POD_IP[${NODES[i]}]}"
    fault_begins "$name is replaced"
    delete_pods "$name"
    POD_LISTED[$name]="$old"
    publish
    run_pod "$name"
    await_started "$name"
    sleep 1
    list_pod "$name"
    await_pods "$name"
    more_acks "$RATE"
  done
  fault_ends "the rollout is done"
}

scale_up() {
  NODES+=("${SERVICE%-peers}-${#NODES[@]}")
  fault_begins "${NODES[-1]} is added"
  create_pod "${NODES[-1]}"
  await_pods "${NODES[-1]}"
}

copies_nothing() {
  curl --silent --fail --insecure --noproxy '*' --max-time 60 --header "Authorization: Bearer $SWIM_TOKEN" "https://${NODE_GRPC[$1]%:*}:7401/metrics" |
    grep -x 'swim_bootstrapping_buckets 0' >/dev/null
}

# remove_member NAME|ID: a member that was stopped may not be seen as dead yet.
remove_member() { until_holds "$1 is removed" swim remove "$1" --server "${NODE_GRPC[${NODES[0]}]}"; }

# By the steps of docs/operations/kubernetes.md.
scale_down() {
  local last="${NODES[-1]}" name
  fault_begins "$last is taken away"
  unset 'NODES[-1]'
  delete_pods "$last"
  remove_member "$last"
  for name in "${NODES[@]}"; do until_holds "$name has copied" copies_nothing "$name"; done
  rm -r "${WORK:?}/$last"
}

lose_volume() {
  local name="${NODES[1]}" id
  id="$(swim status --server "${NODE_GRPC[$name]}" -o json | sed -nE 's/.*"node_?[iI]d": *"([0-9a-f]+)".*/\1/p')"
  fault_begins "$name loses its volume"
  kill_node "$name"
  unplug_pod "$name"
  rm -r "${WORK:?}/$name"
  create_pod "$name"
  await_pods "$name"
  remove_member "$id"
}

scale_to_zero_and_back() {
  local name
  fault_begins "all pods are stopped"
  delete_pods "${NODES[@]}"
  for name in "${NODES[@]}"; do create_pod "$name"; done
  await_pods "${NODES[@]}"
}

fault_pods() {
  roll_stateful_set
  scale_up
  scale_down
  lose_volume
  if ((PHASE >= 4)); then
    scale_up
    scale_to_zero_and_back
  fi
  fault_ends "all pods are ready"
  pods_are_the_cluster
  prove addresses $((LAST_ADDRESS - 10)) 8
}
