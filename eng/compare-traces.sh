#!/usr/bin/env bash
# Shows that a refactoring changes no behavior: runs the same simulations on two commits, and compares their trace hashes.
#   eng/compare-traces.sh OLD [NEW] [-- OPTION...]
# NEW defaults to the working tree. Options of sim.sh after -- replace the default runs, as in: -- --scenario flow --nodes 5 --seeds 1-50
# Exit codes: 0 all hashes are equal, 1 some differ, 2 the comparison could not be made.
set -euo pipefail
# shellcheck source=env.sh
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source "$ROOT/eng/frugal.sh"
source "$ROOT/eng/simulator.sh"
cd "$ROOT"

readonly LONG_SCENARIOS='rollouts-100|split-48h|split-1h'
commits=() options=()

fail() {
  echo "$1" >&2
  exit 2
}

usage() { sed -n '2,5s/^# //p' eng/compare-traces.sh; }

read_arguments() {
  local commit
  while (($# > 0)) && [[ $1 != -- ]]; do
    [[ $1 != -* ]] || fail "$(usage)"
    commit="$(git rev-parse --verify --quiet "$1^{commit}")" || fail "'$1' is not a commit of this clone."
    commits+=("$commit")
    shift
  done
  options=("${@:2}")
  ((${#commits[@]} == 1 || ${#commits[@]} == 2)) || fail "$(usage)"
}

# trace SIDE OPTION...: adds a line with the verdict, name and hash of each run to SIDE.txt. A run that fails (exit code 1) is compared too.
trace() {
  local status=0
  run_simulator "$WORK/$1" "${@:2}" >"$WORK/output" || status=$?
  ((status <= 1)) || fail "The $1 simulator exited with $status: ${*:2}"
  sed -nE 's/[:,] [0-9.]+ s .* (trace [0-9a-f]{16})$/: \1/p' "$WORK/output" | grep . >>"$WORK/$1.txt" ||
    fail "The $1 simulator printed no trace hash: ${*:2}"
}

trace_both() {
  echo "sim.sh $*"
  trace old "$@"
  trace new "$@"
}

trace_default_runs() {
  local scenarios scenario
  scenarios="$(run_simulator "$WORK/old" --help | sed -nE '/^scenarios:/,$s/^  ([a-z][^ ]*) .*/\1/p' | grep -vxE "$LONG_SCENARIOS")" ||
    fail "The old simulator lists no scenarios."
  trace_both --scenario "$(paste -sd, <<<"$scenarios")" --nodes 5 --seed 21
  trace_both --scenario everything,methods --seeds 1-40
  for scenario in crash-10 paused lossy flip-flop unknown-delay; do trace_both --membership "$scenario" --nodes 32; done
}

read_arguments "$@"
WORK="$(mktemp -d)"
trap 'rm -rf "$WORK"' EXIT
copy_commit "${commits[0]}" "$WORK/old"
if ((${#commits[@]} == 2)); then copy_commit "${commits[1]}" "$WORK/new"; else copy_working_tree "$WORK/new"; fi
for side in old new; do
  echo "Building the $side simulator."
  build_simulator "$WORK/$side" || fail "The $side simulator does not build."
done

if ((${#options[@]} > 0)); then trace_both "${options[@]}"; else trace_default_runs; fi
if diff "$WORK/old.txt" "$WORK/new.txt"; then
  echo "All $(wc -l <"$WORK/old.txt") trace hashes are equal."
else
  echo "The traces differ. To find the first difference, run one of these on both commits with sim.sh --trace."
  exit 1
fi
