# shellcheck shell=bash
# Sourced by chaos/run.sh: work that stays open through `upgrade`, in a namespace of its own, apart from the load. A schedule in a named
# zone fires all the time. Each version begins a workflow with a loop and a wait, which moves on in a mixed cluster and under the other
# version, and ends when its own version is back.

readonly OPEN_ZONE=Asia/Kathmandu OPEN_PERIOD=2
OLDER_FLOW='' NEWER_FLOW=''

older() { dotnet "$OLDER/swim.dll" "$@"; }

# at NODE COMMAND...: the command for that node and the namespace of this work.
at() { "${@:2}" --server "${NODE_GRPC[$1]}" --namespace open-work; }

# runs: a line for each run whose task has run, with its tick, its ID and its local time, in the order of the ticks.
runs() { sort -u "$WORK/ticks"; }
has_runs() { (($(runs | wc -l) >= $1)); }
more_runs() { until_holds "$1 more ticks have run" has_runs $(($(runs | wc -l) + $1)); }

write_open_work() {
  : >"$WORK/ticks"
  cat >"$WORK/tick.yaml" <<YAML
tasks:
  - id: note
    tool: shell:exec
    retry: { max_attempts: 5, backoff_ms: 100 }
    arguments:
      argv:
        - sh
        - -c
        - 'echo "\$1" >>"\$0"'
        - $WORK/ticks
        - "\${{ \$RUN.scheduled_time + ' ' + \$RUN.id + ' ' + default(\$RUN.local_time, '-') }}"
YAML
  cat >"$WORK/flow.yaml" <<'YAML'
tasks:
  - id: each
    foreach: [1, 2, 3]
    max_concurrency: 1
    tasks:
      - { id: gate, wait_for: { event: "go-${{ $ITEM }}" } }
      - { id: add, tool: "builtin:echo", arguments: { value: "${{ $ITEM + $OUTPUT[gate] }}" } }
    output: $OUTPUT[add]
  - { id: last, wait_for: { event: end } }
output: "${{ 'sums ' + $OUTPUT[each].join(',') + ' and ' + text($OUTPUT[last]) }}"
YAML
}

# send NODE FLOW EVENT PAYLOAD
send() { until_holds "$1 takes the event $3" at "$1" swim signal "$2" "$3" --payload "$4" --key "$3" >&2; }
has_ended_item() { [[ "$(at "$1" swim get "$2" 2>&1)" =~ "$3 of 3 ended"|each\ +SUCCEEDED ]]; }

# advance NODE FLOW ITEM: lets the loop take that item, and returns when it has.
advance() {
  send "$1" "$2" "go-$3" "${3}0"
  until_holds "the loop of $2 has ended item $3" has_ended_item "$@"
}

# end_flow NODE FLOW
end_flow() {
  send "$1" "$2" end 7
  has_ended_well "$@"
}

has_ended_well() {
  if [[ "$(at "$1" swim get "$2" --wait --timeout "${PATIENCE_SECONDS}s")" == *'sums 11,22,33 and 7'* ]]; then return; fi
  say "$1 does not give the right output of the loop and the wait of $2"
  return 1
}

begin_open_work() {
  write_open_work
  # Only this hour and the next of that zone have ticks, so a node that misreads the zone has none.
  local hour=$((10#$(TZ=$OPEN_ZONE date +%H)))
  until_holds "the schedule is saved" at n0 older schedule create ticks "$WORK/tick.yaml" --zone $OPEN_ZONE --overlap allow \
    --catch-up all --cron "*/$OPEN_PERIOD * $hour,$(((hour + 1) % 24)) * * *" >&2
  OLDER_FLOW="$(until_holds "the loop is stored" at n1 older submit "$WORK/flow.yaml" --key loop)"
  advance n2 "$OLDER_FLOW" 1
  more_runs 2
}

# While both versions are members; NODE runs the newer.
work_on_the_way_up() {
  advance "$1" "$OLDER_FLOW" 2
  more_runs 2
}

work_when_upgraded() {
  advance n4 "$OLDER_FLOW" 3
  NEWER_FLOW="$(until_holds "the second loop is stored" at n2 swim submit "$WORK/flow.yaml" --key second-loop)"
  advance n0 "$NEWER_FLOW" 1
  more_runs 2
}

# While both versions are members again; NODE runs the older.
work_on_the_way_back() {
  advance "$1" "$NEWER_FLOW" 2
  more_runs 2
}

work_when_back() {
  end_flow n3 "$OLDER_FLOW"
  advance n2 "$NEWER_FLOW" 3
  more_runs 2
}

# listed STATE...: the IDs of the schedule's runs in those states, or of all.
listed() { at n0 swim list --label schedule=ticks --limit 100000 -o json "${@/#/--state=}" | grep -oE '\b[0-9a-f]{32}\b' | sort; }
all_have_succeeded() { [[ "$(listed)" == "$(listed SUCCEEDED)" && "$(listed)" == "$(runs | cut -d' ' -f2 | sort)" ]]; }

check_ticks() {
  local tick id local_time now before=''
  while read -r tick id local_time; do
    now="$(date -ud "$tick" +%s)"
    if [[ -n $before ]] && ((now != before + OPEN_PERIOD)); then
      say "$id has the tick $tick, $((now - before)) s after the last"
      return 1
    fi
    [[ $local_time == - || $local_time == "$(TZ=$OPEN_ZONE date -d "$tick" -Iseconds)" ]] || { say "$tick is not $local_time"; return 1; }
    before=$now
  done < <(runs)
  [[ "$(runs | tail -n 1)" != *' -' ]] || { say "the last run does not know its local time"; return 1; }
  say "$(runs | wc -l) ticks in a row have one run each"
}

end_open_work() {
  end_flow n4 "$NEWER_FLOW"
  has_ended_well n2 "$OLDER_FLOW"
  more_runs 3
  until_holds "the schedule is paused" at n1 swim schedule pause ticks >/dev/null
  until_holds "all runs of the schedule have succeeded" all_have_succeeded
  check_ticks
  until_holds "a trigger that counts is taken" at n1 swim schedule trigger ticks >/dev/null
}
