#!/usr/bin/env bash
# Checks the TypeScript package in src/typescript. It runs the unit tests, packs the package, installs the tarball outside the checkout, and
# uses it against three nodes with TLS, one of which is killed.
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

build_typescript
npm test --silent --prefix src/typescript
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
BASE="$(free_base 3)"
SERVERS="127.0.0.1:$BASE,127.0.0.1:$((BASE + 10)),127.0.0.1:$((BASE + 20))"
for index in 0 1 2; do
  port=$((BASE + 10 * index))
  start_node "n$index" --cluster "typescript-$$" --grpc-port "$port" --http-port $((port + 1)) --udp-port $((port + 2)) --seeds "$SERVERS" \
    --bootstrap --tls on --keys-file "$WORK/keys"
done
for index in 0 1 2; do wait_ready "n$index"; done
SWIM_KEYS_FILE="$WORK/keys" until_holds "three nodes are up" sees_alive "${NODE_GRPC[n0]}" 3
swim token user test --may 'submit test:* serve=test' --keys-file "$WORK/keys" --server "$SERVERS" >"$WORK/token"

SWIM_TOKEN_FILE="$WORK/token" FIRST_NODE="${NODE_GRPC[n0]}" FIRST_NODE_PID="${NODE_PID[n0]}" \
  timeout "$PATIENCE_SECONDS" node --test-reporter spec "$WORK/app/cluster.mjs"
echo "typescript: ok"
