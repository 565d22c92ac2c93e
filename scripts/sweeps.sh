#!/usr/bin/env bash
# The runs of the simulator that every change must pass, beyond those of the tests. Exits 0 only if all held.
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

sweep --seeds 1-200 --nodes 8
sweep --seeds 1-20 --nodes 100
for scenario in workers worker-moves; do sweep --scenario "$scenario" --seeds 1-20 --nodes 5; done
for scenario in steal priorities preempt limits scheduling; do sweep --scenario "$scenario" --seeds 1-4 --nodes 6; done
for scenario in flow retry returned schedules; do sweep --scenario "$scenario" --seeds 11-14 --nodes 4; done
sweep --scenario slow --seeds 1-12 --nodes 5
sweep --scenario steal --seeds 3-4 --nodes 100
for scenario in calm crash-10 detect paused reuse cut-1m; do sweep --membership "$scenario"; done
