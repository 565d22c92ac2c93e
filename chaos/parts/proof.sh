# shellcheck shell=bash
# Sourced by chaos/run.sh: what shows that a fault happened, and when.

# fault_begins WHAT, fault_ends WHAT: say so, and note the time for the timeline. A fault that begins ends the one before.
fault_begins() {
  say "$1"
  echo "$(date +%s%3N) $1" >>"$WORK/faults"
}

fault_ends() {
  say "$1"
  echo "$(date +%s%3N) " >>"$WORK/faults"
}

# note NAME COUNT: for the scorecard.
note() { echo "$1 $2" >>"$WORK/proof"; }

# prove NAME COUNT [LEAST [MOST]]: the same; fails unless the count is within these bounds, by default at least 1.
prove() {
  note "$1" "$2"
  if (($2 >= ${3:-1} && $2 <= ${4:-$2})); then return; fi
  say "$1 is $2, and must be at least ${3:-1}${4:+ and at most $4}"
  return 1
}

# print_proof: the scorecard of a scenario whose own checks have passed.
print_proof() { echo "{\"scenario\":\"$SCENARIO\",\"ok\":true,\"proof\":{$(sed -E 's/(.*) /"\1":/' "$WORK/proof" | paste -sd,)}}"; }

# metric NODE START [FACTOR]: the sum of the node's series whose names and labels begin so, as a whole number. Fails if it does not answer.
metric() {
  curl --silent --fail --noproxy '*' --max-time 60 "http://${NODE_HTTP[$1]}/metrics" |
    awk -v start="$2" -v factor="${3:-1}" 'index($0, start) == 1 { sum += $NF } END { printf "%.0f\n", sum * factor }'
}

# metric_is NODE START -gt|-lt|-eq NUMBER [FACTOR]
metric_is() {
  local value
  value="$(metric "$1" "$2" "${5:-1}")" && test "$value" "$3" "$4"
}

# has_logged EVENT NODE...: whether one of them has.
has_logged() {
  local name
  for name in "${@:2}"; do
    if grep -q "\[$1\]" "$WORK/$name.err"; then return; fi
  done
  return 1
}

# times_logged EVENT NODE: in all its lives.
times_logged() { grep -c "\[$1\]" "$WORK/$2.err" || true; }

# sightings EVENT NODE...: how often a node has told that of one of these, such as Suspected, Died or Refuted.
sightings() { awk -v what="$1" -v nodes=" ${*:2} " '$3 == what && index(nodes, " " $4 " ") { n++ } END { print n + 0 }' "$WORK/sightings"; }

draw_timeline() {
  local name="$SCENARIO"
  if ((IN_CONTAINERS)); then name+=-compose; fi
  mkdir -p "$TIMELINES"
  chaos timeline "$name, seed $SEED" "$(commas "${NODES[@]}")" "$WORK"/{history,sink,faults,sightings} >"$TIMELINES/$name.svg"
}
