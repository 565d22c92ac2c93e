#!/usr/bin/env bash
# Runs the programs for Windows under Wine: a node that is killed, beside one on Linux; the tool; swim dev; and samples/shop.
#   tests/integration/wine/run.sh [ARCHIVE]
# ARCHIVE is one for win-x64 of scripts/publish.sh; without it, one is made that is not compiled ahead of time.
# All runs in a network of its own that has only loopback, and Wine has a temporary folder of its own.
# Exit code 0: all held. 77: NOT RUN, this machine has no Wine or no such network. Anything else: it ran and failed.
# shellcheck source-path=SCRIPTDIR/../../..
# shellcheck disable=SC2016 # The dollar signs in single quotes are those of workflows.
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/archive.sh"
source "$ROOT/eng/cluster.sh"

readonly WINDOWS=127.0.0.1:7410 LINUX=127.0.0.1:7420 SHOP=127.0.0.1:5001
# Tells the processes of a task from all others of this machine.
readonly PINGS=$((1000000 + $$))

cannot() {
  echo "wine: NOT RUN: $1" >&2
  exit 77
}

# Building needs the network, so it comes first. Then this script begins again without one.
build_and_isolate() {
  local isolate=(unshare --net --mount) tool archive="${1:+$(realpath "$1")}"
  if ((EUID != 0)); then isolate+=(--map-root-user); fi
  [[ "$(uname -sm)" == "Linux x86_64" ]] || cannot "it needs Linux on x64"
  for tool in wine wineserver ip curl python3; do command -v "$tool" >/dev/null || cannot "$tool is not installed"; done
  "${isolate[@]}" sh -c 'ip link set lo up && mount -t tmpfs probe /mnt' 2>/dev/null || cannot "it may not make a network and mounts of its own"
  cd "$ROOT"
  WORK="$(mktemp -d)"
  trap 'rm -rf "$WORK"' EXIT
  scripts/swim.sh --version
  if [[ -z $archive ]]; then archive="$(make_archive win-x64 "$WORK" -p:RunAnalyzers=false)"; fi
  mv "$(unpack "$archive" "$WORK")" "$WORK/tool"
  publish_for win-x64 samples/shop/App "$WORK/shop" -p:RunAnalyzers=false
  SWIM_WINE_WORK="$WORK" exec "${isolate[@]}" tests/integration/wine/run.sh
}

finish() {
  if (($? != 0)); then tail -n 20 "$WORK"/*.err >&2; fi
  stop_nodes
  # Only the server of WINEPREFIX, with its programs.
  wineserver -k 2>/dev/null || true
  wineserver -w
  cd /
  umount --lazy "$WORK/small" 2>/dev/null || true
  rm -rf "$WORK"
}

die() {
  echo "wine: $*" >&2
  exit 1
}

ok() { echo "ok [$SECONDS s]: $1"; }

# expect CASE PATTERN COMMAND...: what the command prints matches, whatever its exit code.
expect() {
  local said
  said="$("${@:3}" 2>&1)" || true
  [[ $said =~ $2 ]] || die "$1: ${said:0:2000}"
  ok "$1"
}

# await CASE COMMAND...: until the command succeeds, for as long as all that was started runs.
await() {
  until_holds "$1" holds_or_dies "$@" || die "$1"
  ok "$1"
}

holds_or_dies() {
  local name
  if "${@:2}"; then return; fi
  for name in "${!NODE_PID[@]}"; do kill -0 "${NODE_PID[$name]}" 2>/dev/null || die "$name has ended before this held: $1"; done
  return 1
}

swim_exe() { timeout "$PATIENCE_SECONDS" wine tool/swim.exe "$@"; }

# start NAME PROGRAM ARGUMENT...: Wine's process is the program's, so its number ends it.
start() {
  : >"$1.out"
  wine "${@:2}" </dev/null >>"$1.out" 2>>"$1.err" &
  NODE_PID[$1]=$!
}

# interrupt NAME: Wine turns this signal into Ctrl-C.
interrupt() {
  local pid="${NODE_PID[$1]}"
  unset "NODE_PID[$1]"
  kill -INT "$pid"
  until_holds "$1 ends" is_gone "$pid" || die "$1 does not end at Ctrl-C"
  wait "$pid" || die "$1 ends with exit code $?"
}

is_gone() { ! kill -0 "$1" 2>/dev/null; }
has() { compgen -G "$1" >/dev/null; }
has_no() { ! has "$1"; }
web() { curl --silent --fail --max-time "$PATIENCE_SECONDS" --noproxy '*' "$@"; }
is_ready() { web --output /dev/null "$1"; }
run() { swim run - --timeout "${PATIENCE_SECONDS}s" -s "$WINDOWS" "${@:2}" <<<"$1"; }

start_windows_node() {
  start w tool/swim.exe node --name w --data 'data\w ü' --grpc-port 7410 --http-port 7411 --udp-port 7412 --allow-shell \
    --checkpoint-mib 1 --history-after-mib 1 --secrets secrets
  await "a node starts" is_ready 127.0.0.1:7411/readyz
}

# 20 workflows with 100 KB each.
fill_log() {
  local count
  printf '{"tasks": [{"id": "a", "tool": "builtin:echo", "arguments": {"value": "%s"}}]}' "$(head -c 75000 /dev/urandom | base64 -w 0)" >large.json
  FIRST="$(swim submit large.json -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s")"
  for ((count = 1; count < 20; count++)); do
    web --output /dev/null --retry 100 -H 'Content-Type: application/yaml' --data-binary @large.json 127.0.0.1:7411/v1/workflows ||
      die "a large workflow is refused"
  done
}

# A shell, its child and an orphan, which would all run for days. The shell starts them only when the node gives it its input.
start_pings() {
  local ping="ping -n $PINGS 127.0.0.1"
  local arguments="{argv: [cmd, /k, rem, '$PINGS'], stdin: \"cmd /c start /b $ping & $ping\\r\\n\"}"
  PINGING="$(swim submit - -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s" <<<"{tasks: [{id: a, tool: 'shell:exec', arguments: $arguments}]}")"
  await "a task runs a shell with a child and an orphan" are_pinging
}

marked() { grep -lsza "^$PINGS\$" /proc/[0-9]*/cmdline || true; }
are_pinging() { [[ "$(marked | xargs -r grep -lszaix 'ping\|.*ping.exe' | wc -l)" == 2 && "$(marked | wc -l)" == 3 ]]; }
none_is_left() { [[ -z "$(marked)" ]]; }

try_node() {
  mkdir -p secrets/shop
  echo open-sesame >secrets/shop/key
  start_windows_node
  await "it says that it is for development" grep -q 'Nodes on Windows are for development' w.err
  fill_log
  expect "a second process is refused its directory" 'is in use by another process' swim_exe node --data 'data\w ü'
  echo '{tasks: [{id: a, tool: "builtin:echo", arguments: {value: "Grüße, 世界"}}], output: "$OUTPUT[a]"}' >greet.yaml
  expect "the tool runs a workflow, and prints UTF-8" 'Grüße, 世界' swim_exe run greet.yaml -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s"
  expect "a schedule knows summer time in Europe/Berlin" '-07-01T12:00:00\+02:00' \
    swim schedule create noon greet.yaml --cron '0 12 1 7 *' --zone Europe/Berlin -s "$WINDOWS" -o json --timeout "${PATIENCE_SECONDS}s"
  await "the log rolls over, and a checkpoint replaces its first file" has_no 'data/w ü/cells-0000000000000001.log'
}

try_programs() {
  expect "a program gets its variables and those of the system" 'COLOUR=blue.*SystemRoot=C:' \
    run '{tasks: [{id: a, tool: "shell:exec", arguments: {argv: [cmd, /c, set], env: {COLOUR: blue}}}], output: "$OUTPUT[a].stdout"}'
  echo 'echo %1' >batch.cmd
  expect "a batch file is not taken for a program" 'is a batch file' run '{tasks: [{id: a, tool: "shell:exec", arguments: {argv: [./batch]}}]}'
  start_pings
  swim cancel "$PINGING" -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s" >/dev/null
  await "a cancel ends them all" none_is_left
}

try_secrets() {
  local document='{tasks: [{id: a, tool: "shell:exec", arguments: {argv: [cmd, /c, exit], env: {KEY: "$SECRET[key]"}}, retry: {max_attempts: 1}}]}'
  expect "a namespace has its secret" SUCCEEDED run "$document" --namespace shop
  expect "one that differs in case has not" "cannot use the secret" run "$document" --namespace Shop
}

has_history() { web 127.0.0.1:7411/metrics | grep -E '^swim_history_workflows(\{.*\})? [1-9]' >/dev/null; }

try_kill() {
  await "ended workflows go into a history file" has_history
  start_pings
  kill_node w
  await "they all end with the killed node" none_is_left
  swim_exe log verify 'data\w ü' >verify.err 2>&1 || die "its files are damaged"
  ok "its files are whole"
  start_windows_node
  expect "it has its first workflow" 'SUCCEEDED' swim get "$FIRST" -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s"
}

try_backup() {
  swim_exe backup all.swimb -s "$WINDOWS" --timeout "${PATIENCE_SECONDS}s" >backup.err 2>&1 || die "the tool makes no backup"
  swim_exe restore all.swimb --data 'data\restored' --cluster restored >>backup.err 2>&1 || die "the tool restores no backup"
  ok "the tool makes a backup, and restores it"
}

is_dead() { swim members -s "$WINDOWS" 2>/dev/null | grep -E '^l .*DEAD' >/dev/null; }
has_copy() { swim status -s "$LINUX" 2>/dev/null | grep -E '^workflows +2[0-9] stored' >/dev/null; }

try_cluster() {
  start_node l --seeds "$WINDOWS" --grpc-port 7420 --http-port 7421 --udp-port 7422
  await "a node on Linux joins" sees_alive "$LINUX" 2
  await "and copies the workflows" has_copy
  expect "the two run a workflow" 'Grüße' swim run greet.yaml -s "$LINUX" --timeout "${PATIENCE_SECONDS}s"
  kill_node l
  await "its death is noticed" is_dead
  interrupt w
  ok "Ctrl-C stops a node"
}

try_full_disk() {
  mkdir small
  mount -t tmpfs -o size=1m small small
  expect "a full disk is known as such" 'No space left' swim_exe node --data 'small\data' --allow-unsafe-storage \
    --grpc-port 0 --http-port 0 --udp-port 0
}

try_dev() {
  start dev tool/swim.exe dev --nodes 3 --port 7500
  await "swim dev starts three nodes" grep -q '^ready: 3 nodes' dev.out
  expect "they run a workflow" 'Hello ring and world' swim run "$ROOT/samples/hello.yaml" -s 127.0.0.1:7520 --timeout "${PATIENCE_SECONDS}s"
  has "$WINEPREFIX/drive_c/users/*/Temp/swim-dev-*" || die "swim dev has no temporary folder"
  interrupt dev
  await "Ctrl-C stops them, and their folder is deleted" has_no "$WINEPREFIX/drive_c/users/*/Temp/swim-dev-*"
}

start_shop() {
  SWIM_DATA='data\shop' LEDGER=ledger start shop shop/shop.exe --urls "http://$SHOP"
  await "the shop starts" is_ready "$SHOP/health"
}

is_shipped() { [[ "$(web "$SHOP/orders/$1")" == shipped ]]; }

try_shop() {
  local order
  start_shop
  touch ledger/hold-charge
  order="$(web "$SHOP/orders" -H 'Content-Type: application/json' -d '{"email": "ada@example.org", "item": "book", "card": "4242", "amount": 20}')"
  await "it charges a card" has 'ledger/*.charge'
  kill_node shop
  rm ledger/hold-charge
  start_shop
  await "killed during the charge, it ships the order" is_shipped "$order"
  expect "the card was charged once" '^x$' find ledger -name '*.charge' -printf x
  interrupt shop
}

if [[ -z ${SWIM_WINE_WORK:-} ]]; then build_and_isolate "$@"; fi
WORK="$SWIM_WINE_WORK"
# Names of files are UTF-8. Nothing of this machine's .NET, display or proxy is for these programs.
export WINEPREFIX="$WORK/wine" WINEDEBUG=-all LC_ALL=C.UTF-8
unset DISPLAY WAYLAND_DISPLAY DOTNET_ROOT {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
# .NET maps its compiled code twice, to write and to run. Under Wine 8 it then crashes when it frees some.
export DOTNET_EnableWriteXorExecute=0
trap finish EXIT
trap 'exit 130' INT TERM
cd "$WORK"
ip link set lo up
mkdir "$WINEPREFIX"
# Otherwise it ends with each last program, and starts again.
wineserver -p >wine.err 2>&1
# Without these two it would offer to download Mono and Gecko.
WINEDLLOVERRIDES='mscoree,mshtml=;winemenubuilder.exe=' wine wineboot --init >>wine.err 2>&1 || die "Wine does not start"

try_node
try_programs
try_secrets
try_full_disk
try_kill
try_backup
try_cluster
try_dev
try_shop
echo "wine: ok"
