#!/usr/bin/env bash
# serve.sh hangfire|bullmq|restate|dbos|temporal DIRECTORY: starts that engine on loopback, and runs rounds of load on it as
# tests/benchmarks/Swim.Load/Rounds.cs describes, until standard input ends. Where a program is missing, the first line says so.
# serve.sh graphile DIRECTORY: the same, with the protocol of tests/benchmarks/Swim.Load/BulkApplication.cs.
# serve.sh hangfire-on-postgres|hangfire-on-swim DIRECTORY: rounds of dotnet/HangfireApplication.cs, which must be built first.
# serve.sh typescript|python|python-older|bullmq-jobs DIRECTORY [HOST:PORT]: rounds of node/jobs.mjs, on the Swim node at that address.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/typescript.sh"

readonly HERE="$ROOT/tests/benchmarks/peers" DIRECTORY="$2"
PORT="$(free_base 1)"
server='' scratch=''
finish() {
  if [[ -n $server ]]; then
    kill -INT "$server" 2>/dev/null || true
    wait "$server" || true
  fi
  if [[ -n $scratch ]]; then rm -rf "$scratch"; fi
}
trap finish EXIT

lacks() {
  echo "$1"
  exit
}

need() { command -v "$1" >/dev/null || lacks "$1 is not installed: it comes with $2"; }

listens() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# start COMMAND...: a server that is to listen on PORT. With job control, it does not ignore SIGINT.
start() {
  set -m
  "$@" </dev/null >"$DIRECTORY/server.log" 2>&1 &
  server=$!
  set +m
  until_holds "$1 listens" listens "$PORT" >&2
}

build_dotnet() {
  dotnet build "$HERE/dotnet" -c Release -p:RunAnalyzers=false --tl:off -nologo -v:quiet --disable-build-servers </dev/null >&2
}

run_dotnet() { DOTNET_TieredPGO=0 dotnet "$HERE/dotnet/bin/Release/net10.0/peer-load.dll" "$1" "${2:-$PORT}"; }

install_modules() {
  need npm "Debian's npm"
  [[ $HERE/node/node_modules/.package-lock.json -nt $HERE/node/package.json ]] ||
    npm install --prefix "$HERE/node" --no-package-lock --ignore-scripts --no-audit --no-fund --loglevel error </dev/null >&2
}

start_postgres() {
  local tools data="$DIRECTORY" user=()
  tools="$(compgen -G '/usr/lib/postgresql/*/bin' | tail -1)" || lacks "PostgreSQL is not installed: it comes with Debian's postgresql"
  # PostgreSQL refuses to run as root, and another user may not reach the checkout.
  if ((EUID == 0)); then
    scratch="$(mktemp -d -p /var/tmp)"
    chown postgres "$scratch"
    data="$scratch"
    user=(setpriv --reuid postgres --regid postgres --clear-groups env -C /)
  fi
  "${user[@]}" "$tools/initdb" -D "$data/db" -U postgres -A trust >/dev/null
  start "${user[@]}" "$tools/postgres" -D "$data/db" -p "$PORT" -c listen_addresses=127.0.0.1 -c unix_socket_directories=
  until_holds "PostgreSQL is ready" "$tools/pg_isready" -q -h 127.0.0.1 -p "$PORT" >&2
}

hangfire() {
  start_postgres
  build_dotnet
  run_dotnet hangfire
}

hangfire_on_postgres() {
  start_postgres
  run_dotnet hangfire-on-postgres
}

dbos() {
  install_modules
  start_postgres
  node "$HERE/node/dbos.mjs" "$PORT"
}

graphile() {
  install_modules
  start_postgres
  node "$HERE/node/graphile.mjs" "$PORT"
}

# bullmq ARGUMENT...: runs Node.js with these arguments and the port.
bullmq() {
  need redis-server "Debian's redis-server"
  install_modules
  start redis-server --bind 127.0.0.1 --port "$PORT" --dir "$DIRECTORY" --save '' --appendonly yes --appendfsync always
  node "$@" "$PORT"
}

typescript() {
  build_typescript </dev/null >&2 || lacks "the TypeScript package could not be built"
  node "$HERE/node/jobs.mjs" swim "$1"
}

# python_jobs CHECKOUT HOST:PORT
python_jobs() {
  "$PYTHON" -c 'import grpc' 2>/dev/null || lacks "grpcio is not installed: it comes with Debian's python3-grpcio"
  PYTHONDONTWRITEBYTECODE=1 PYTHONPATH="$1/src/python/src" "$PYTHON" "$HERE/python/jobs.py" "$2"
}

python_older() {
  git -C "$ROOT" archive "$(sed -n 's/^readonly LAST_RELEASE=//p' "$ROOT/eng/checks.sh")" src/python/src | tar -x -C "$DIRECTORY"
  python_jobs "$DIRECTORY" "$1"
}

restate() {
  local program
  install_modules
  program="$(compgen -G "$HERE/node/node_modules/@restatedev/restate-server-*/bin/restate-server")" ||
    lacks "npm has no restate-server for this platform"
  start env RESTATE_DISABLE_TELEMETRY=true "RESTATE_INGRESS__BIND_ADDRESS=127.0.0.1:$PORT" \
    "RESTATE_ADMIN__BIND_ADDRESS=127.0.0.1:$((PORT + 1))" "RESTATE_BIND_ADDRESS=127.0.0.1:$((PORT + 2))" "$program" --base-dir "$DIRECTORY"
  node "$HERE/node/restate.mjs" "$PORT"
}

# Its development server, on SQLite. That is no production server.
temporal_dev() {
  need temporal "conda-forge's temporalio-cli"
  build_dotnet
  start temporal server start-dev --ip 127.0.0.1 --port "$PORT" --headless --db-filename "$DIRECTORY/temporal.db"
  run_dotnet temporal
}

case "$1" in
  hangfire) hangfire ;;
  hangfire-on-postgres) hangfire_on_postgres ;;
  hangfire-on-swim) run_dotnet hangfire-on-swim "$DIRECTORY" ;;
  bullmq) bullmq "$HERE/node/bullmq.mjs" ;;
  bullmq-jobs) bullmq "$HERE/node/jobs.mjs" bullmq ;;
  typescript) typescript "$3" ;;
  python) python_jobs "$ROOT" "$3" ;;
  python-older) python_older "$3" ;;
  restate) restate ;;
  dbos) dbos ;;
  graphile) graphile ;;
  temporal) temporal_dev ;;
  *) lacks "there is no engine $1" ;;
esac
