# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: among three nodes, a member answers probes but can't be called. The jobs must still run, the nodes must name
# the broken link, and the cluster must recover without an operator.

readonly HANDOVER_MS_MAX=30000 DASHBOARD_MS_MAX=15000
# Each node plans about a third of all jobs, so with this many, some almost certainly depend on the broken link.
readonly SAMPLE_JOBS=15
SCHEME=http HANDOVER_MS=0 FAULT_MS=0 FAULT_LINE=0 FUTURE_JOBS=()

now_ms() { date +%s%3N; }

# request NODE PATH [CURL OPTION...]: prints the response without spaces, and fails on an error status. The certificate isn't checked,
# because that of a node with a wrong clock isn't valid yet.
request() {
  curl --silent --fail --insecure --noproxy '*' --max-time 60 ${SWIM_TOKEN:+--oauth2-bearer "$SWIM_TOKEN"} "${@:3}" \
    "$SCHEME://${NODE_HTTP[$1]}/$2" | tr -d ' \n'
}

responds() { request "$1" "$2" >/dev/null; }
is_not_ready() { [[ "$(request "$1" readyz --no-fail --output /dev/null --write-out '%{http_code}')" == 503 ]]; }

# reach_matches NODE PATTERN: whether the node's response to GetReach matches this extended regular expression.
reach_matches() { [[ "$(request "$1" v1/cluster/reach)" =~ $2 ]]; }

is_fully_connected() {
  local reach
  responds "$1" readyz && reach="$(request "$1" v1/cluster/reach)" && [[ $reach != *LINK_ERROR_KIND_* && $reach != *'"cut_off":true'* ]]
}

prepare_three_nodes() {
  NODES=(n0 n1 n2) SERVING=(n0 n1 n2) RATE=3
  network_up
}

# submit_tasks NODE KEY TASKS: submits a workflow with these tasks, in YAML of one line.
submit_tasks() {
  request "$1" v1/workflows --header 'Content-Type: application/yaml' --header "Idempotency-Key: $2" --data-binary "tasks: [$3]"
}

# folder_task FOLDER FIELDS: a task with these fields that creates the folder.
folder_task() { echo "{ id: run, $2, tool: \"shell:exec\", arguments: { argv: [mkdir, -p, \"$1\"] } }"; }

folders_in() { find "$1" -mindepth 1 | wc -l; }

# submit_future_job NUMBER: the job is due in two days. If it runs, it creates a folder in WORK/early.
submit_future_job() {
  local response task
  task="$(folder_task "$WORK/early/$1" 'depends_on: [wait]')"
  response="$(submit_tasks n0 "future-$1" "{ id: wait, wait_for: { delay: 2d } }, $task")" || return
  [[ $response =~ \"workflow_id\":\"([0-9a-f]+) ]] && FUTURE_JOBS+=("${BASH_REMATCH[1]}")
}

submit_future_jobs() {
  local number
  mkdir "$WORK/early"
  for ((number = 0; number < SAMPLE_JOBS; number++)); do until_holds "n0 accepts a delayed job" submit_future_job "$number"; done
}

is_waiting() { [[ "$(request "$1" "v1/workflows/$2")" == *'"state":"WORKFLOW_STATE_RUNNING"'* ]]; }

check_future_jobs() {
  local name id
  prove jobs_run_early "$(folders_in "$WORK/early")" 0 0
  for name in "${NODES[@]}"; do
    for id in "${FUTURE_JOBS[@]}"; do until_holds "$name has the delayed job $id" is_waiting "$name" "$id"; done
  done
}

# link_breaks WHAT: starts the time for the handover.
link_breaks() {
  fault_begins "$1"
  FAULT_MS="$(now_ms)" FAULT_LINE="$(wc -l <"$WORK/history")"
}

# sample_tags NODE...: the first jobs that these nodes have acknowledged since the link broke.
sample_tags() {
  awk -F '"' -v first="$FAULT_LINE" -v count="$SAMPLE_JOBS" -v servers=",$(servers "$@")," \
    'NR > first && /"workflow_id":"/ && index(servers, "," $8 ",") && count-- > 0 { print $4 }' "$WORK/history"
}

has_run_sample() {
  local tag tags
  mapfile -t tags < <(sample_tags "$@")
  ((${#tags[@]} == SAMPLE_JOBS)) || return
  for tag in "${tags[@]}"; do [[ -d $WORK/sink/$tag ]] || return; done
}

# await_handover NODE...: until the first jobs that these nodes accept during the fault have run.
await_handover() {
  until_holds "the jobs that $* accepted have run" has_run_sample "$@"
  HANDOVER_MS=$(($(now_ms) - FAULT_MS))
  say "the jobs have run after $HANDOVER_MS ms"
}

is_demoted() { reach_matches n0 "\"name\":\"$1\"[^}]*(\{[^}]*\}[^}]*)?\"demoted\":true" && is_not_ready "$1"; }

await_demotion_of_n2() {
  until_holds "n2 is demoted and not ready" is_demoted n2
  DETECT_MS=$(($(now_ms) - FAULT_MS))
  say "n2 is demoted after $DETECT_MS ms"
  await_handover n0 n1
  responds n0 readyz || { say "n0 is not ready"; return 1; }
  responds n1 readyz || { say "n1 is not ready"; return 1; }
}

# names_link NODE FROM TO KIND TEXT: the node's API reports that kind of error for the link, and `swim reach` prints that text.
names_link() {
  local output
  until_holds "$1 reports $4 from $2 to $3" reach_matches "$1" "\"from_name\":\"$2\"[^}]*\"to_name\":\"$3\"[^}]*LINK_ERROR_KIND_$4"
  output="$(ask "$1" reach)"
  echo "$output"
  [[ $output == *"$2 can't call $3 at $(peer_addresses "$3"):7400: $5"* ]] || { say "swim reach on $1 doesn't name the link"; return 1; }
}

# has_dashboard NODE: the Cluster page lists broken links, and doesn't wait long for the members that the node can't call.
has_dashboard() {
  local page started
  started="$(now_ms)"
  page="$(request "$1" '?view=cluster')"
  [[ $page == *'<trid="link-'* ]] || { say "the dashboard of $1 lists no broken link"; return 1; }
  prove "$1_dashboard_ms" $(($(now_ms) - started)) 0 "$DASHBOARD_MS_MAX"
}

# Call it once the fault has ended. The durations are checked last, so that a slow run still shows whether the cluster recovers.
await_recovery() {
  local name ended
  ended="$(now_ms)"
  for name in "${NODES[@]}"; do until_holds "$name is ready and has no broken link" is_fully_connected "$name"; done
  note recovery_ms $(($(now_ms) - ended))
  each_accepts_work "${NODES[@]}"
  work_goes_on
  check_future_jobs
  if ((DETECT_MS >= 0)); then prove demotion_ms "$DETECT_MS" 0 "$HANDOVER_MS_MAX"; fi
  prove handover_ms "$HANDOVER_MS" 0 "$HANDOVER_MS_MAX"
}

# cut_off_n2 FILTERED...: the checks for a firewall that has just begun to drop the calls to n2, on these nodes.
cut_off_n2() {
  local health status=0
  await_demotion_of_n2
  names_link n0 n0 n2 NO_RESPONSE "no response"
  names_link n2 n1 n2 NO_RESPONSE "no response"
  has_dashboard n0
  has_dashboard n2
  health="$(ask n2 health 2>&1)" || status=$?
  [[ $status == 3 && $health == *"cut off"* ]] || { say "swim health on n2 exited with $status: $health"; return 1; }
  end_cut "$@"
  await_recovery
}

means_tcp_blocked() { has_firewall; }
prepare_tcp_blocked() { prepare_three_nodes; }

fault_tcp_blocked() {
  submit_future_jobs
  drop_matching n2 "n0 n1" "ip protocol tcp"
  drop_matching "n0 n1" n2 "ip protocol tcp"
  link_breaks "TCP to and from n2 is blocked"
  cut_off_n2 "${NODES[@]}"
}

means_tcp_inbound() { has_firewall; }
prepare_tcp_inbound() { prepare_three_nodes; }

fault_tcp_inbound() {
  submit_future_jobs
  drop_matching n2 "n0 n1" "tcp dport 7400"
  link_breaks "the gRPC port of n2 is blocked"
  cut_off_n2 n2
}

means_mtu_black_hole() { has_firewall; }
prepare_mtu_black_hole() { prepare_three_nodes; }

submit_large_job() {
  local value
  value="$(head -c 3000 /dev/urandom | base64 --wrap 0)"
  submit_tasks "$1" "large-$1" "{ id: echo, tool: \"builtin:echo\", arguments: { value: \"$value\" } }" >/dev/null
}

# No ICMP message tells the sender, so it keeps retransmitting packets of the same size. A link works until its first large packet, which
# the load alone may not send for a while.
fault_mtu_black_hole() {
  local name
  submit_future_jobs
  drop_matching n2 "n0 n1" "meta length gt 1400"
  drop_matching "n0 n1" n2 "meta length gt 1400"
  link_breaks "packets over 1,400 bytes to and from n2 are lost"
  for name in n0 n1; do start_job "large-$name" until_holds "$name accepts a large job" submit_large_job "$name"; done
  cut_off_n2 "${NODES[@]}"
  for name in n0 n1; do await_job "large-$name"; done
}

means_cut_pair() { has_firewall; }

prepare_cut_pair() {
  prepare_three_nodes
  OWN_ARGS['n1']='--capabilities shop'
}

has_run_pinned_jobs() { (($(folders_in "$WORK/pinned") == SAMPLE_JOBS)); }

# Only n1 can run these jobs, so those that n2 plans need the broken link until another member plans them.
run_pinned_jobs() {
  local number task
  mkdir "$WORK/pinned"
  for ((number = 0; number < SAMPLE_JOBS; number++)); do
    task="$(folder_task "$WORK/pinned/$number" 'capabilities: [shop]')"
    until_holds "n1 accepts a job for itself" submit_tasks n1 "pinned-$number" "$task" >/dev/null
  done
  until_holds "n1 has run its own jobs" has_run_pinned_jobs
}

fault_cut_pair() {
  local name
  submit_future_jobs
  cut_apart n1 n2
  link_breaks "n1 | n2, and n0 reaches both"
  run_pinned_jobs
  await_handover n1 n2
  names_link n0 n1 n2 NO_RESPONSE "no response"
  names_link n1 n2 n1 NO_RESPONSE "no response"
  has_dashboard n1
  for name in "${NODES[@]}"; do
    responds "$name" readyz || { say "$name is not ready, although it reaches half of its peers"; return 1; }
  done
  end_cut n1 n2
  await_recovery
}

means_clock_tls() { has_network && has_faketime; }

prepare_clock_tls() {
  prepare_three_nodes
  (umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
  NODE_ARGS+=(--tls on --keys-file "$WORK/keys") SCHEME=https
  SWIM_TOKEN="$(swim token user load --may admin --keys-file "$WORK/keys")"
  export SWIM_TOKEN
}

# The node's certificate isn't valid yet, so it can't compare clocks over gRPC. By its own clock, the delayed jobs are due.
fault_clock_tls() {
  submit_future_jobs
  stop_member n2
  fake_clock n2 +3d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_CACHE_DURATION=1
  start_member n2
  until_holds "n2 has started" responds n2 livez
  link_breaks "n2 has restarted, three days ahead"
  await_demotion_of_n2
  names_link n0 n0 n2 CLOCK "a certificate isn't valid at this time"
  work_goes_on
  correct_clocks n2
  await_recovery
}
