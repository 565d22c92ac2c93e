# Sourced by chaos/run.sh: the directory of one node lies on a small disk, which fills. The node must say so and refuse what is new, must go
# on answering what its log has and stay a member, and must come back by itself once there is space.

readonly FULL=n2 FULL_MIB=8 GOES=n4

means_disk_full() {
  local dir status=1
  NEEDS='root and tmpfs'
  [[ $EUID == 0 ]] && command -v mount umount curl >/dev/null || return 1
  dir="$(mktemp -d)" || return
  if mount -t tmpfs -o size=64k tmpfs "$dir" 2>/dev/null; then umount "$dir" && status=0; fi
  rm -rf --one-file-system "$dir"
  return "$status"
}

prepare_disk_full() {
  # With history files, so small a disk would count as nearly full from the start: see disk-short.
  # shellcheck disable=SC2034 # chaos/parts reads it.
  SEALING=(n0 n1 n3 n4)
  mkdir "$WORK/$FULL"
  mount -t tmpfs -o "size=${FULL_MIB}m" tmpfs "$WORK/$FULL"
  # So large that few of them fill what the log has reserved.
  printf 'name: large\ntasks: [{ id: one, tool: "builtin:echo", arguments: { value: "%s" } }]\n' "$(head -c 150000 /dev/zero | tr '\0' x)" >"$WORK/large.yaml"
  printf 'name: small\ntasks: [{ id: one, tool: "builtin:echo", arguments: { value: 1 } }]\n' >"$WORK/small.yaml"
}

release_disk_full() {
  if mountpoint -q "$WORK/$FULL"; then umount "$WORK/$FULL" 2>/dev/null || umount --lazy "$WORK/$FULL" || true; fi
}

# ready_code: what the node's HTTP face answers to who asks whether it is ready.
ready_code() { curl -s -o /dev/null -m 30 -w '%{http_code}' "http://127.0.0.1:$((BASE + 10 * ${FULL#n} + 1))/readyz" || true; }

answers_ready() { [[ $(ready_code) == "$1" ]]; }

# fill: to the last byte; a node may have dropped a file of its log since the last time.
fill() { head -c "${FULL_MIB}M" /dev/zero >>"$WORK/$FULL/ballast" 2>/dev/null || true; }

# refuses DOCUMENT: whether the node takes nothing new for want of space. ANSWER has its words, or those of who did not reach it.
refuses() {
  fill
  ! ANSWER="$(swim submit "$1" --server "${NODE_GRPC[$FULL]}" -o json 2>&1)" && [[ $ANSWER == *RESOURCE_EXHAUSTED* ]]
}

# reads SERVER ID: whether the node answers all that only reads.
reads() {
  local server="$1" id="$2" command
  for command in "list" "merges" "get @latest" "explain $id"; do
    # shellcheck disable=SC2086 # a command with its arguments
    swim $command --server "$server" >/dev/null || { say "$FULL refuses 'swim $command'"; return 1; }
  done
}

# held_by_full: a workflow that has ended and of which each home owner, this node among them, has all on its disk.
held_by_full() {
  local try id server="${NODE_GRPC[$FULL]}"
  for ((try = 0; try < 40; try++)); do
    id="$(swim submit "$WORK/small.yaml" --server "$server" --ack all 2>/dev/null)"
    if swim ring "$id" --server "$server" | grep -q "^$FULL .*home owner"; then
      swim get "$id" --wait --server "$server" >/dev/null
      echo "$id"
      return
    fi
  done
  return 1
}

fault_disk_full() {
  local kept name server="${NODE_GRPC[$FULL]}" ANSWER=''
  kept="$(held_by_full)"
  until_holds "$FULL refuses a large workflow" refuses "$WORK/large.yaml" || { say "it said: $ANSWER"; return 1; }
  fault_begins "the disk of $FULL is full"
  say "it says: $ANSWER"
  until_holds "/readyz of $FULL is 503" answers_ready 503
  [[ "$(swim get "$kept" --server "$server")" == *SUCCEEDED* ]] || { say "$FULL does not answer what its log has"; return 1; }
  reads "$server" "$kept" || return 1
  # It has to save who is there, for which there is no room.
  kill_node "$GOES"
  all_see "$GOES" dead n0 n1 "$FULL" n3 >/dev/null
  load_goes_on
  start_member "$GOES"
  wait_member "$GOES"
  # Gossip goes on: the others see it, and it sees them.
  all_are_alive
  until_holds "$FULL refuses a small workflow, too" refuses "$WORK/small.yaml" || { say "it said: $ANSWER"; return 1; }
  until_holds "/readyz of $FULL is still 503" answers_ready 503
  # Nobody waits for it: others plan what it did.
  more_acks $((2 * RATE))
  rm "$WORK/$FULL/ballast"
  fault_ends "there is space again"
  until_holds "/readyz of $FULL is 200 again" answers_ready 200
  swim run "$WORK/small.yaml" --plain --server "$server" --timeout "${PATIENCE_SECONDS}s" >&2
}
