#!/usr/bin/env bash
# Runs the shell blocks marked `runnable` in the manual and the samples, and compares their output with the page. Each page runs as
# written, ports included. Where namespaces are allowed, it gets its own network, /tmp and process IDs.
# scripts/site.sh checks the links, and Swim.Docs.Tests compiles the C# examples.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
cd "$ROOT"

mapfile -t RUNNABLE < <(grep -rlx --include='*.md' '```sh runnable' docs samples/*/README.md | sort)
PYTHON=/usr/bin/python3
[[ -x $PYTHON ]] || PYTHON=python3
command -v curl >/dev/null || { echo "docs: this check needs curl: install it" >&2; exit 1; }

ISOLATED=(unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc)
# Each page gets an empty folder of the checkout as /tmp, because a node rejects a data directory on tmpfs.
# shellcheck disable=SC2016 # The variables are those of the inner shell. A checkout below /tmp stays where it is.
FRESH='set -e; ip link set lo up; here="$PWD"; mount --bind "$here" /mnt; mount --bind "/mnt/$1" /tmp; shift
  [[ $here/ != /tmp/* ]] || { mkdir -p "$here"; mount --bind /mnt "$here"; }; cd "$here"'
alone() {
  local folder status=0
  if ! "${ISOLATED[@]}" true 2>/dev/null; then
    "$@"
    return
  fi
  folder="$(mktemp -d artifacts/docs-tmp.XXXXXX)"
  "${ISOLATED[@]}" bash -c "$FRESH"' && exec "$@"' alone "$folder" "$@" || status=$?
  rm -rf "$folder"
  return "$status"
}

# What is built here need not be built in there, where nothing can be fetched.
scripts/swim.sh --version
build_project samples/shop/App
build_project samples/recipes
# What the documents leave out, whatever context is in use on this machine.
export SWIM_SERVER=127.0.0.1:7400
failed=()
for document in "${RUNNABLE[@]}"; do
  alone "$PYTHON" eng/doc_blocks.py run "$document" || failed+=("$document")
done
if ((${#failed[@]} > 0)); then
  echo "docs: not as written: ${failed[*]}" >&2
  exit 1
fi
echo "docs: all as written"
