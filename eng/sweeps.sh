#!/usr/bin/env bash
# The sweeps of the simulator, beyond the runs of the tests. Exits 0 only if all held.
# It takes the first fifth of each range of seeds, or with --all-seeds the whole range.
# Clusters of 100 nodes run only with --all-seeds, or on their own with --large.
# With --planted: only the runs that catch the planted bugs, which every CI run includes.
# With --sabotage: each kind of sabotage, which the checkers must catch.
# A leading --part K/N runs only every Nth sweep, starting with the Kth.
# With --release: every planted bug and the long simulations, through scripts/check.sh.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source "$ROOT/eng/frugal.sh"
cd "$ROOT"

part=1 parts=1 count=0
if [[ ${1:-} == --part && ${2:-} =~ ^([1-9])/([1-9])$ ]] && ((BASH_REMATCH[1] <= BASH_REMATCH[2])); then
  part=${BASH_REMATCH[1]} parts=${BASH_REMATCH[2]}
  shift 2
fi
readonly MODE="$*"
if [[ $MODE != @(|--all-seeds|--large|--planted|--sabotage|--release) ]]; then
  echo "usage: eng/sweeps.sh [--part K/N] [--all-seeds | --large | --planted | --sabotage | --release]" >&2
  exit 2
fi

if [[ $MODE == --release ]]; then exec scripts/check.sh planted-bugs sabotage split-48h rollouts-100 cut-48h sweep-full calm-10k join-storm; fi

# From a copy, so that a build beside it changes nothing.
scripts/sim.sh --help >/dev/null
WORK="$(mktemp -d)"
trap 'rm -rf "$WORK"' EXIT
cp -r tests/Swim.Simulation/bin/Release/net10.0/. "$WORK"

sweep() {
  ((count++ % parts + 1 == part)) || return 0
  echo "-- [$SECONDS s] scripts/sim.sh $*"
  dotnet "$WORK/swim-sim.dll" "$@"
}

# seeds FIRST LAST: prints the part of that range which this run takes.
seeds() {
  if [[ $MODE == --all-seeds ]]; then echo "$1-$2"; else echo "$1-$(($1 + ($2 - $1) / 5))"; fi
}

if [[ $MODE == --planted ]]; then
  awk '/^Run: / { run = substr($0, 6) } /^Caught: / { print run, "--seed", $2 }' tests/planted-bugs/*.patch | sort -u >"$WORK/runs"
  sweep --runs "$WORK/runs"
  exit
fi

if [[ $MODE == --sabotage ]]; then
  for kind in lose-run lose-signal double-effect ignore-cancel skip-undo; do
    sweep --sabotage "$kind" --scenario everything,methods --seeds 1-100
  done
  sweep --sabotage skip-tick --seeds 1-200
  exit
fi

if [[ $MODE == @(--all-seeds|--large) ]]; then
  sweep --seeds "$(seeds 1 20)" --nodes 100
  sweep --scenario steal --seeds "$(seeds 3 4)" --nodes 100
fi
if [[ $MODE == --large ]]; then exit; fi

# These use one processor, so they go first, while the other checks use the rest.
for scenario in calm crash-10 detect paused reuse cut-1m; do sweep --membership "$scenario"; done

# Each start of the simulator costs seconds of compiling, so scenarios share one.
sweep --scenario everything --seeds "$(seeds 1 80)"
sweep --scenario isolation,once-mixed,keys --seeds "$(seeds 11 40)" --nodes 5
sweep --scenario once-rivals,upgrade-auto --seeds "$(seeds 11 30)" --nodes 3
sweep --scenario upgrade-level --seeds "$(seeds 1 10)" --nodes 3
sweep --scenario links --seeds "$(seeds 1 100)"
sweep --scenario methods --seeds "$(seeds 1 100)"
sweep --scenario pair --nodes 2 --seeds "$(seeds 1 30)"
sweep --scenario entities --seeds "$(seeds 1 60)"
sweep --scenario followed-chains --seeds "$(seeds 1 20)"
sweep --scenario messages --seeds "$(seeds 1 60)"
sweep --seeds "$(seeds 1 100)" --nodes 8
sweep --scenario worker-moves --seeds "$(seeds 1 20)" --nodes 5
sweep --scenario steal,priorities,preempt,limits,scheduling --seeds "$(seeds 1 4)" --nodes 6
sweep --scenario flow,retry,returned,schedules --seeds "$(seeds 11 14)" --nodes 4
sweep --scenario liar --seeds "$(seeds 1 8)" --nodes 4
sweep --scenario sealed-rot --seeds "$(seeds 1 3)" --nodes 5
sweep --scenario centre-lost --seeds "$(seeds 3 8)" --nodes 6
sweep --scenario slow --seeds "$(seeds 1 12)" --nodes 5
sweep --scenario pods-deleted,pods-split --seeds "$(seeds 1 4)" --nodes 3
