#!/usr/bin/env bash
# Tests the simulator's checkers: plants each bug of tests/planted-bugs in a copy of the sources, and tries seeds until it is caught.
#   eng/planted-bugs.sh [--check] [NAME...]
# A bug counts as caught only if its checker notices with assertions disabled. The report also says whether an assertion fails first.
# NAME is the name of a patch file without .patch; the default is all of them.
# --check: only verifies that the patches still apply.
set -euo pipefail
# shellcheck source=env.sh
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source "$ROOT/eng/frugal.sh"
source "$ROOT/eng/simulator.sh"
cd "$ROOT"

readonly PATCHES="$ROOT/tests/planted-bugs"

# header NAME FIELD: prints that field from the text above the diff, and fails if it is missing.
header() { sed -n "/^--- /q; s/^$2: //p" "$PATCHES/$1.patch" | grep .; }

check_patch() {
  local field
  for field in Run Checker Seeds Caught; do
    if ! header "$1" "$field" >/dev/null; then
      echo "$1.patch has no line '$field: ...'."
      return 1
    fi
  done
  git apply --check "$PATCHES/$1.patch"
}

# seeds_caught_by CHECKER: reads the simulator's report, and prints the seeds of the runs in which that checker failed.
seeds_caught_by() {
  awk -v checker="$1:" '/^FAIL / && match($0, /seed [0-9]+/) { seed = substr($0, RSTART + 5, RLENGTH - 5) } $1 == checker { print seed }'
}

# first_assertion CHECKER SEED OPTION...: repeats the seeds up to SEED with assertions. A failed assertion ends its run, so it has noticed
# the bug first unless the checker has also failed in that run.
first_assertion() {
  run_simulator "$WORK/planted" "${@:3}" --seeds "1-$2" >"$WORK/asserted" || true
  awk -v checker="$1:" '
    /^(FAIL|ok) / { has_checker_failed = 0 }
    $1 == checker { has_checker_failed = 1 }
    match($0, /the assertion that .*[^.]/) { print (has_checker_failed ? "; later also by " : "; first by ") substr($0, RSTART, RLENGTH); exit }
  ' "$WORK/asserted"
}

# Most bugs show within a few seeds, and some keep a later run from ever ending, so the batches start with one seed and double.
hunt() {
  local options checker budget first last seed
  read -ra options < <(header "$1" Run)
  checker="$(header "$1" Checker)" budget="$(header "$1" Seeds)"
  for ((first = 1; first <= budget; first = last + 1)); do
    last=$((2 * first - 1 < budget ? 2 * first - 1 : budget))
    # Exit code 1 means that a run has failed. Any other error is the simulator's own.
    run_simulator "$WORK/planted" "${options[@]}" --no-assertions --seeds "$first-$last" >"$WORK/report" || (($? == 1)) || return
    for seed in $(seeds_caught_by "$checker" <"$WORK/report"); do
      if ! run_simulator "$WORK/clean" "${options[@]}" --seed "$seed" >"$WORK/output"; then
        echo "$1: seed $seed also fails without the planted bug:"
        cat "$WORK/output"
        return 1
      fi
      echo "$1: caught by $checker at seed $seed of $budget$(first_assertion "$checker" "$seed" "${options[@]}")"
      # eng/sweeps.sh --planted relies on this seed.
      [[ $seed == "$(header "$1" Caught)" ]] && return 0
      echo "$1: change its header to 'Caught: $seed'."
      return 1
    done
  done
  echo "$1: NOT caught by $checker in $budget seeds of: scripts/sim.sh ${options[*]}"
  return 1
}

plant_and_hunt() {
  local status=0
  check_patch "$1" && git -C "$WORK/planted" apply "$PATCHES/$1.patch" || return
  # A patch may leave a parameter unused or code unreachable.
  build_simulator "$WORK/planted" --no-restore -p:TreatWarningsAsErrors=false && hunt "$1" || status=$?
  git -C "$WORK/planted" apply --reverse "$PATCHES/$1.patch" || exit
  return "$status"
}

action=plant_and_hunt failed=()
if [[ ${1:-} == --check ]]; then
  action=check_patch
  shift
fi
names=("$@")
if (($# == 0)); then mapfile -t names < <(basename -s .patch "$PATCHES"/*.patch); fi
for name in "${names[@]}"; do
  if [[ ! -f $PATCHES/$name.patch ]]; then
    sed -n '2,6s/^# //p' eng/planted-bugs.sh >&2
    exit 2
  fi
done

if [[ $action == plant_and_hunt ]]; then
  WORK="$(mktemp -d)"
  trap 'rm -rf "$WORK"' EXIT
  # A compiler server of its own keeps the priority of this script, which scripts/check.sh runs in the background.
  export SharedCompilationId=swim-planted-bugs MSBUILDDISABLENODEREUSE=1
  copy_working_tree "$WORK/planted"
  build_simulator "$WORK/planted"
  cp -r "$WORK/planted" "$WORK/clean"
fi
for name in "${names[@]}"; do "$action" "$name" || failed+=("$name"); done
if ((${#failed[@]} > 0)); then
  echo "FAILED: ${failed[*]}. docs/internals/testing.md#planted-bugs says how to update a patch."
  exit 1
fi
if [[ $action == check_patch ]]; then echo "All ${#names[@]} patches apply."; else echo "All ${#names[@]} planted bugs were caught."; fi
