# Sourced by chaos/run.sh: work that the older version begins and that stays open through `upgrade`. A schedule in a named zone fires all
# the time, and a workflow stands in a loop and at a wait. Both are in a namespace of their own, apart from the load.

readonly OPEN_ZONE=Asia/Kathmandu OPEN_PERIOD=2
OPEN_FLOW=''

older() { dotnet "$OLDER/swim.dll" "$@"; }

# at NODE COMMAND...: the command for that node and the namespace of this work.
at() { "${@:2}" --server "${NODE_GRPC[$1]}" --namespace open-work; }

# older_has WORD COMMAND...: whether the older version's help for that command has the word.
older_has() { [[ "$(older "${@:2}" --help 2>&1)" == *"$1"* ]]; }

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

send() { until_holds "$1 takes the event $2" at "$1" swim signal "$OPEN_FLOW" "$2" --payload "$3" --key "$2" >&2; }

begin_open_work() {
  if ! older_has backfill schedule; then say "the older version has no schedules: only the load is checked"; return; fi
  write_open_work
  # Only this hour and the next of that zone have ticks, so a node that misreads the zone has none.
  local hour=$((10#$(TZ=$OPEN_ZONE date +%H)))
  until_holds "the schedule is saved" at n0 older schedule create ticks "$WORK/tick.yaml" --zone $OPEN_ZONE --overlap allow \
    --catch-up all --cron "*/$OPEN_PERIOD * $hour,$(((hour + 1) % 24)) * * *" >&2
  OPEN_FLOW="$(until_holds "the loop is stored" at n1 older submit "$WORK/flow.yaml" --key loop)"
  send n2 go-1 10
  more_runs 2
}

# While both versions are members; NODE runs the newer.
use_open_work() {
  if [[ -z $OPEN_FLOW ]]; then return; fi
  send "$1" go-2 20
  more_runs 2
  if older_has --count-for-overlap schedule trigger; then return; fi
  [[ "$(at "$1" swim schedule trigger ticks --count-for-overlap 2>&1)" == *MEMBER_TOO_OLD* ]] ||
    { say "a trigger that counts was not refused beside older members"; return 1; }
  [[ "$(at "$1" swim schedule create other "$WORK/tick.yaml" --cron @yearly 2>&1)" == *MEMBER_TOO_OLD* ]] ||
    { say "a document that names the local time was not refused beside older members"; return 1; }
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
  if [[ -z $OPEN_FLOW ]]; then return; fi
  send n4 go-3 30
  send n3 end 7
  [[ "$(at n2 swim get "$OPEN_FLOW" --wait --timeout "${PATIENCE_SECONDS}s")" == *'sums 11,22,33 and 7'* ]] ||
    { say "the loop and the wait have not ended with the right output"; return 1; }
  more_runs 3
  until_holds "the schedule is paused" at n1 swim schedule pause ticks >/dev/null
  until_holds "all runs of the schedule have succeeded" all_have_succeeded
  check_ticks
  until_holds "a trigger that counts is taken" at n1 swim schedule trigger ticks --count-for-overlap >/dev/null
}
