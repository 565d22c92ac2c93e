#!/usr/bin/env bash
# Checks the GitHub workflows. Takes actionlint from the PATH, or else with micromamba from conda-forge into artifacts/.
# Exit code 77: NOT RUN, actionlint cannot be had.
set -euo pipefail
# shellcheck source=../../../eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
cd "$ROOT"

readonly PROGRAMS="$ROOT/artifacts/actionlint"
PATH="$PATH:$PROGRAMS/bin"

if ! command -v actionlint >/dev/null && command -v micromamba >/dev/null; then
  micromamba create --yes --quiet --prefix "$PROGRAMS" --override-channels --channel conda-forge actionlint=1.7 >&2 || true
fi
if ! command -v actionlint >/dev/null; then
  echo "actionlint: NOT RUN: it is not installed" >&2
  exit 77
fi
actionlint .github/workflows/*.yml
echo "actionlint: ok"
