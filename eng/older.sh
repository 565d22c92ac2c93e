#!/usr/bin/env bash
# eng/older.sh COMMIT [chaos]: prints the folder with the swim.dll of that commit, or with its swim-chaos.dll.
# Builds it the first time, and keeps it in artifacts/older.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"

if ! commit="$(git -C "$ROOT" rev-parse --verify --quiet --end-of-options "${1:-}^{commit}")"; then
  echo "'${1:-}' is no commit of this clone; a shallow clone needs git fetch --unshallow" >&2
  exit 2
fi

readonly KEPT="$ROOT/artifacts/older/$commit${2:+-$2}"
if [[ ! -d $KEPT ]]; then
  clone="$(mktemp -d)"
  trap 'rm -rf "$clone" "$KEPT.$$"' EXIT
  git clone --quiet --shared --no-checkout "$ROOT" "$clone"
  git -C "$clone" checkout --quiet --detach "$commit"
  if [[ ${2:-} == chaos ]]; then
    project=chaos/Swim.Chaos
    dotnet build "$clone/$project" -c Release -p:RunAnalyzers=false --tl:off -nologo -v:quiet >&2
  else
    project=src/Swim.Cli
    SWIM_BUILT='' RunAnalyzers=false "$clone/scripts/swim.sh" --version >&2
  fi
  # Under its name only once it is whole.
  mkdir -p "${KEPT%/*}"
  cp -r "$clone/$project/bin/Release/net10.0" "$KEPT.$$"
  mv -T "$KEPT.$$" "$KEPT"
fi
echo "$KEPT"
