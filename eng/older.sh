#!/usr/bin/env bash
# eng/older.sh COMMIT: prints the folder with the swim.dll of that commit. Builds it the first time, and keeps it in artifacts/older.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

if ! commit="$(git -C "$ROOT" rev-parse --verify --quiet --end-of-options "${1:-}^{commit}")"; then
  echo "'${1:-}' is no commit of this clone; a shallow clone needs git fetch --unshallow" >&2
  exit 2
fi

readonly KEPT="$ROOT/artifacts/older/$commit"
if [[ ! -d $KEPT ]]; then
  clone="$(mktemp -d)"
  trap 'rm -rf "$clone" "$KEPT.$$"' EXIT
  git clone --quiet --shared --no-checkout "$ROOT" "$clone"
  git -C "$clone" checkout --quiet --detach "$commit"
  SWIM_BUILT='' RunAnalyzers=false "$clone/scripts/swim.sh" --version >&2
  # Under its name only once it is whole.
  mkdir -p "${KEPT%/*}"
  cp -r "$clone/src/Swim.Cli/bin/Release/net10.0" "$KEPT.$$"
  mv -T "$KEPT.$$" "$KEPT"
fi
echo "$KEPT"
