# shellcheck shell=bash
# Sourced by scripts that build the simulator from a copy of the sources, so that the checkout stays as it is. Needs ROOT (eng/env.sh).

# copy_commit COMMIT FOLDER
copy_commit() {
  mkdir -p "$2"
  git -C "$ROOT" archive "$1" | tar -x -C "$2"
}

# copy_working_tree FOLDER: includes uncommitted changes and new files.
copy_working_tree() {
  mkdir -p "$1"
  git -C "$ROOT" ls-files -z --cached --others --exclude-standard | tar -c -C "$ROOT" --null --ignore-failed-read -T - | tar -x -C "$1"
}

# simulator_in FOLDER: prints the simulator's project folder. Up to release 0.6.0, that was in src.
simulator_in() {
  if [[ -d $1/tests/Swim.Simulation ]]; then echo "$1/tests/Swim.Simulation"; else echo "$1/src/Swim.Simulation"; fi
}

# build_simulator FOLDER [OPTION...]: prints the output of the build only if it fails.
build_simulator() {
  dotnet build "$(simulator_in "$1")" -c Release -p:RunAnalyzers=false --tl:off -nologo -v:quiet "${@:2}" >"$1/build.log" 2>&1 || {
    cat "$1/build.log" >&2
    return 1
  }
}

# run_simulator FOLDER ARGUMENT...
run_simulator() { dotnet "$(simulator_in "$1")/bin/Release/net10.0/swim-sim.dll" "${@:2}"; }
