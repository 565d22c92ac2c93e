#!/usr/bin/env bash
# Makes all that a release consists of, from the last commit: the NuGet, npm and Python packages, an archive of swim with its own
# runtime for each system, and SHA256SUMS. They go into artifacts/release; nothing is uploaded.
#   scripts/publish.sh [SYSTEM...]
# SYSTEM is one of linux-x64 linux-arm64 win-x64 win-arm64 osx-x64 osx-arm64; default: all.
# Each archive that can run here is unpacked outside the checkout and tried. The last lines say which were not.
# shellcheck source-path=SCRIPTDIR/..
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../eng/env.sh"
source "$ROOT/eng/archive.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/typescript.sh"
cd "$ROOT"

readonly RELEASE="$ROOT/artifacts/release"
readonly ALL=(linux-x64 linux-arm64 win-x64 win-arm64 osx-x64 osx-arm64)
systems=("${@:-${ALL[@]}}") not_run=()
for system in "${systems[@]}"; do
  if [[ " ${ALL[*]} " != *" $system "* ]]; then
    sed -n '2,6s/^# //p' "$0" >&2
    exit 2
  fi
done

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
trap 'exit 130' INT TERM
fail() {
  echo "publish: $1" >&2
  exit 1
}

# Source Link takes the address of the sources from the origin, and so do the npm and Python packages.
clone() {
  local origin
  git diff --quiet HEAD || echo "publish: changes that are not committed are left out" >&2
  git clone --quiet --depth 1 "file://$ROOT" "$WORK/clone"
  if origin="$(git remote get-url origin 2>/dev/null)"; then git -C "$WORK/clone" remote set-url origin "$origin"; fi
  if [[ ${origin:-} =~ ^(https://|ssh://|git@)([^/@]*@)?([^/:]+)(:[0-9]+)?[/:](.+)$ ]]; then
    name_repository "https://${BASH_REMATCH[3]}/${BASH_REMATCH[5]%.git}"
  else
    echo "publish: this clone has no origin on a server, so the packages link to no sources" >&2
  fi
}

# name_repository URL
name_repository() {
  need_node_22
  npm pkg set --prefix "$WORK/clone/src/typescript" repository.type=git "repository.url=git+$1.git" repository.directory=src/typescript
  printf '\n[project.urls]\nRepository = "%s"\n' "$1" >>"$WORK/clone/src/python/pyproject.toml"
}

pack_typescript() {
  need_node_22
  (cd "$WORK/clone/src/typescript" && npm ci --ignore-scripts --no-audit --no-fund --loglevel error &&
    npm pack --silent --pack-destination "$WORK/release")
}

# The build uses the installed setuptools, so that it needs no package index.
pack_python() {
  "$PYTHON" -c 'import setuptools, wheel, pip' 2>/dev/null || install_packages python3-{pip,setuptools,wheel}
  "$PYTHON" -m pip wheel --quiet --no-deps --no-index --no-build-isolation --disable-pip-version-check --wheel-dir "$WORK/release" \
    "$WORK/clone/src/python"
}

# With no variable of this machine, so with no .NET but its own.
alone() { env -i HOME="$WORK" "$@"; }

# try_here ARCHIVE: three nodes run a workflow, and have it after they were killed.
try_here() {
  local swim id
  swim="$(unpack "$1" "$WORK/unpacked")/swim"
  start_dev "$swim"
  grep -qF "${swim%/*}/libcoreclr.so" "/proc/${NODE_PID[dev]}/maps" || fail "${1##*/} does not use its own runtime"
  id="$(alone "$swim" submit samples/hello.yaml -s "${NODE_GRPC[dev]}" --timeout "${PATIENCE_SECONDS}s")"
  alone "$swim" watch "$id" -s "${NODE_GRPC[dev]}" --timeout "${PATIENCE_SECONDS}s" >/dev/null 2>&1 || fail "${1##*/} does not run a workflow"
  kill_node dev
  start_dev "$swim"
  [[ "$(alone "$swim" get "$id" -s "${NODE_GRPC[dev]}" --timeout "${PATIENCE_SECONDS}s")" == *"Hello ring and world"* ]] ||
    fail "${1##*/} does not keep a workflow"
  stop_nodes
  echo "publish: ${1##*/} runs a workflow, and keeps it"
}

start_dev() {
  local base
  base="$(free_base 3)"
  : >"$WORK/dev.out"
  env -i HOME="$WORK" "$1" dev --nodes 3 --port "$base" --data "$WORK/data" >>"$WORK/dev.out" 2>&1 &
  NODE_PID[dev]=$! NODE_GRPC[dev]="127.0.0.1:$base"
  until_holds "swim dev is ready" is_dev_ready
}

is_dev_ready() {
  kill -0 "${NODE_PID[dev]}" 2>/dev/null || fail "swim dev has ended: $(cat "$WORK/dev.out")"
  grep -q '^ready:' "$WORK/dev.out"
}

# try SYSTEM ARCHIVE
try() {
  local status=77
  case "$1 on $(uname -sm)" in
    'linux-x64 on Linux x86_64' | 'linux-arm64 on Linux aarch64')
      try_here "$2"
      status=0
      ;;
    win-x64*) tests/integration/wine/run.sh "$2" && status=0 || status=$? ;;
  esac
  if ((status == 77)); then not_run+=("${2##*/}"); fi
  ((status == 0 || status == 77)) || fail "${2##*/} does not work"
}

clone
mkdir "$WORK/release"
echo "publish: the packages"
(cd "$WORK/clone" && dotnet pack -o "$WORK/release" -p:AllPlatforms=true --tl:off -nologo -v:quiet)
pack_typescript
pack_python
for system in "${systems[@]}"; do
  echo "publish: $system"
  archive="$(cd "$WORK/clone" && make_archive "$system" "$WORK/release" -p:PublishReadyToRun=true)"
  try "$system" "$archive"
done
(cd "$WORK/release" && sha256sum -- *) >"$WORK/SHA256SUMS"
mv "$WORK/SHA256SUMS" "$WORK/release"
# Only what is whole and has passed is ever found there.
rm -rf "$RELEASE"
mkdir -p "${RELEASE%/*}"
mv "$WORK/release" "$RELEASE"
(cd "$RELEASE" && du -h -- *)
for archive in "${not_run[@]}"; do echo "publish: built, but NOT RUN: $archive"; done
scripts/check.sh --status || echo "publish: the release check is INCOMPLETE. Run scripts/check.sh --release before you upload these files."
echo "publish: all is in ${RELEASE#"$ROOT"/}"
