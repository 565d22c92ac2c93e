# shellcheck shell=bash
# Sourced by chaos/run.sh: orders are charged, shipped and refunded while the network is cut, and nodes on both sides are killed.
# Afterwards each payment of an order that failed is refunded under one key, or reported, and no order that succeeded has a refund.

means_payments() { has_network; }

prepare_payments() {
  NODE_ARGS+=(--slots 8)
  network_up
}

has_refunds() { (($(find "$WORK/bank" -name '*.back' | wc -l) >= $1)); }

more_refunds() { until_holds "$1 more payments are refunded" has_refunds $(($(find "$WORK/bank" -name '*.back' | wc -l) + $1)); }

fault_payments() {
  local name
  mkdir "$WORK/bank"
  start_job payments dotnet "$CHAOS" pay "$(servers "${NODES[@]}")" "$WORK/bank" "$PATIENCE_SECONDS"
  more_refunds 4
  move "${NETWORK}b" n3 n4
  fault_begins "n0 n1 n2 | n3 n4"
  all_see n3 dead n0 n1 n2 >/dev/null
  more_refunds 6
  kill_nodes n1 n4
  say "killed n1 and n4"
  for name in n1 n4; do start_member "$name"; done
  load_goes_on
  move "${NETWORK}a" n3 n4
  fault_ends "the network is whole again"
  for name in n1 n4; do wait_member "$name"; done
  all_are_alive
  more_refunds 4
  stop_job payments
}
