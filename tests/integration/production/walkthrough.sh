#!/usr/bin/env bash
# Follows docs/operations/production.md on three machines, and then checks what the page promises but doesn't print.
# tests/integration/production/run.sh runs it as process 1 of new namespaces, in the folder of the README's project.
set -euo pipefail
source "$ROOT/tests/integration/production/machines.sh"

readonly HOSTS=(app-1 app-2 app-3)
readonly SWIM=bin/deploy/tools/swim

fail() { echo "production: $1" >&2; exit 1; }
print_logs() { tail -n 25 "$MACHINES"/*/var/systemctl/*.log >&2; }

# Enqueues jobs on the first instance, from when it is first healthy until the page stops it. Prints a line for each of them.
probe_first_instance() {
  local running="$MACHINES/app-1/var/systemctl/hello.service.pid" pid
  until curl --fail --silent --output /dev/null app-1:8080/health; do sleep 0.2; done
  pid="$(<"$running")"
  while curl --fail --silent --show-error --request POST --write-out '\n' app-1:8080/greet/Ada; do sleep 0.5; done
  [[ "$(cat "$running" 2>/dev/null)" != "$pid" ]]
}

# check_jobs WHERE FILE: the file is the output of `swim list`. It must contain every job that the first instance acknowledged.
check_jobs() {
  local id
  for id in "${acknowledged[@]}"; do grep -q "$id" "$2" || fail "job $id is missing $1"; done
}

restore_backup() {
  "$SWIM" restore "$MACHINES/app-1/var/lib/hello-backup/hello.swimb" --data restored --cluster restored >/dev/null
  "$SWIM" node --data restored --cluster restored --tls on --keys-file ~/swim-keys >restored.log 2>&1 &
  curl --fail --silent --retry 120 --retry-delay 1 --retry-all-errors --output /dev/null 127.0.0.1:7401/readyz ||
    fail "the restored node doesn't start: $(<restored.log)"
}

[[ $$ == 1 ]] || fail "run tests/integration/production/run.sh instead, because this script changes the network and the mounts"
source "$ROOT/eng/frugal.sh"
create_machines "${HOSTS[@]}"
# The services get those settings of frugal.sh that save CPU time in short-lived processes.
frugal="$(env | grep -E '^DOTNET_(TieredPGO|ThreadPool|EnableWriteXorExecute)' | xargs)"
# shellcheck disable=SC2029 # The settings are those of this shell.
for host in "${HOSTS[@]}"; do ssh "root@$host" "systemctl set-environment $frugal"; done
trap print_logs EXIT
probe_first_instance >probe.out 2>probe.err &
probe=$!
"$PYTHON" "$ROOT/eng/doc_blocks.py" tutorial "$ROOT/docs/operations/production.md" .
wait "$probe" || fail "the first instance rejected a job while the cluster was growing: $(<probe.err)"
mapfile -t acknowledged < <(grep -oP '"id":"\K[0-9a-f]{32}' probe.out)
((${#acknowledged[@]} > 0)) || fail "the first instance acknowledged no job"
[[ "$(cat "$MACHINES"/*/var/systemctl/hello.service.log | grep -c 'started a new cluster')" == 1 ]] ||
  fail "the logs don't say exactly once that a new cluster was started"

"$SWIM" list --limit 100000 --output json >deployed.json
check_jobs "after the deployment" deployed.json
restore_backup
SWIM_KEYS_FILE=~/swim-keys XDG_CONFIG_HOME="$PWD/no-contexts" "$SWIM" list --limit 100000 --output json >restored.json
check_jobs "from the restored backup" restored.json
trap - EXIT
echo "production: the first instance served throughout, and its ${#acknowledged[@]} jobs survived a deployment and a restore"
