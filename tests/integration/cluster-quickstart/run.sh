#!/usr/bin/env bash
# Runs the commands of docs/guide/cluster-quickstart.md, and compares their output with the page. It needs no container engine: each
# container is a process in its own network namespace. Exits with 77 if this machine can't do that.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/tests/integration/compose/stand-in.sh"

# The page installs the Python package with pip, which needs PyPI. Its sources and Debian's libraries take the place of that step.
"$PYTHON" -c 'import google.protobuf, grpc' 2>/dev/null || install_packages python3-grpcio python3-protobuf ||
  no_stand_in "the Python package's dependencies can't be installed"
export PYTHONPATH="$ROOT/src/python/src" PYTHONDONTWRITEBYTECODE=1

with_stand_in "$PYTHON" "$ROOT/eng/doc_blocks.py" tutorial "$ROOT/docs/guide/cluster-quickstart.md" .
