# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: rounds of load, each with a fault chosen at random and with its own check, on one cluster that deletes what
# has ended within minutes. Memory and disk must not grow.

readonly SOAK_FAULTS=(kill pause partition-three-way partition-one-way partition-bridged partition-flapping loss-5 loss-20 loss-50 delay
  thin-link slow-node fsync-fails fsync-slow retry-storm)
# A round is checked at its end, so the retention has to be longer than any round.
readonly SOAK_TIMES=(--retention 5m --grace 1m --hint-ttl 45s)
# No fault restarts these, which would hide a leak.
readonly LONG_LIVED=(n0 n1)
# In a shorter soak the cluster still fills during the second quarter, with which the last is compared.
readonly FLAT_FROM_MINUTES=40 SAMPLE_SECONDS=5

means_soak() { has_firewall && means_delay && means_thin_link && has_tracer; }

prepare_soak() {
  MINUTES="${MINUTES:-60}"
  NODE_ARGS+=("${SOAK_TIMES[@]}")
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

# soak_round NAME: adds a line to `cards`. Its history and sink are then moved away, so that the next check has only its own.
soak_round() {
  local fault="soak_${1//-/_}"
  declare -F "$fault" >/dev/null || fault="fault_${1//-/_}"
  DETECT_MS=-1
  : >"$WORK/proof"
  run_round "$1" "$fault" >"$WORK/card"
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

soak() {
  local first growth=flat rounds=0 end=$((SECONDS + 60 * MINUTES))
  mkdir -p "$WORK/earlier/sink"
  start_job samples sample_until "$end" >"$WORK/samples"
  while ((SECONDS < end)); do
    rounds=$((rounds + 1))
    say "round $rounds; $(((end - SECONDS) / 60)) minutes are left"
    soak_round "${SOAK_FAULTS[RANDOM % ${#SOAK_FAULTS[@]}]}"
  done
  await_job samples
  # The timeline is of all rounds.
  rm -r "$WORK/sink"
  mv "$WORK/earlier/history" "$WORK/earlier/sink" "$WORK"
  if ((MINUTES < FLAT_FROM_MINUTES)); then
    say "memory and disk are judged only in a soak of $FLAT_FROM_MINUTES minutes or more"
    growth=any
  fi
  chaos total "$WORK/cards" "$WORK/samples" "$growth" | tee "$WORK/card" >&2
  first="$(grep -m 1 -oE '"workflow_id":"[0-9a-f]+' "$WORK/history" | cut -d '"' -f 4)"
  until_holds "the first workflow is deleted" is_deleted "$first"
  say "the first workflow is deleted; n0 has deleted $(metric n0 swim_workflows_collected_total) as their planner"
}
