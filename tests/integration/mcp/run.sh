#!/usr/bin/env bash
# The MCP project's reference server as a pool of one node, over stdio, Streamable HTTP and SSE. Workflows go to another node. Then the
# project's client uses swim mcp. At the end the node is killed, and its server must end with it.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
cd "$ROOT"

readonly MCP=tests/integration/mcp
readonly ANY_PORTS=(--cluster "mcp-$$" --grpc-port 0 --http-port 0 --udp-port 0)
need_clients node
npm ci --prefix "$MCP" --ignore-scripts --no-audit --no-fund --loglevel error
scripts/swim.sh --version

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT

fail() { echo "mcp: $1" >&2; tail -n 20 "$WORK/n0.err" >&2; exit 1; }
says() { [[ "$("${@:2}" 2>&1)" == *"$1"* ]]; }
expect() { says "$@" || fail "'${*:2}' does not say '$1': $("${@:2}" 2>&1)"; }
# submit TOOL ARGUMENTS
submit() { swim submit - <<<"tasks: [{ id: t, tool: '$1', arguments: { $2 }, timeout_ms: 10m }]"; }
port_of() { sed -n 's/^port=//p' "$WORK/$1.log"; }
children_of() { grep -ls "^PPid:.$1\$" /proc/[0-9]*/status | cut -d/ -f3 || true; }

for mode in streamableHttp sse; do
  node --require "./$MCP/loopback.cjs" "$MCP/node_modules/.bin/mcp-server-everything" "$mode" >"$WORK/$mode.log" 2>&1 &
  NODE_PID[$mode]=$!
  until_holds "the server listens for $mode" grep -qs ^port= "$WORK/$mode.log"
done
HTTP_PORT="$(port_of streamableHttp)" SSE_PORT="$(port_of sse)" start_node n0 "${ANY_PORTS[@]}" --mcp-servers "$MCP/servers.json"
wait_ready n0
start_node n1 "${ANY_PORTS[@]}" --seeds "${NODE_GRPC[n0]}"
wait_ready n1
export SWIM_SERVER="${NODE_GRPC[n1]}"
for server in stdio http sse; do until_holds "mcp/$server is served" says get-sum swim workers "mcp/$server"; done

expect "Echo: The sum of 36 and 6 is 42." swim run "$MCP/workflow.yaml" --timeout "${PATIENCE_SECONDS}s"
echo "mcp: one workflow over stdio, Streamable HTTP and SSE"

expect "Did you mean 'stdio'?" submit mcp/stdoi:echo "message: a"
expect "Did you mean 'mcp/stdio:get-sum'?" submit mcp/stdio:get_sum "a: 1, b: 2"
expect "'b' must be a number" submit mcp/stdio:get-sum "a: 1, b: two"
expect "Did you mean 'Chicago'?" submit mcp/http:get-structured-content "location: Chikago"
echo "mcp: a wrong server, tool or argument is refused"

long="$(submit mcp/stdio:trigger-long-running-operation "duration: 600, steps: 3000")"
until_holds "the call shows its progress" says "%" swim get "$long"
node "$MCP/client.js" dotnet "$NODE_PROGRAM" mcp --allow-submit
echo "mcp: a client runs a workflow through swim mcp"

children="$(children_of "${NODE_PID[n0]}")"
[[ -n $children ]] || fail "the node has no child process"
kill_node n0
for child in $children; do until_holds "process $child ends with its node" test ! -d "/proc/$child/cwd/"; done
echo "mcp: ok"
