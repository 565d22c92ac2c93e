#!/usr/bin/env bash
# Runs samples/aspire as its README does, in a network of its own that has only loopback: each instance must greet, and the dashboard
# must get their spans, logs and metrics.
# Exit code 0: all held. 77: NOT RUN, this machine allows no such network. Anything else: it ran and failed.
# shellcheck source-path=SCRIPTDIR/../../..
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
cd "$ROOT"

readonly DASHBOARD=127.0.0.1:15000/api/telemetry

if [[ -z ${SWIM_ASPIRE_ISOLATED:-} ]]; then
  # Aspire detaches its processes. They all end with a space of process numbers of their own.
  isolate=(unshare --net --pid --fork --kill-child --mount-proc)
  if ((EUID != 0)); then isolate+=(--map-root-user); fi
  "${isolate[@]}" ip link set lo up 2>/dev/null || { echo "aspire: NOT RUN: it may not make a network of its own" >&2; exit 77; }
  dotnet build samples/aspire/AppHost -c Release --tl:off -nologo -v:quiet
  SWIM_ASPIRE_ISOLATED=1 exec "${isolate[@]}" tests/integration/aspire/run.sh
fi

WORK="$(mktemp -d)"
finish() {
  if (($? != 0)); then tail -n 40 "$WORK/host.log" >&2; fi
  stop_nodes
  rm -rf "$WORK"
}
trap finish EXIT
trap 'exit 130' INT TERM

# says ADDRESS PATTERN [COUNT]: the answer has the pattern at least so often.
says() {
  kill -0 "${NODE_PID[host]}" 2>/dev/null || { echo "aspire: the host has ended" >&2; exit 1; }
  (($(curl --silent --fail --max-time 30 --noproxy '*' "$1" | grep -oE "$2" | wc -l) >= ${3:-1}))
}

ip link set lo up
mkdir "$WORK/temp"
TMPDIR="$WORK/temp" ASPIRE_DASHBOARD_UNSECURED_ALLOW_ANONYMOUS=true \
  dotnet run --project samples/aspire/AppHost -c Release --no-build -- --Data "$WORK/data" >"$WORK/host.log" 2>&1 &
NODE_PID["host"]=$!
for port in 5001 5002 5003; do
  until_holds "the instance at $port is healthy" says "127.0.0.1:$port/health" '^Healthy$'
  until_holds "it sees three members" says "127.0.0.1:$port/swim/v1/cluster/members" MEMBER_STATE_ALIVE 3
  until_holds "it greets" says "127.0.0.1:$port/greet/Ada" '^Hello, Ada!$'
done
for span in 'GET /greet/\{name\}' 'submit greeter:greet' 'workflow greeter:greet' 'greeter:greet'; do
  until_holds "the dashboard has the spans '$span'" says "$DASHBOARD/spans" "\"name\":\"$span\"" 3
done
until_holds "it has the log of the handler" says "$DASHBOARD/logs" 'Greeting \{Name\}' 3
until_holds "it has the metrics of each instance" says "$DASHBOARD/resources" '"hasMetrics":true' 3
echo "aspire: three instances are one cluster, and the dashboard has their spans, logs and metrics"
