#!/usr/bin/env bash
# Writes artifacts/membership.md: runs every membership scenario with every detector (minutes on one core).
# With --full also all of Lifeguard's sweep in place of some cells, and the join storm with 2,000 nodes (half an hour).
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
cd "$ROOT"

mkdir -p artifacts
exec scripts/sim.sh --membership tables --into artifacts/membership.md "$@"
