# Sourced by scripts that run a program of this repository from source. Needs ROOT (eng/env.sh).

# build_project PATH: builds a project or the solution without analyzers, which saves time, unless RunAnalyzers is true.
# scripts/check.sh builds the solution with them, and then sets SWIM_BUILT so that its steps do not build again.
build_project() (
  [[ -z ${SWIM_BUILT:-} ]] || return 0
  # shellcheck source=frugal.sh
  source "$ROOT/eng/frugal.sh"
  dotnet build "$1" -c Release "-p:RunAnalyzers=${RunAnalyzers:-false}" --tl:off -nologo -v:quiet
)

build_swim() { build_program src/Swim.Cli swim "$ROOT/src" "$ROOT/protos"; }

# Replaces the assemblies that build_swim has made with native ones, unless that is done. Any build may have put the plain ones back.
compile_swim_ahead() (
  if is_compiled_ahead; then return; fi
  lock_build swim
  if is_compiled_ahead; then return; fi
  echo "Compiling swim ahead of time, so that it starts quickly." >&2
  "$ROOT/eng/ahead.sh" "${PROGRAM%/*}" >>"$ROOT/artifacts/swim.build.log" 2>&1 9>&-
  touch "$ROOT/artifacts/swim.ahead"
)

# A copy keeps the time at which its source was modified, so this compares the time of the last change of status.
is_compiled_ahead() {
  local mark="$ROOT/artifacts/swim.ahead"
  [[ -f $mark && -z "$(find "${PROGRAM%/*}" -name '*.dll' -cnewer "$mark" -print -quit)" ]]
}

# build_program PROJECT NAME SOURCE...: builds that folder, which makes NAME.dll, if a file in the folders SOURCE has changed since the last
# build. Says so on standard error, and shows the errors of the build there. Sets PROGRAM to the built file.
build_program() {
  local project="$1" name="$2"
  shift 2
  PROGRAM="$ROOT/$project/bin/Release/net10.0/$name.dll"
  if [[ -z ${SWIM_BUILT:-} ]] && ! is_built "$name" "$@"; then (build_once "$project" "$name" "$@"); fi
}

# A file counts from the moment the build began. A folder, which alone changes when a file is deleted, counts
# from its end, since the first build puts bin/ and obj/ into folders.
is_built() {
  local began="$ROOT/artifacts/$1.began" ended="$ROOT/artifacts/$1.ended"
  [[ -f $PROGRAM && -f $began && -f $ended ]] || return
  [[ -z "$(find "${@:2}" "$ROOT"/Directory.*.props "$ROOT/global.json" \
    -type d \( -name bin -o -name obj \) -prune -o \
    \( -type f -newer "$began" -o -type d -newer "$ended" \) -print -quit)" ]]
}

# lock_build NAME: holds a lock until the subshell ends, so that several scripts that start at once build once.
lock_build() {
  mkdir -p "$ROOT/artifacts"
  if command -v flock >/dev/null; then
    exec 9>"$ROOT/artifacts/$1.lock"
    flock --nonblock 9 || { echo "Waiting for another build of $1 to end." >&2; flock 9; }
  fi
}

build_once() {
  local project="$1" mark="$ROOT/artifacts/$2"
  cd "$ROOT"
  lock_build "$2"
  if is_built "${@:2}"; then return; fi
  echo "Building $2: about a minute the first time, less after a change." >&2
  touch "$mark.new"
  build_project "$project" >"$mark.build.log" 2>&1 9>&- || {
    cat "$mark.build.log" >&2
    echo "$2 was not built: see the errors above." >&2
    return 1
  }
  mv "$mark.new" "$mark.began"
  touch "$mark.ended"
}
