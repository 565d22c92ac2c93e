# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: rounds of load, each with a fault from a shuffled deck and with its own check, on one cluster that deletes what
# has ended within minutes. The stories of Swim.Chaos go on through all rounds. Memory and disk must not grow.

# These may keep running nodes apart, for which the manual promises less.
readonly SPLITTING=(pause partition-three-way partition-one-way partition-bridged partition-flapping loss-20 loss-50 thin-link retry-storm)
readonly SOAK_ROUNDS=("${SPLITTING[@]}" kill loss-5 delay slow-node fsync-fails fsync-slow clock-jump clocks-together
  rollout leave ephemeral remove backup centre)
DECK=("${SOAK_ROUNDS[@]}")
readonly RETENTION=5m GRACE_SECONDS=60 HEAP_MIB=256
# A round is checked at its end, so the retention has to be longer than any round.
readonly SOAK_TIMES=(--retention "$RETENTION" --grace "${GRACE_SECONDS}s" --hint-ttl 45s)
# No fault explains these log events: an exception, a loop that stands still, full memory, damaged files, a quarantined workflow.
readonly ALARMS=(1035 1040 1045 1007 1009 1051 1132)
# Only the last two rounds restart these, since a restart would hide a leak.
readonly LONG_LIVED=(n0 n1)
# In a shorter soak the cluster still fills during the second quarter, with which the last is compared.
readonly FLAT_FROM_MINUTES=40 SAMPLE_SECONDS=5

means_soak() { has_firewall && means_delay && means_thin_link && has_tracer && has_faketime; }

prepare_soak() {
  MINUTES="${MINUTES:-60}" RATE=3
  NODE_ARGS+=("${SOAK_TIMES[@]}" --history-after-mib 0)
  # The guest needs a clock and a place in the network too.
  local name NODES=("${NODES[@]}" "$GUEST")
  for name in "${NODES[@]}"; do
    fake_clock "$name" +0 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_CACHE_DURATION=1
    NODE_ENV["$name"]+=" DOTNET_GCHeapHardLimit=$(printf '%x' $((HEAP_MIB << 20)))"
  done
  network_up
}

# Where these exist, they take the place of a scenario's fault that is too long for a round, or that counts on a fresh cluster.
soak_kill() { kill_for_a_while "n$((2 + RANDOM % 3))"; }
soak_loss_5() { lose 5; }
soak_slow_node() { slow_down "n$((RANDOM % 5))"; }

soak_partition_flapping() {
  local DROPPED=0
  flap_quickly 5
  prove packets_dropped "$DROPPED"
}

# try_large KEY: the values of the stories may fill the link for longer than a call waits. Such a call ends with exit code 3 or 4.
try_large() {
  local status=0
  submit_large n4 --key "$1" || status=$?
  note large_unanswered $((status != 0))
  is_among "$status" 0 3 4
}

soak_thin_link() {
  local id key="thin-$SECONDS"
  through_thin_link try_large "$key"
  id="$(until_holds "n4 takes the large workflow" ask n4 submit "$WORK/large.yaml" --input "@$WORK/large.json" --key "$key")"
  succeeds n4 "$id" >/dev/null
}

# sample_until SECONDS: prints lines NAME KIB.
sample_until() {
  local name
  while ((SECONDS < $1)); do
    for name in "${LONG_LIVED[@]}"; do awk -v name="$name" '$1 == "VmRSS:" { print name "_memory", $2 }' "/proc/${NODE_PID[$name]}/status"; done
    # A file may go while it is counted.
    for name in "${NODES[@]}"; do echo "${name}_disk $(du -sk "$WORK/$name" 2>/dev/null | cut -f 1)"; done
    sleep $SAMPLE_SECONDS
  done
}

# tell_stories FILE TEXT: the file is replaced whole, since they may read it at any time.
tell_stories() {
  echo "$2" >"$WORK/stories/new"
  mv "$WORK/stories/new" "$WORK/stories/$1"
}

start_stories() {
  mkdir "$WORK/stories"
  tell_stories ahead '0 0'
  tell_stories split-until 0
  start_job stories dotnet "$CHAOS" stories "$(servers "${NODES[@]}")" "$WORK/stories" $GRACE_SECONDS >"$WORK/plays"
}

# The fault of ROUND. A split counts as over when all nodes see each other again.
soak_fault() {
  local fault="soak_${ROUND//-/_}"
  declare -F "$fault" >/dev/null || fault="fault_${ROUND//-/_}"
  if ! is_among "$ROUND" "${SPLITTING[@]}"; then
    "$fault"
    return
  fi
  tell_stories split-until "$(date --date tomorrow +%s%3N)"
  "$fault"
  all_are_alive
  tell_stories split-until "$(date +%s%3N)"
}

# soak_round NAME: adds a line to `cards`. Its history and sink are then moved away, so that the next check has only its own.
soak_round() {
  local ROUND="$1"
  DETECT_MS=-1
  : >"$WORK/proof"
  run_round "$ROUND" soak_fault >"$WORK/card"
  [[ -s $WORK/card ]] || { say "the round has no scorecard"; return 1; }
  tee -a "$WORK/cards" <"$WORK/card" >&2
  cat "$WORK/history" >>"$WORK/earlier/history"
  : >"$WORK/history"
  find "$WORK/sink" -mindepth 1 -maxdepth 1 -exec cp -a -t "$WORK/earlier/sink" {} + -exec rm -rf {} +
}

# is_deleted ID: whether no node knows that workflow any more.
is_deleted() {
  local name
  for name in "${NODES[@]}"; do
    [[ "$(swim get "$1" --server "${NODE_GRPC[$name]}" -o json 2>&1)" == *NOT_FOUND* ]] || return
  done
}

# deal_rounds SECONDS: until that time, and until the whole deck was dealt once.
deal_rounds() {
  local rounds hand=()
  for ((rounds = 0; SECONDS < $1 || rounds < ${#DECK[@]}; rounds++)); do
    if ((${#hand[@]} == 0)); then
      shuffle "${DECK[@]}"
      hand=("${SHUFFLED[@]}")
    fi
    say "round $((rounds + 1)), ${hand[0]}; $((SECONDS < $1 ? ($1 - SECONDS) / 60 : 0)) minutes are left"
    soak_round "${hand[0]}"
    hand=("${hand[@]:1}")
  done
}

prove_settings() {
  local name
  for name in "${NODES[@]}"; do
    prove "${name}_heap_mib" $(($(metric "$name" swim_memory_limit_bytes) >> 20)) $HEAP_MIB $HEAP_MIB
    until_holds "$name reads from history files" metric_is "$name" swim_history_reads_total -gt 0
  done
}

# Each owner drops a tombstone in its own time, so their disks can be compared only once nothing expires any more.
end_deletion() {
  local name
  NODE_ARGS=("${NODE_ARGS[@]/#$RETENTION/30m}")
  soak_round restart-all
  for name in "${NODES[@]}"; do until_holds "$name has dropped its tombstones" metric_is "$name" swim_tombstones -eq 0; done
}

has_no_alarms() {
  local event
  for event in "${ALARMS[@]}"; do
    if grep -m 3 "\[$event\]" "$WORK"/*.err >&2; then return 1; fi
  done
}

soak() {
  local first length=long end=$((SECONDS + 60 * MINUTES))
  mkdir -p "$WORK/earlier/sink"
  touch "$WORK/earlier/history"
  start_job samples sample_until "$end" >"$WORK/samples"
  start_stories
  deal_rounds "$end"
  await_job samples
  prove_settings
  stop_job stories
  first="$(grep -m 1 -oE '"workflow_id":"[0-9a-f]+' "$WORK/earlier/history" | cut -d '"' -f 4)"
  until_holds "the first workflow is deleted" is_deleted "$first"
  say "the first workflow is deleted; n0 has deleted $(metric n0 swim_workflows_collected_total) as their planner"
  soak_round rollout-rest
  end_deletion
  # The timeline is of all rounds.
  rm -r "$WORK/sink"
  mv "$WORK/earlier/history" "$WORK/earlier/sink" "$WORK"
  if ((MINUTES < FLAT_FROM_MINUTES)); then
    say "memory and disk are judged only in a soak of $FLAT_FROM_MINUTES minutes or more"
    length=short
  fi
  chaos total "$WORK/cards" "$WORK/samples" "$WORK/plays" "$length" | tee "$WORK/card" >&2
  has_no_alarms
}
