# shellcheck shell=bash
# Sourced by chaos/run.sh: the processes beside the nodes, such as the load, each known by a name and ended by its id.

declare -A JOB_PID=()

# start_job NAME COMMAND...
start_job() {
  "${@:2}" &
  JOB_PID[$1]=$!
}

# await_job NAME: until it has ended; fails if it did.
await_job() {
  local pid="${JOB_PID[$1]}" status=0
  wait "$pid" || status=$?
  unset "JOB_PID[$1]"
  return "$status"
}

# stop_job NAME: asks it to end, and waits for that.
stop_job() {
  kill -TERM "${JOB_PID[$1]}"
  await_job "$1"
}

kill_jobs() {
  local pid
  for pid in "${JOB_PID[@]}"; do
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  JOB_PID=()
}
