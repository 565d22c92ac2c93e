# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: a thousand clients send one submission under one key to every node, on both sides of a cut. The checks find it
# in the history like any other: it must have one ID and one effect.

readonly STORM_CLIENTS=1000

means_retry_storm() { has_firewall; }
prepare_retry_storm() { network_up; }

storm_acks_of() { grep -F "\"server\":\"${NODE_GRPC[$1]}\"" "$WORK/history.storm" | grep -c '"workflow_id":"' || true; }

fault_retry_storm() {
  local calls=$((STORM_CLIENTS * ${#NODES[@]}))
  fault_begins "n0 n1 n2 | n3 n4"
  cut_apart "n0 n1 n2" "n3 n4"
  DETECT_MS="$(all_see n3,n4 dead n0 n1 n2)"
  all_see n0,n1,n2 dead n3 n4 >/dev/null
  fault_begins "and a storm of retries"
  chaos storm "$(servers "${NODES[@]}")" "$WORK/history.storm" "$WORK/sink" $STORM_CLIENTS
  prove calls_with_one_key "$(wc -l <"$WORK/history.storm")" "$calls" "$calls"
  prove acked_by_n0 "$(storm_acks_of n0)" 2
  prove acked_by_n4 "$(storm_acks_of n4)" 2
  work_goes_on
  end_cut "${NODES[@]}"
}
