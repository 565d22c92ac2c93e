# shellcheck shell=bash
# Sourced by scripts/check.sh, in the root of the repository: runs a check, and records its result under a hash of the sources.

# Git's hash of the working tree, including uncommitted changes and new files. It writes nothing into .git.
hash_of_sources() (
  folder="$(mktemp -d)"
  trap 'rm -rf "$folder"' EXIT
  objects="$(git rev-parse --path-format=absolute --git-path objects)"
  export GIT_INDEX_FILE="$folder/index" GIT_OBJECT_DIRECTORY="$folder" GIT_ALTERNATE_OBJECT_DIRECTORIES="$objects"
  git read-tree HEAD && git add --all && git write-tree
)

SOURCES="$(hash_of_sources)"
readonly SOURCES CHECK_RESULTS="artifacts/checks/${SOURCES:0:16}"
mkdir -p "$CHECK_RESULTS"

# result_of CHECK: prints passed, failed, unavailable (on this machine) or pending.
result_of() { cat "$CHECK_RESULTS/$1.result" 2>/dev/null || echo pending; }

# with_result RESULT CHECK...: prints the checks that have this result, on one line.
with_result() {
  local name
  for name in "${@:2}"; do
    if [[ "$(result_of "$name")" == "$1" ]]; then echo "$name"; fi
  done | xargs
}

# run_check CHECK: returns the check's exit code, and prints its output unless it has passed.
run_check() {
  local command status=0 result=failed
  read -ra command <<<"${CHECK_COMMAND[$1]}"
  SWIM_STEP_TIMES=/dev/null "${command[@]}" </dev/null >"$CHECK_RESULTS/$1.log" 2>&1 || status=$?
  if ((status == 0)); then result=passed; else cat "$CHECK_RESULTS/$1.log"; fi
  if ((status == 77)); then result=unavailable; fi

  if ((status == 0)) && [[ "$(hash_of_sources)" != "$SOURCES" ]]; then
    echo "The sources have changed since the build, so $1 is not recorded as passed. Run it again."
  elif ((status == 0)) && [[ $1 == native-packages && "$(git rev-parse 'HEAD^{tree}')" != "$SOURCES" ]]; then
    echo "$1 packs the last commit, so it is not recorded as passed. Commit your changes first."
    echo unavailable >"$CHECK_RESULTS/$1.result"
  else
    echo "$result" >"$CHECK_RESULTS/$1.result"
  fi
  return "$status"
}
