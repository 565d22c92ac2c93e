#!/usr/bin/env bash
# The main job, start to finish, on real processes: a five-node cluster on loopback, a workflow over this repository's own files
# submitted to one node, a node killed while it works on it, the finished result read from a third and checked against `wc`.
# Exits 0 only if all of that was true. Leaves nothing behind.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/frugal.sh"
source "$ROOT/eng/cluster.sh"
cd "$ROOT"

readonly NODES=(n0 n1 n2 n3 n4) SUBMIT=n0
# More would only make the demo longer.
readonly FILES_MAX=150
readonly WIDTH=5 EXIT_NOT_SUCCEEDED=1
WORK="$(mktemp -d)"

finish() {
  local status=$?
  # A second Ctrl-C would leave nodes behind.
  trap '' INT TERM
  stop_nodes
  if ((status != 0)); then
    echo "demo failed; the ends of the nodes' logs:" >&2
    tail -n 5 "$WORK"/*.err >&2 2>/dev/null || true
  fi
  rm -rf "$WORK"
}
trap finish EXIT
trap 'exit 130' INT TERM

say() { echo "[$SECONDS s] $*"; }
die() { echo "demo: $*" >&2; exit 1; }
# ask NODE ARGS...: the command `swim ARGS`, to that node. On a busy machine an answer may not come; then it is asked for again.
ask() { swim "${@:2}" --server "${NODE_GRPC[$1]}" --timeout "${PATIENCE_SECONDS}s"; }

# field NAME: the first value of that name in the JSON on standard input.
field() { grep -oE "\"$1\": (\"[^\"]*\"|[^,} ]+)" | sed -nE '1s/^[^:]*: "?([^"]*)"?$/\1/p'; }

# tasks: `ID STATE ATTEMPT EXECUTOR` of each task in the workflow on standard input.
tasks() {
  grep -oE '\{ "id": "[^"]*", "state": "[^"]*", "attempt": [0-9]+, "executor": "[^"]*"' |
    sed -E 's/.*"id": "([^"]*)", "state": "TASK_STATE_([^"]*)", "attempt": ([0-9]+), "executor": "([^"]*)"/\1 \2 \3 \4/'
}

start_cluster() {
  local base i name
  base="$(free_base $WIDTH)"
  for i in "${!NODES[@]}"; do
    local join=(--seeds "127.0.0.1:$base")
    ((i > 0)) || join=()
    start_node "${NODES[i]}" --cluster "demo-$$" --bind 127.0.0.1 --grpc-port $((base + 10 * i)) --http-port $((base + 10 * i + 1)) \
      --udp-port $((base + 10 * i + 2)) --zone "z$i" --allow-shell "${join[@]}"
  done
  for name in "${NODES[@]}"; do wait_ready "$name"; done
}

# until_alive COUNT NAME...: each of the nodes named sees that many members alive.
until_alive() {
  local name
  for name in "${@:2}"; do until_holds "$name sees $1 members alive" sees_alive "${NODE_GRPC[$name]}" "$1"; done
}

# until_waiting: the workflow's tasks, as `tasks` has them, once all that wait for GO run.
until_waiting() {
  local now='' all end=$((SECONDS + PATIENCE_SECONDS))
  all="$(grep -c '"until-[0-9]*", tool' "$WORK/workflow.yaml")"
  until [[ "$(grep -cE '^until-.* RUNNING ' <<<"$now")" == "$all" ]]; do
    ((SECONDS < end)) || die "the workflow does not come to wait: $now"
    now="$(ask $SUBMIT get "$ID" -o json | tasks)" || true
  done
  echo "$now"
}

# held NAME: those of the tasks on standard input that wait on that node.
held() { awk -v node="${NODE_ID[$1]}" '/^until-/ && $2 == "RUNNING" && $4 == node { print $1 }'; }

# choose_victim: a node, not the one submitted to, that runs a part of the workflow; one that also owns the workflow if there is such a
# node. Sets VICTIM, HELD, ROLE.
choose_victim() {
  local name now held
  now="$(until_waiting)"
  VICTIM=''
  for name in "${NODES[@]}"; do
    held="$(held "$name" <<<"$now")"
    if [[ $name == "$SUBMIT" || -z $held ]]; then continue; fi
    VICTIM=$name HELD=$held ROLE="which was executing"
    if [[ $(ask "$name" status -o json | field workflows) == 1 ]]; then
      ROLE="an owner of the workflow that was executing"
      return
    fi
  done
  [[ -n $VICTIM ]] || die "no other node executes a part of the workflow"
}

# submit: sets ID. The key makes it safe to repeat.
submit() {
  ID="$(ask $SUBMIT submit "$WORK/workflow.yaml" --key demo -o json | field workflow_id)"
  [[ -n $ID ]]
}

# read_end: whether READ tells how the workflow ended, well or not.
read_end() {
  ask "$READ" get "$ID" --wait -o json >"$WORK/result.json" || (($? == EXIT_NOT_SUCCEEDED)) || return
  ask "$READ" get "$ID" >"$WORK/result.txt" || (($? == EXIT_NOT_SUCCEEDED))
}

# --- Build, start, see one another. Compiling ahead of time would take longer than it saves here.
build_swim
say "starting ${#NODES[@]} nodes"
start_cluster
until_alive "${#NODES[@]}" "${NODES[@]}"
declare -A NODE_ID=()
for name in "${NODES[@]}"; do NODE_ID[$name]="$(sed -nE 's/^ready node=([^ ]+).*/\1/p' "$WORK/$name.out")"; done
say "every node sees ${#NODES[@]} members alive:"
until_holds "$SUBMIT names the members" ask $SUBMIT members

# --- Submit. Ten files are counted at once, the others when GO exists: the workflow cannot end before a node is killed.
readonly GO="$WORK/go"
find protos scripts src samples -type d \( -name bin -o -name obj \) -prune -o -type f \( -name '*.cs' -o -name '*.proto' -o -name '*.sh' -o -name '*.yaml' \) -print |
  LC_ALL=C sort | awk -v max=$FILES_MAX 'NR <= max' >"$WORK/files"
samples/text-statistics/make-workflow.sh --until "$GO" <"$WORK/files" >"$WORK/workflow.yaml"
say "submitting a workflow over $(wc -l <"$WORK/files") files to $SUBMIT"
until_holds "$SUBMIT takes the workflow" submit

# --- Kill a node that executes a part of it.
choose_victim
kill_node "$VICTIM"
touch "$GO"
say "killed $VICTIM (kill -9), $ROLE: $(xargs <<<"$HELD")"

# --- Read the end from a node that was neither submitted to nor killed.
for READ in "${NODES[@]}"; do [[ $READ == "$SUBMIT" || $READ == "$VICTIM" ]] || break; done
say "waiting for the end, asking $READ"
until_holds "$READ tells the end" read_end
[[ "$(field state <"$WORK/result.json")" == WORKFLOW_STATE_SUCCEEDED ]] || die "the workflow did not succeed: $(cut -c1-2000 "$WORK/result.json")"
AGAIN=0
for task in $HELD; do
  read -r _ state attempt executor < <(tasks <"$WORK/result.json" | grep "^$task ")
  [[ $state == SUCCEEDED ]] || die "task $task, which $VICTIM was executing, is $state"
  if [[ $executor != "${NODE_ID[$VICTIM]}" ]] && ((attempt > 1)); then AGAIN=$((AGAIN + 1)); fi
done
((AGAIN > 0)) || die "no task was taken over from $VICTIM"

# --- The same count by another way.
EXPECTED="$(tr '\n' '\0' <"$WORK/files" | LC_ALL=C xargs -0 wc -lwc | tail -n 1 | awk '{ print $1, $2, $3 }')"
TOTAL="$(sed -nE 's/^ *"total": "([0-9 ]+)".*/\1/p' "$WORK/result.txt")"
sed -n '/^{/,$p' "$WORK/result.txt"
say "executed by: $(tasks <"$WORK/result.json" | while read -r _ _ _ id; do for name in "${NODES[@]}"; do [[ ${NODE_ID[$name]} != "$id" ]] || echo "$name"; done; done | sort | uniq -c | awk '{ printf "%s%s %d", sep, $2, $1; sep = ", " }')"
say "taken over from $VICTIM: $AGAIN"
say "total of the workflow: $TOTAL; of wc: $EXPECTED"
[[ -n $TOTAL && $TOTAL == "$EXPECTED" ]] || die "the totals differ"
until_alive $((${#NODES[@]} - 1)) "$READ"
say "$READ knows that $VICTIM is gone"
say "demo ok"
