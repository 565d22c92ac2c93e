#!/usr/bin/env bash
# Checks the TypeScript package in src/typescript. It packs the package, and installs the tarball outside the checkout. It then runs the
# unit tests, and uses the tarball against three nodes with TLS, one of which is killed. It does so on the lowest and the newest Node.js.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/typescript.sh"
cd "$ROOT"

unset SWIM_SERVER SWIM_TOKEN SWIM_TOKEN_FILE SWIM_CA_FILE SWIM_NAMESPACE SWIM_WORKER_NODE SWIM_WORKER_ID
fail() {
  echo "typescript: $1" >&2
  exit 1
}

start_cluster() {
  local base port index servers
  base="$(free_base 3)"
  servers="127.0.0.1:$base,127.0.0.1:$((base + 10)),127.0.0.1:$((base + 20))"
  for index in 0 1 2; do
    port=$((base + 10 * index))
    rm -rf "$WORK/n$index"
    start_node "n$index" --cluster "typescript-$$" --grpc-port "$port" --http-port $((port + 1)) --udp-port $((port + 2)) \
      --seeds "$servers" --bootstrap --tls on --keys-file "$WORK/keys"
  done
  for index in 0 1 2; do wait_ready "n$index"; done
  SWIM_KEYS_FILE="$WORK/keys" until_holds "three nodes are up" sees_alive "${NODE_GRPC[n0]}" 3
  # A new cluster raises its level a few seconds after startup, which would be in the middle of the tests.
  SWIM_KEYS_FILE="$WORK/keys" until_holds "the level is raised" swim level raise --server "${NODE_GRPC[n0]}"
  swim token user test --may 'submit test:* serve=test' --keys-file "$WORK/keys" --server "$servers" >"$WORK/token"
}

# check_runtime NODE_JS
check_runtime() {
  echo "typescript: Node.js $("$1" --version)"
  (cd src/typescript && "$1" --test test/*.test.mjs)
  start_cluster
  SWIM_TOKEN_FILE="$WORK/token" FIRST_NODE="${NODE_GRPC[n0]}" FIRST_NODE_PID="${NODE_PID[n0]}" \
    timeout "$PATIENCE_SECONDS" "$1" --test-reporter spec "$WORK/app/cluster.mjs"
  stop_nodes
}

build_typescript
scripts/swim.sh --version
VERSION="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)"

WORK="$(mktemp -d)"
trap 'stop_nodes; rm -rf "$WORK"' EXIT
mkdir "$WORK/app"
cp src/typescript/test/cluster.mjs "$WORK/app"
(cd src/typescript && npm pack --silent --pack-destination "$WORK")
[[ -f $WORK/swim-orchestrator-$VERSION.tgz ]] || fail "the version in package.json must be $VERSION, as in Directory.Build.props"
npm install --prefix "$WORK/app" --no-audit --no-fund --loglevel error "$WORK/swim-orchestrator-$VERSION.tgz"
for file in README.md LICENSE dist/index.d.ts; do
  [[ -s $WORK/app/node_modules/swim-orchestrator/$file ]] || fail "the tarball lacks $file"
done

(umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
if command -v micromamba >/dev/null; then
  conda_runtime node-lowest "nodejs=$(node -p 'require("./src/typescript/package.json").engines.node.slice(2)')"
  conda_runtime node-newest 'nodejs>=26'
  for runtime in lowest newest; do check_runtime "$ROOT/artifacts/runtimes/node-$runtime/bin/node"; done
else
  check_runtime node
  echo "typescript: skipped the lowest and the newest runtime, because micromamba is not installed"
fi
echo "typescript: ok"
