#!/usr/bin/env bash
# The runs of the simulator that every change must pass, beyond those of the tests. Exits 0 only if all held.
# With --release: those that are too long for that, and every planted bug.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
cd "$ROOT"

# From a copy, so that a build beside it changes nothing.
scripts/sim.sh --help >/dev/null
WORK="$(mktemp -d)"
trap 'rm -rf "$WORK"' EXIT
cp -r src/Swim.Simulation/bin/Release/net10.0/. "$WORK"

sweep() {
  echo "-- [$SECONDS s] scripts/sim.sh $*"
  dotnet "$WORK/swim-sim.dll" "$@"
}

# Compiling in tiers pays only in a process that runs for minutes.
short_sweep() { DOTNET_TieredCompilation=0 sweep "$@"; }

if [[ ${1:-} == --release ]]; then
  sweep --mutants
  sweep --scenario split-48h --nodes 3
  sweep --scenario rollouts-100 --seed 1 --nodes 3
  for scenario in cut-48h sweep-full calm-10k join-storm; do sweep --membership "$scenario"; done
  exit
fi

# These use one processor, so they go first, while the other checks use the rest.
for scenario in calm crash-10 detect paused reuse cut-1m; do sweep --membership "$scenario"; done

# Each start of the simulator costs seconds of compiling, so scenarios share one.
sweep --seeds 1-200 --nodes 8
sweep --seeds 1-20 --nodes 100
short_sweep --scenario workers,worker-moves --seeds 1-20 --nodes 5
short_sweep --scenario steal,priorities,preempt,limits,scheduling --seeds 1-4 --nodes 6
short_sweep --scenario flow,retry,returned,sagas-mixed,schedules --seeds 11-14 --nodes 4
short_sweep --scenario liar --seeds 1-8 --nodes 4
short_sweep --scenario sealed-disks,sealed-leave,sealed-rot --seeds 1-3 --nodes 5
short_sweep --scenario restore,sealed-restore --seeds 1-3 --nodes 5
short_sweep --scenario centre,centre-lost --seeds 3-8 --nodes 6
short_sweep --scenario slow --seeds 1-12 --nodes 5
short_sweep --scenario rollouts,pods-deleted,pods-split --seeds 1-4 --nodes 3
sweep --scenario steal --seeds 3-4 --nodes 100
