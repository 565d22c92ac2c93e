# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: the clients of the cluster.

RATE=15 CONSISTENCY=any MIX=plain
# The nodes that the clients know: those of the start.
SERVING=(n0 n1 n2 n3 n4)

# mix_load: with loops, approvals, sagas, workers and a schedule, which take about three times the work.
mix_load() {
  MIX=mixed
  RATE=5
}

# start_bystanders: those that are there for the whole run. The workers begin at opposite ends of the list of nodes.
start_bystanders() {
  if [[ $MIX == mixed || -n $TIMELINES ]]; then start_job lookout dotnet "$CHAOS" watch "$(servers "${SERVING[@]}")" >>"$WORK/sightings"; fi
  if [[ $MIX != mixed ]]; then return; fi
  start_job first-worker dotnet "$CHAOS" worker "$(servers n0 n1 n2 n3 n4)"
  start_job second-worker dotnet "$CHAOS" worker "$(servers n4 n3 n2 n1 n0)"
  until_holds "a worker is connected" has_worker
}

has_worker() { [[ "$(swim workers --server "${NODE_GRPC[n0]}" 2>&1)" == *chaos* ]]; }

start_load() {
  start_job load dotnet "$CHAOS" load "$(servers "${SERVING[@]}")" "$WORK/history" "$WORK/sink" "$RATE" "$CONSISTENCY" "$MIX"
  load_goes_on
  if [[ $MIX == mixed ]]; then until_holds "the schedule fires" has_ticks; fi
}

has_ticks() { compgen -G "$WORK/sink/ticks-*" >/dev/null; }

# load_goes_on: for --seconds; on a busy machine longer, until a second's worth of it was acked.
load_goes_on() {
  local end=$((SECONDS + PHASE))
  more_acks "$RATE"
  while ((SECONDS < end)); do sleep 0.1; done
}

# work_goes_on: the same, and then until a second's worth of workflows has had effects.
work_goes_on() {
  local before
  before="$(effects)"
  load_goes_on
  until_holds "$RATE more workflows have an effect" has_effects $((before + RATE))
}

# stop_load: afterwards the history also has the calls of other clients, which wrote them to history.NAME.
stop_load() {
  local other
  load_goes_on
  stop_job load
  for other in "$WORK"/history.*; do
    [[ -f $other ]] || continue
    cat "$other" >>"$WORK/history"
    rm "$other"
  done
}

effects() { find "$WORK/sink" -mindepth 1 -maxdepth 1 | wc -l; }
has_effects() { (($(effects) >= $1)); }

# acks: how many workflows the load was told of so far.
acks() { grep -c '"workflow_id":"' "$WORK/history" || true; }
has_acks() { (($(acks) >= $1)); }

# more_acks COUNT: until so many more workflows were acked than now.
more_acks() { until_holds "$1 more workflows are acked" has_acks $(($(acks) + $1)); }

# store NODE DOCUMENT: submits it and prints its id. A busy node may not answer in time; the key makes it safe to ask again.
store() { until_holds "$1 takes $2" swim submit "$2" --server "${NODE_GRPC[$1]}" --key "$BASHPID-$(date +%s%N)"; }

# succeeds NODE ID: until that node tells that the workflow succeeded.
succeeds() { until_holds "$1 tells that $2 succeeded" swim get "$2" --wait --server "${NODE_GRPC[$1]}" --timeout "${PATIENCE_SECONDS}s"; }
