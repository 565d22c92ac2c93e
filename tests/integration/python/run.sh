#!/usr/bin/env bash
# Checks the Python package in src/python. Its descriptor must match the protos. The package is then installed from a local Git URL, and
# runs its unit tests and a smoke test against a node with TLS: on Debian's runtime, and on conda-forge's newest if micromamba exists.
# Exits with 77 if this machine lacks Debian's packages and can't install them.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
cd "$ROOT"

readonly NEWEST="$ROOT/artifacts/runtimes/python-newest"
export PYTHONDONTWRITEBYTECODE=1
unset PYTHONPATH SWIM_SERVER SWIM_TOKEN SWIM_TOKEN_FILE SWIM_CA_FILE SWIM_NAMESPACE SWIM_WORKER_NODE SWIM_WORKER_ID

has_tools() {
  command -v protoc >/dev/null && command -v git >/dev/null && "$PYTHON" -m pip --version >/dev/null 2>&1 &&
    "$PYTHON" -c 'import google.protobuf, grpc, setuptools, wheel' 2>/dev/null
}

# The repository has the working tree's files, so that changes are tested before they are committed.
make_repository() {
  mkdir "$WORK/repository"
  git ls-files -z --cached --others --exclude-standard src/python | tar --create --null --ignore-failed-read --files-from - |
    tar --extract --directory "$WORK/repository"
  git -C "$WORK/repository" init --quiet
  git -C "$WORK/repository" add .
  git -C "$WORK/repository" -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --message package
}

# check_runtime NAME INTERPRETER
check_runtime() {
  local python="$WORK/$1/bin/python"
  "$2" -m venv --system-site-packages --without-pip "$WORK/$1"
  "$python" -m pip install --quiet --no-index --no-build-isolation --no-cache-dir --disable-pip-version-check \
    "git+file://$WORK/repository#subdirectory=src/python"
  echo "python: $1: $("$python" --version)"
  "$python" -c 'import google.protobuf as p, grpc; print("grpcio", grpc.__version__, "protobuf", p.__version__)'
  timeout "$PATIENCE_SECONDS" "$python" -m unittest discover --start-directory src/python/tests
  SWIM_TOKEN_FILE="$WORK/token" timeout "$PATIENCE_SECONDS" "$python" src/python/tests/smoke.py
}

has_tools || { install_packages git protobuf-compiler python3-{grpcio,protobuf,pip,setuptools,wheel} && has_tools; } || exit 77
"$PYTHON" src/python/generate.py --check
cmp LICENSE src/python/LICENSE
scripts/swim.sh --version
EXPECTED_VERSION="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)"
export EXPECTED_VERSION

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
make_repository
(umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
BASE="$(free_base 1)"
start_node node --cluster "python-$$" --grpc-port "$BASE" --http-port $((BASE + 1)) --udp-port $((BASE + 2)) --tls on --keys-file "$WORK/keys"
wait_ready node
swim token user smoke --may 'submit smoke:* serve=smoke' --keys-file "$WORK/keys" --server "${NODE_GRPC[node]}" >"$WORK/token"

check_runtime oldest "$PYTHON"
if command -v micromamba >/dev/null; then
  # Without the lower bound, the solver may prefer an old Python. The tests of the optional libraries run only here.
  conda_runtime python-newest 'python>=3.14' grpcio protobuf pip setuptools 'pydantic>=2' django gevent gunicorn opentelemetry-sdk
  check_runtime newest "$NEWEST/bin/python"
  SWIM_TEST_PYTHON="$NEWEST/bin/python" SWIM_TEST_RESULTS=tests-pydantic \
    scripts/test.sh --strict --filter Pydantic_model Swim.Conformance.Tests
else
  echo "python: skipped the newest runtime, because micromamba is not installed"
fi
echo "python: ok"
