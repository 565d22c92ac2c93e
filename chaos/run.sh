#!/usr/bin/env bash
# Chaos on real processes: a cluster under load, a fault, then the check that all that was acked is there, finished, the same on every
# node, and had its effect once. The last line of standard output is the scorecard, one JSON object.
#   chaos/run.sh SCENARIO... [--seconds N] [--seed N] [--timelines FOLDER]
#   chaos/run.sh --all                    all of those listed below; exits 0 only if each was run and held
#   chaos/run.sh --list                   prints their names
#   chaos/run.sh --compose [SCENARIO...]  the cuts, or those named, between the containers of docker-compose.cluster.yml
#   chaos/run.sh soak [--minutes N] [--rounds NAME,...]    all features under one fault after the other (default 60 minutes, all rounds)
#   chaos/run.sh shop-overload [--minutes N]               the shop with small heaps under gray failures (default: each failure once)
#   chaos/run.sh entities                 20,000 deposits to 100 entities under kills, partitions and a rolling deployment
#   chaos/run.sh transfers                workflows make 5,000 transfers between 50 entities under kills and a rolling deployment
#   chaos/run.sh scale [--tasks N] [--keys N]              3 to 7 to 3 nodes (default 10,000 at-most-once tasks, 5,000 contested keys)
#   chaos/run.sh polyglot                 2,000 runs with steps in C#, TypeScript and Python under kills, a partition and a key rotation
#   chaos/run.sh tcp-blocked|tcp-inbound|mtu-black-hole|cut-pair|clock-tls    one of three nodes answers probes, but can't be called
#   chaos/run.sh upgrade|upgrade-stopped|upgrade-refused|to-tls --older COMMIT|FOLDER    the second and third need 0.6.0 or earlier
#   chaos/run.sh upgrade-entities --older COMMIT           the deposits of `entities` during a rolling upgrade from that commit
#   chaos/run.sh power-loss --without-sync
# --seconds: how long the load goes on before the fault, during it and after it (default 8 each). Below 4, repeated faults have few rounds.
# --seed: of what is chosen at random.
# --timelines: writes FOLDER/SCENARIO.svg with the faults, detections and latencies of the run.
# --older: an earlier version, as a commit to build or a folder with its swim.dll.
# --without-sync: from the start of the load on no sync of a node does anything (strace): power-loss must then fail.
# Most scenarios need root, and remove what they make. Exit code 77: NOT RUN, this machine lacks the means.
# shellcheck disable=SC2034 # The parts and the scenarios read these variables.
set -euo pipefail
# shellcheck source=../eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
# shellcheck source=../eng/cluster.sh
source "$ROOT/eng/cluster.sh"
for file in "$ROOT"/chaos/parts/*.sh "$ROOT"/chaos/scenarios/*.sh; do
  # shellcheck source=/dev/null
  source "$file"
done

readonly CHAOS="$ROOT/chaos/Swim.Chaos/bin/Release/net10.0/swim-chaos.dll"
readonly PLAIN=(kill kill-loop restart-all pause power-loss disk-full disk-short partition-symmetric partition-majority payments
  pods pods-application pods-ephemeral pods-ephemeral-node pods-replaced shop-pair methods methods-pods versions entities transfers
  isolation isolation-decide-alone)
readonly CUTS=(partition-three-way partition-one-way partition-bridged partition-flapping)
readonly MIXED=("${CUTS[@]}" loss-5 loss-20 loss-50 delay thin-link clock-jump clock-drift slow-node fsync-fails fsync-slow
  fsync-hangs join-20 clone retry-storm centre)
readonly UPGRADES=(upgrade upgrade-entities upgrade-stopped upgrade-refused to-tls)
readonly BROKEN_LINKS=(tcp-blocked tcp-inbound mtu-black-hole cut-pair clock-tls)
PHASE=8 SEED=$((RANDOM * 32768 + RANDOM)) MINUTES='' ROUNDS='' TIMELINES='' OLDER='' WITHOUT_SYNC=0 IN_CONTAINERS=0
TASKS='' KEYS='' CHOSEN=() WORK='' NEEDS='' DETECT_MS=-1

usage() {
  sed -n '2,23s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2
  echo "SCENARIO: ${PLAIN[*]} ${MIXED[*]}" | fold -sw 140 >&2
  echo "NAME of a round: ${SOAK_ROUNDS[*]}" | fold -sw 140 >&2
  exit 2
}

say() { echo "[$SECONDS s] $*" >&2; }
chaos() { dotnet "$CHAOS" "$@"; }
commas() { (IFS=, && echo "$*"); }

# is_among WORD OTHER...
is_among() { [[ " ${*:2} " == *" $1 "* ]]; }

# read_value OPTION VALUE
read_value() {
  [[ -n $2 ]] || usage
  if [[ $1 == @(--seconds|--minutes) && ! $2 =~ ^[1-9][0-9]{0,3}$ || $1 == --seed && ! $2 =~ ^[0-9]{1,10}$ ]]; then usage; fi
  if [[ $1 == @(--tasks|--keys) && ! $2 =~ ^[1-9][0-9]{0,5}$ ]]; then usage; fi
  case "$1" in
    --seconds) PHASE=$2 ;;
    --tasks) TASKS=$2 ;;
    --keys) KEYS=$2 ;;
    --minutes) MINUTES=$2 ;;
    --rounds) ROUNDS=$2 ;;
    --seed) SEED=$((10#$2)) ;;
    --timelines) TIMELINES="$(realpath -m -- "$2")" ;;
    --older) OLDER=$2 ;;
    *) usage ;;
  esac
}

read_options() {
  while (($# > 0)); do
    case "$1" in
      --all) CHOSEN=("${PLAIN[@]}" "${MIXED[@]}") ;;
      --list)
        printf '%s\n' "${PLAIN[@]}" "${MIXED[@]}"
        exit
        ;;
      --compose) IN_CONTAINERS=1 ;;
      --without-sync) WITHOUT_SYNC=1 ;;
      --*)
        read_value "$1" "${2:-}"
        shift
        ;;
      *)
        is_among "$1" "${PLAIN[@]}" "${MIXED[@]}" "${BROKEN_LINKS[@]}" "${UPGRADES[@]}" soak shop-overload scale polyglot || usage
        CHOSEN+=("$1")
        ;;
    esac
    shift
  done
  if ((IN_CONTAINERS && ${#CHOSEN[@]} == 0)); then CHOSEN=("${CUTS[@]}"); fi
}

check_options() {
  local scenario
  ((${#CHOSEN[@]} > 0)) || usage
  if ((${#CHOSEN[@]} == 1)) && is_among "${CHOSEN[0]}" "${UPGRADES[@]}"; then [[ -n $OLDER ]] || usage; else [[ -z $OLDER ]] || usage; fi
  if ((WITHOUT_SYNC)) && [[ ${CHOSEN[*]} != power-loss ]]; then usage; fi
  if [[ -n $ROUNDS && ${CHOSEN[*]} != soak || -n $MINUTES && ${CHOSEN[*]} != @(soak|shop-overload) ]]; then usage; fi
  if [[ -n $TASKS$KEYS && ${CHOSEN[*]} != scale ]]; then usage; fi
  if [[ -n $ROUNDS ]]; then IFS=, read -ra DECK <<<"$ROUNDS"; fi
  for scenario in "${DECK[@]}"; do is_among "$scenario" "${SOAK_ROUNDS[@]}" || usage; done
  for scenario in "${CHOSEN[@]}"; do
    if ((IN_CONTAINERS)) && ! is_among "$scenario" "${CUTS[@]}"; then usage; fi
  done
}

find_older() {
  if [[ ${CHOSEN[0]} == upgrade-entities ]]; then
    OLDER="$(eng/older.sh "$OLDER" chaos)"
  elif [[ -d $OLDER ]]; then
    [[ -f $OLDER/swim.dll ]] || { echo "--older: no swim.dll in '$OLDER'" >&2; exit 2; }
    OLDER="$(cd "$OLDER" && pwd)"
  elif [[ -n $OLDER ]]; then
    OLDER="$(eng/older.sh "$OLDER")"
  fi
}

# Several are runs of their own, one after the other: a failure of one says nothing about the next.
run_each() {
  local scenario status options=(--seconds "$PHASE" --seed "$SEED") worst=0
  if [[ -n $TIMELINES ]]; then options+=(--timelines "$TIMELINES"); fi
  if ((IN_CONTAINERS)); then options+=(--compose); fi
  for scenario in "${CHOSEN[@]}"; do
    status=0
    chaos/run.sh "$scenario" "${options[@]}" || status=$?
    if ((status == 77 && worst == 0)); then worst=77; fi
    if ((status != 77 && status != 0)); then worst=1; fi
  done
  return "$worst"
}

# A scenario X is the function fault_X, which leaves every node running and may set DETECT_MS. Some have functions around it: means_X is
# true where X can be run and sets NEEDS where it cannot, prepare_X comes before the cluster starts, release_X after it has ended.
# One with a load and checks of its own is the function run_X.
around() { if declare -F "$1_${SCENARIO//-/_}" >/dev/null; then "$1_${SCENARIO//-/_}"; fi; }

run_scenario() {
  WORK="$(mktemp -d)"
  mkdir "$WORK/sink"
  touch "$WORK"/{history,faults,sightings,proof}
  RANDOM=$SEED
  if declare -F "run_${SCENARIO//-/_}" >/dev/null; then
    say "$SCENARIO: --seed $SEED"
    around run
    return
  fi
  if is_among "$SCENARIO" "${MIXED[@]}" soak; then mix_load; fi
  around prepare
  say "$SCENARIO: starting ${#NODES[@]} nodes; --seed $SEED"
  if ((IN_CONTAINERS)); then start_containers; else "$START_CLUSTER"; fi
  start_bystanders
  if [[ $SCENARIO == soak ]]; then soak; else run_round "$SCENARIO" "fault_${SCENARIO//-/_}" >"$WORK/card"; fi
  compare_owners "$WORK/card"
}

# run_round NAME FAULT: a load with that function in its middle, and the check. Prints the scorecard, which keeps a failure of the check.
run_round() {
  start_load
  await_history_files
  "$2" >&2
  all_are_alive
  stop_load
  say "checking"
  check_load "$1" || say "the check failed"
}

finish() {
  local status=$?
  # A second Ctrl-C would leave nodes behind.
  trap '' INT TERM
  if ((status == 77)); then echo "{\"scenario\":\"$SCENARIO\",\"ok\":false,\"not_run\":\"no $NEEDS here\"}"; fi
  [[ -n $WORK ]] || return 0
  if ((status != 0 && status != 77)); then show_logs; fi
  kill_jobs
  if [[ -n $TIMELINES && -s $WORK/history ]]; then draw_timeline || say "the timeline could not be drawn"; fi
  if ((IN_CONTAINERS)); then stop_containers; fi
  kill_pods
  stop_nodes
  network_down
  around release
  rm -rf --one-file-system "$WORK"
}

# as_caller COMMAND...: under sudo, a build would leave files that the user who called it cannot replace.
as_caller() {
  if [[ $EUID == 0 && ${SUDO_UID:-0} != 0 && ! -O $ROOT && ! -O $ROOT/artifacts && -z ${SWIM_BUILT:-} ]]; then
    sudo --user "#$SUDO_UID" --set-home env PATH="$PATH" "$@"
  else
    "$@"
  fi
}

# shellcheck disable=SC2016 # The argument is that of the inner shell.
build_as_caller() { as_caller bash -c 'source eng/env.sh && source eng/build.sh && build_project "$1"' build "$1"; }

# build_and_isolate ARGUMENT...: where a scenario makes a network, this script begins again with these arguments in a network namespace.
# There this machine's routes and firewall have no say.
build_and_isolate() {
  as_caller scripts/swim.sh --version >&2
  say "building the load and the checks"
  build_as_caller chaos/Swim.Chaos >&2
  export SWIM_CHAOS_ISOLATED=1
  if ((IN_CONTAINERS)); then find_engine "$@"; fi
  if ((HAS_BRIDGES)); then exec unshare --net chaos/run.sh "$@"; fi
}

read_options "$@"
check_options
cd "$ROOT"
find_older
if ((${#CHOSEN[@]} > 1)); then
  run_each
  exit
fi

readonly SCENARIO="${CHOSEN[0]}"
trap finish EXIT
trap 'exit 130' INT TERM
if ((IN_CONTAINERS)); then means=(has_container_means); else means=(around means); fi
if ! "${means[@]}"; then
  say "$SCENARIO: NOT RUN: it needs $NEEDS"
  exit 77
fi
# The last of an option counts, and the folder was given from another working directory.
if [[ -z ${SWIM_CHAOS_ISOLATED:-} ]]; then build_and_isolate "$@" --seed "$SEED" ${TIMELINES:+--timelines "$TIMELINES"}; fi
run_scenario
