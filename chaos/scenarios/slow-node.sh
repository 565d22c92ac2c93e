# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: one node runs only for an eighth of the time. It must notice that, and no healthy node may be taken for dead.

readonly LATE_LOOPS='swim_events_total{event="notice_LoopWasLate"}' STALLS_MAX=10000

means_slow_node() {
  NEEDS=curl
  command -v curl >/dev/null
}

# stall NODE: again and again, until there is a file `enough`.
stall() {
  local stalls
  for ((stalls = 0; stalls < STALLS_MAX; stalls++)); do
    if [[ -e $WORK/enough ]]; then return; fi
    pause_node "$1"
    sleep 0.7
    resume_node "$1"
    sleep 0.1
  done
}

# slow_down NODE
slow_down() {
  local late
  late="$(metric "$1" "$LATE_LOOPS")"
  fault_begins "$1 runs for 0.1 of every 0.8 s"
  start_job stalls stall "$1"
  work_goes_on
  until_holds "$1 notices that it is slow" metric_is "$1" "$LATE_LOOPS" -gt "$late"
  touch "$WORK/enough"
  await_job stalls
  rm "$WORK/enough"
  fault_ends "$1 runs all the time again"
  prove stalls_noticed $(($(metric "$1" "$LATE_LOOPS") - late))
}

fault_slow_node() {
  slow_down n2
  note healthy_suspected "$(sightings Suspected n0 n1 n3 n4)"
  prove false_deaths "$(sightings Died n0 n1 n3 n4)" 0 0
}
