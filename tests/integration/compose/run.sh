#!/usr/bin/env bash
# Tests the files that `swim compose` writes with the real Compose, and starts their services. It needs no container engine: each container
# is a process in its own network namespace. Exits with 77 if this machine can't do that. The check `containers` uses real ones.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/tests/integration/compose/stand-in.sh"

if [[ ${1:-} != --inside ]]; then
  with_stand_in "$ROOT/tests/integration/compose/run.sh" --inside
  exit
fi

# shellcheck disable=SC2031 # with_stand_in exports the variable to this process.
swim() { dotnet "$STAND_IN_SWIM/swim.dll" "$@"; }
say() { echo "[$SECONDS s] $*"; }

# expect WHAT EXPECTED ACTUAL
expect() {
  [[ $3 == "$2" ]] || { printf 'compose: %s: expected\n%s\nbut got\n%s\n' "$1" "$2" "$3" >&2; exit 1; }
  say "$1"
}

# expect_members COUNT: waits until the node at SWIM_SERVER knows that many live members.
expect_members() {
  local alive deadline=$((SECONDS + 60))
  until alive="$(swim members -o json | grep -o MEMBER_STATE_ALIVE | wc -l)"; ((alive == $1 || SECONDS > deadline)); do sleep 0.5; done
  expect "$1 members are alive" "$1" "$alive"
}

# Compose recreates a container if the hash of its service changes.
node_hashes() {
  swim compose --nodes "$1" --zones 3 --tls --build . --worker samples/workers/mailer | "$STAND_IN_COMPOSE" -f - config --hash '*' |
    grep '^n[0-9]' | sort --version-sort
}

check_hashes() {
  local nodes large
  large="$(node_hashes 12)"
  for nodes in 1 2 3 4 11; do
    expect "growing from $nodes to 12 nodes changes no hash" "$(head -n "$nodes" <<<"$large")" "$(node_hashes "$nodes")"
  done
}

# resolved PATH: prints a value of the services on standard input, as Compose understands it. Compose doubles each $ in its output.
resolved() { "$STAND_IN_COMPOSE" -f - config --format json | jq -r ".services.$1" | sed 's/\$\$/$/g'; }

check_quoting() {
  local text
  # shellcheck disable=SC2016,SC2088 # Nothing may expand these.
  for text in '$HOME ${X:?} $$' 'a: "b" #c '\''d'\'' \e' '~/x' 'github.com/a/b' 'é 郵便 🙂' 'off'; do
    mkdir -p "./$text"
    touch "./$text/Dockerfile"
    expect "the directory $text" "$PWD/$text" "$(swim compose --worker "w=$text" | resolved w.build.context)"
    expect "the value $text" "$text" "$(swim compose --env "TEXT=$text" | resolved n1.environment.TEXT)"
  done
}

check_repository_files() {
  (cd src/typescript && npm ci --loglevel error && npm pack --loglevel error --pack-destination ../../samples/workers/mailer)
  expect "the worker is optional" "n0 n1 n2 n3 n4" \
    "$("$STAND_IN_COMPOSE" -f docker-compose.cluster.yml -f docker-compose.tls.yml config --services | sort | xargs)"
  (umask 027 && head -c 32 /dev/urandom | base64 >swim-keys && swim token user mailer --may serve=mail --keys-file swim-keys >mailer.token)
  chgrp 1654 swim-keys mailer.token
  docker compose -f docker-compose.cluster.yml -f docker-compose.tls.yml --profile workers up -d --build --wait
  export SWIM_SERVER=127.0.0.1:7440
  if swim members 2>/dev/null; then expect "a call without a token fails" failure success; fi
  local -x SWIM_KEYS_FILE=swim-keys
  expect_members 5
  expect "the sample worker runs a job" "Sent to ada@example.org" \
    "$(swim enqueue mail:send --arguments '{"to": "ada@example.org"}' --wait --timeout 60s | grep -o 'Sent to [a-z@.]*' | tail -n 1)"
  docker compose down --volumes
}

check_growth() {
  local id
  export SWIM_SERVER=127.0.0.1:9000
  swim compose --nodes 1 --port 9000 >compose.yaml
  docker compose up -d --wait
  id="$(swim submit samples/hello.yaml -o json | jq -r .workflow_id)"
  swim compose --nodes 3 --port 9000 >compose.yaml
  expect "growing from 1 to 3 nodes leaves n0 running" "n1 n2" "$(docker compose up -d --wait | cut -d ' ' -f 1 | xargs)"
  export SWIM_SERVER=127.0.0.1:9020
  expect_members 3
  swim watch "$id" --timeout 60s >/dev/null
  say "a new node has the result of an earlier workflow"
}

# expect_idle COUNT: waits until n1 has reported that many times that it is idle.
expect_idle() {
  local reports deadline=$((SECONDS + 60))
  until reports="$(docker compose logs n1 | grep -c 'is idle' || true)"; ((reports == $1 || SECONDS > deadline)); do sleep 0.5; done
  expect "n1 is idle after start $1" "$1" "$reports"
}

# This continues with the cluster of check_growth.
check_leave() {
  docker compose exec n0 dotnet /app/swim.dll leave n1 --timeout 60s >/dev/null
  expect_idle 1
  docker compose restart n1
  expect_idle 2
  expect_members 2
  docker compose exec n1 rm /data/left
  docker compose restart n1
  expect_members 3
  docker compose down --volumes
}

check_hashes
check_quoting
check_repository_files
check_growth
check_leave
say "compose ok"
