# shellcheck shell=bash
# Sourced by chaos/run.sh: a node with history files has a disk that is nearly full. The other nodes must continue without it before its log
# has no room, its clients must still submit, read and delete, and it must catch up once there is space.

# The node is that of disk-full, whose functions are used here.
readonly SHORT=$FULL SHORT_MIB=64 SHORT_LEFT_MIB=24

means_disk_short() { means_disk_full; }

prepare_disk_short() {
  # shellcheck disable=SC2034 # chaos/run.sh reads it.
  SEALING=("${NODES[@]}")
  mkdir "$WORK/$SHORT"
  mount -t tmpfs -o "size=${SHORT_MIB}m" tmpfs "$WORK/$SHORT"
  printf 'name: small\ntasks: [{ id: one, tool: "builtin:echo", arguments: { value: 1 } }]\n' >"$WORK/small.yaml"
}

release_disk_short() { release_disk_full; }

status_says() { [[ "$(swim status --server "${NODE_GRPC[$SHORT]}")" == *"$1"* ]]; }

# It owns only some of the buckets, so not every submission concerns it.
accepts_all() {
  for _ in {1..10}; do swim submit "$WORK/small.yaml" --server "${NODE_GRPC[$SHORT]}" >/dev/null || return 1; done
}

fault_disk_short() {
  local kept free_mib server="${NODE_GRPC[$SHORT]}"
  kept="$(held_by_full)"
  more_acks $((2 * RATE))
  free_mib="$(df --output=avail -m "$WORK/$SHORT" | tail -n 1)"
  head -c "$((free_mib - SHORT_LEFT_MIB))M" /dev/zero >"$WORK/$SHORT/ballast"
  until_holds "$SHORT says that it stores no new workflows" status_says "no new workflows until you free some space"
  until_holds "the other nodes store all submissions" accepts_all
  fault_begins "the disk of $SHORT is nearly full"
  reads "$server" "$kept" || return 1
  swim delete "$kept" --server "$server" >&2
  rm "$WORK/$SHORT/ballast"
  fault_ends "there is space again"
  until_holds "$SHORT runs a workflow again" swim run "$WORK/small.yaml" --plain --server "$server" --timeout "${PATIENCE_SECONDS}s" >&2
}
