#!/usr/bin/env bash
# A benchmark on one node, then on three that replicate:
#   scripts/bench.sh peers [PART...]                             an application against the last release and other engines, as ratios
#                                                               parts: one, three, fresh, even, sustained, waiting, million, burst, idle,
#                                                               defaults, methods, hangfire, bullmq, restate, dbos, temporal,
#                                                               bulk (job batches, against Graphile Worker), bulk-three (on three nodes),
#                                                               bulk-tuned (with the runtime settings for a fast start),
#                                                               bulk-sustained (through archiving), languages (TypeScript and Python),
#                                                               features (payloads, options, snoozes and TLS, against a plain job),
#                                                               entities (requests, against Restate's virtual objects),
#                                                               regression (single jobs, DAGs and workflow methods; included in one)
#   scripts/bench.sh cluster [OPTION...]                         the cost of jobs and workflow methods on 1, 3, 6 and 12 nodes; options:
#                                                               --nodes N,... --work jobs,keyed,grpc,one-node,methods --rounds N
#                                                               --seconds N --warm-up-limit SECONDS --compare (with the last release) --tls
#   scripts/bench.sh hangfire-adapter                            one Hangfire application on PostgreSQL and on Swim.Hangfire, as a ratio;
#                                                               100 synchronous callers on the thread pool of a new process
#   scripts/bench.sh workflow [SECONDS per level, default 10]    small workflows of tasks that do nothing, 1, 64 and 200 in flight:
#                                                               as built-in tools, as handlers in the nodes, and in a worker process
#   scripts/bench.sh workers                                     finding one of 10,000 workers; progress from a worker to a client
#   scripts/bench.sh tls [SECONDS per level, default 10]         the same workflows on three nodes in clear text and three with --tls on
#   scripts/bench.sh speedup                                     tasks of 100 ms side by side, one workflow at a time
#   scripts/bench.sh steal [SLOTS of each node, default 4]       tasks with one home: five nodes with and without stealing, 100 simulated
#   scripts/bench.sh backlog [SLOTS of each node, default 16]    memory and rates of three nodes with 1,000,000 queued tasks
#   scripts/bench.sh flow [SLOTS of each node, default 16]       large loops, fan-ins, chains and many waits on three nodes
#   scripts/bench.sh schedules [SLOTS of each node, default 16]  how late 10,000 schedules start on three nodes
#   scripts/bench.sh delayed                                     memory, restart and lateness of an application with 100,000 delayed jobs
#   scripts/bench.sh survivor                                    calls of an application whose second instance is down, against a lone one
#   scripts/bench.sh methods                                     the cost of a step in workflow methods of 1,000 and of 10,000 steps
#   scripts/bench.sh entity-heap                                 the live heap after 20,000 and after 200,000 signals to one entity
#   scripts/bench.sh page [PART, default all] [JOBS]             screens: the dashboard over 100,000 runs and for 10,000 tasks, and the cost
#                                                               of open pages; search: a text search in JOBS jobs (default 1,000,000)
#   scripts/bench.sh adapt [SEEDS, default 20] [PART...]         what is gained where things fail, simulated; parts: breaker, limit, routing
#   scripts/bench.sh centre [PART...]                            simulated clusters with costs of real nodes; parts: compare (with and
#                                                               without a centre), scale (as many nodes as end in ten minutes)
#   scripts/bench.sh state [PART...]                            bytes of repair, merging, durable writes, healing, recovery of 1 M cells; starts no node
#                                                               parts: cells, orset, durable, paced, heal, recovery
#   scripts/bench.sh ring                                        how evenly buckets are shared, what a join moves, how long a ring takes; starts no node
#   scripts/bench.sh history [JOBS, default 10000000] [PART...]  ended jobs; parts: large, heap, join, expiry, backup, failures
#   scripts/bench.sh gossip                                      rounds and messages until everybody has a write; starts no node
#   scripts/bench.sh membership                                  5 and 32 nodes as processes beside as many of Debian's serf: joining, finding the dead, cost at rest
# The last line of standard output is one JSON object. Exits 1 if a target is missed, 2 for an unknown name.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/cluster.sh"
cd "$ROOT"

readonly NAME="${1:-}" SECONDS_EACH="${2:-10}"
NAMES='peers|cluster|hangfire-adapter|workflow|tls|workers|speedup|steal|backlog|flow|schedules|delayed|survivor|methods'
readonly NAMES+='|entity-heap|history|page|adapt|centre|state|gossip|ring|membership'
[[ $NAME =~ ^($NAMES)$ ]] || { echo "usage: scripts/bench.sh $NAMES [ARGUMENT...]" >&2; exit 2; }

# In the checkout, since /tmp is memory on many machines and a log in memory proves nothing.
mkdir -p artifacts/bench
WORK="$(mktemp -d "$ROOT/artifacts/bench/XXXXXX")"
trap 'stop_nodes; rm -rf "$WORK"' EXIT

COMMIT="$(git describe --always --dirty 2>/dev/null || echo unknown)"
LAST_RELEASE="$(sed -n 's/^readonly LAST_RELEASE=//p' eng/checks.sh)"

if [[ $NAME == cluster ]]; then
  # The driver and the swim command run no nodes here, so a change to the product rebuilds only the application.
  build_program tests/benchmarks/Swim.Benchmarks swim-bench "$ROOT/tests/benchmarks/Swim.Benchmarks"
  driver="$PROGRAM" release=none
  current="$(tests/benchmarks/peers/build.sh)"
  if [[ " $* " == *' --compare '* ]]; then release="$(tests/benchmarks/peers/build.sh "$LAST_RELEASE")"; fi
  if [[ " $* " == *' --tls '* ]]; then
    [[ -f $NODE_PROGRAM ]] || build_swim
    (umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
    swim token user bench --may 'submit load:*' --keys-file "$WORK/keys" >"$WORK/token"
  fi
  dotnet "$driver" cluster "$COMMIT" "$WORK" "$current" "$release" "${@:2}"
  exit
fi

if [[ $NAME != hangfire-adapter ]]; then scripts/swim.sh --version; fi
echo "Building the benchmarks." >&2
build_project tests/benchmarks/Swim.Benchmarks >&2
readonly BENCH=tests/benchmarks/Swim.Benchmarks/bin/Release/net10.0/swim-bench.dll
# The one that is installed, or that of Debian, unpacked into a folder; nothing is installed.
find_serf() {
  if command -v serf; then return; fi
  local folder="$ROOT/artifacts/serf"
  if [[ ! -x $folder/usr/bin/serf ]]; then
    mkdir -p "$folder"
    (cd "$folder" && apt-get download -qq serf && dpkg -x serf_*.deb .) >&2 || return 0
  fi
  echo "$folder/usr/bin/serf"
}
if [[ $NAME == membership ]]; then
  serf="$(find_serf)"
  if [[ -z $serf ]]; then echo "no serf to compare with: neither installed nor to be had from Debian" >&2; fi
  dotnet "$BENCH" membership "$COMMIT" "$WORK" "$ROOT/src/Swim.Cli/bin/Release/net10.0/swim.dll" ${serf:+"$serf"}
  exit
fi
if [[ $NAME == peers ]]; then
  today="$(tests/benchmarks/peers/build.sh)"
  last=none
  for part in "${2:-all}" "${@:3}"; do
    if [[ $part != @(defaults|methods|entities|bulk-tuned|bulk-sustained) ]]; then last="$(tests/benchmarks/peers/build.sh "$LAST_RELEASE")"; fi
  done
  dotnet build-server shutdown >/dev/null
  dotnet "$BENCH" peers "$COMMIT" "$WORK" "$today" "$last" \
    tests/benchmarks/peers/serve.sh "${@:2}"
  exit
fi
if [[ $NAME == hangfire-adapter ]]; then
  build_project tests/benchmarks/peers/dotnet >&2
  dotnet "$BENCH" "$NAME" "$COMMIT" "$WORK" tests/benchmarks/peers/serve.sh
  exit
fi
if [[ $NAME == history ]]; then
  dotnet "$BENCH" history "$COMMIT" "$WORK" "${2:-10000000}" "${@:3}"
  exit
fi
if [[ $NAME == adapt ]]; then
  dotnet "$BENCH" adapt "$COMMIT" "${2:-20}" "${@:3}"
  exit
fi
if [[ $NAME == gossip || $NAME == ring ]]; then
  dotnet "$BENCH" "$NAME" "$COMMIT"
  exit
fi
if [[ $NAME == @(state|workers|delayed|survivor|methods|entity-heap) ]]; then
  dotnet "$BENCH" "$NAME" "$COMMIT" "$WORK" "${@:2}"
  exit
fi

ports=(--grpc-port 0 --http-port 0 --udp-port 0 --log-level warning)
if [[ $NAME == steal || $NAME == backlog || $NAME == flow || $NAME == schedules ]]; then
  if [[ $NAME == steal ]]; then count=5 slots="${2:-4}"; else count=3 slots="${2:-16}"; fi
  start_node n0 --slots "$slots" "${ports[@]}"
  wait_ready n0
  for ((i = 1; i < count; i++)); do start_node "n$i" --slots "$slots" "${ports[@]}" --seeds "${NODE_GRPC[n0]}"; done
  until_holds "all have joined" sees_alive "${NODE_GRPC[n0]}" "$count"
  dotnet "$BENCH" "$NAME" "$COMMIT" "${NODE_GRPC[n0]}" "$slots" "${NODE_PID[@]}"
  exit
fi

if [[ $NAME == page ]]; then
  part="${2:-all}" jobs="${3:-1000000}" status=0
  if [[ $part != @(all|screens|search) || ! $jobs =~ ^[1-9][0-9]{2,8}$ ]]; then
    echo "usage: scripts/bench.sh page [all|screens|search] [JOBS, at least 100]" >&2
    exit 2
  fi
  bench() { dotnet "$BENCH" "$@"; }
  web_of() { sed -nE 's/^ready .*\bhttp=([^ ]+).*/\1/p' "$WORK/$1.out"; }
  if [[ $part != search ]]; then
    start_node n0 "${ports[@]}"
    wait_ready n0
    bench page "$COMMIT" "${NODE_GRPC[n0]}" "$(web_of n0)" || status=$?
    stop_nodes
  fi
  if [[ $part != screens ]]; then
    start_node history "${ports[@]}"
    wait_ready history
    original="$(bench search-original "${NODE_GRPC[history]}")"
    stop_nodes
    bench search-history "$WORK/history" "$original" "$jobs"
    start_node history "${ports[@]}"
    wait_ready history
    bench search "$COMMIT" "${NODE_GRPC[history]}" "$(web_of history)" "$jobs" || status=$?
  fi
  exit "$status"
fi

if [[ $NAME == tls ]]; then
  start_node clear0 "${ports[@]}"
  start_node tls0 --tls on "${ports[@]}"
  for name in clear0 tls0; do wait_ready "$name"; done
  for i in 1 2; do
    start_node "clear$i" "${ports[@]}" --seeds "${NODE_GRPC[clear0]}"
    start_node "tls$i" "${ports[@]}" --join "$(swim token join --data "$WORK/tls0")"
  done
  for name in {clear,tls}{1,2}; do wait_ready "$name"; done
  SWIM_TOKEN="$(swim token user bench --may submit --data "$WORK/tls0")" \
    dotnet "$BENCH" tls "$COMMIT" "${NODE_GRPC[clear0]}" "$WORK" "$SECONDS_EACH"
  exit
fi

start_node alone --cluster bench1 "${ports[@]}"
start_node n0 --cluster bench3 "${ports[@]}"
wait_ready alone
wait_ready n0
for name in n1 n2; do start_node "$name" --cluster bench3 "${ports[@]}" --seeds "${NODE_GRPC[n0]}"; done
for name in n1 n2; do wait_ready "$name"; done
if [[ $NAME == centre ]]; then
  dotnet "$BENCH" centre "$COMMIT" "${NODE_GRPC[alone]}" "${NODE_GRPC[n0]}" \
    "${NODE_PID[alone]},${NODE_PID[n0]},${NODE_PID[n1]},${NODE_PID[n2]}" "${@:2}"
  exit
fi
dotnet "$BENCH" "$NAME" "${NODE_GRPC[alone]}" "${NODE_GRPC[n0]}" "$WORK" "$COMMIT" "$SECONDS_EACH"
