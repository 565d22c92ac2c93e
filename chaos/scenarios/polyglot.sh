# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: five nodes with TLS run a workflow that has steps in C#, TypeScript and Python; see chaos/polyglot. Each fault
# comes in the middle of a wave of runs. The packages are installed outside the checkout.

readonly POLYGLOT_RUNS=2000 POLYGLOT_WAVE=250 LANGUAGES=(csharp typescript python)

# This also fetches the npm packages, which isn't possible after the script has moved into its network namespace.
means_polyglot() {
  # shellcheck source=../../eng/foreign.sh
  source "$ROOT/eng/foreign.sh"
  # shellcheck source=../../eng/typescript.sh
  source "$ROOT/eng/typescript.sh"
  has_network || return
  NEEDS="Node.js 22, curl and Debian's python3-{grpcio,protobuf,pip,setuptools,wheel}"
  has_node && has_curl && "$PYTHON" -c 'import google.protobuf, grpc, setuptools, wheel, pip' 2>/dev/null && build_typescript >&2
}

install_polyglot() {
  local dependency
  cp -r chaos/polyglot "$WORK/app"
  mkdir -p "$WORK/app/node_modules/swim-orchestrator"
  (cd src/typescript && npm pack --silent --pack-destination "$WORK")
  tar --extract --file "$WORK"/swim-orchestrator-*.tgz --strip-components 1 --directory "$WORK/app/node_modules/swim-orchestrator"
  for dependency in @bufbuild/protobuf @connectrpc/connect @connectrpc/connect-node; do
    (cd src/typescript && cp -r --parents "node_modules/$dependency" "$WORK/app")
  done
  cp -r src/python "$WORK/python"
  "$PYTHON" -m pip install --quiet --no-index --no-deps --no-build-isolation --no-cache-dir --disable-pip-version-check \
    --root-user-action ignore --target "$WORK/app" "$WORK/python"
}

# issue_tokens KEYS_FILE: replaces the token files of the running programs, and this script's own token.
issue_tokens() {
  local name grants
  for name in "${LANGUAGES[@]}" client; do
    if [[ $name == client ]]; then grants='submit csharp:* typescript:* python:*'; else grants="serve=$name"; fi
    swim token user "$name" --may "$grants" --keys-file "$1" >"$WORK/token" 2>/dev/null
    mv "$WORK/token" "$WORK/$name.token"
  done
  SWIM_TOKEN="$(swim token user chaos --may admin --keys-file "$1" 2>/dev/null)"
  export SWIM_TOKEN
}

# start_program JOB TOKEN "NODE..." COMMAND...: in the application's directory, with that token file and these nodes.
start_program() {
  local known
  read -ra known <<<"$3"
  start_job "$1" env --chdir "$WORK/app" --unset SWIM_TOKEN SWIM_TOKEN_FILE="$WORK/$2.token" SWIM_SERVER="$(servers "${known[@]}")" \
    "${@:4}" >>"$WORK/$1.log" 2>>"$WORK/$1.err"
}

# start_step LANGUAGE COPY "NODE..."
start_step() {
  case "$1" in
    csharp) start_program "$1-$2" "$1" "$3" dotnet "$CHAOS" polyglot ;;
    typescript) start_program "$1-$2" "$1" "$3" node worker.mjs ;;
    python) start_program "$1-$2" "$1" "$3" "$PYTHON" worker.py ;;
  esac
}

has_steps() { (($(ask n2 workers | grep -owE 'csharp|typescript|python' | sort -u | wc -l) == 3)); }
has_acked_runs() { (($(wc -l <"$WORK/app/acks") >= $1)); }

# next_wave: waits until all allowed runs are acknowledged, allows more, and returns while those are being submitted.
next_wave() {
  local quota
  quota="$(<"$WORK/app/quota")"
  until_holds "$quota runs are acknowledged" has_acked_runs "$quota"
  echo $((quota + POLYGLOT_WAVE)) >"$WORK/app/quota"
  until_holds "the wave has begun" has_acked_runs $((quota + POLYGLOT_WAVE / 10))
}

await_wave() { until_holds "the wave is acknowledged" has_acked_runs "$(<"$WORK/app/quota")"; }

# check_runs NODE [calm]
check_runs() {
  await_wave
  start_program check client "$1" node check.mjs "$(<"$WORK/app/quota")" "$PATIENCE_SECONDS" "${@:2}"
  await_job check || { cat "$WORK/check.err" && return 1; }
}

# hold_steps: begins a wave, and returns when a worker of each language is in the middle of a step.
hold_steps() {
  local language quota parts=0
  await_wave
  quota="$(<"$WORK/app/quota")"
  rm -f "$WORK"/app/*.held
  # The last step comes first, because it gets no more work once an earlier one is held. Each language gets a third of the wave, because
  # an earlier step may have finished all allowed runs by the time that it is to be held.
  for language in python typescript csharp; do
    touch "$WORK/app/$language.hold"
    parts=$((parts + 1))
    echo $((quota + POLYGLOT_WAVE * parts / 3)) >"$WORK/app/quota"
    until_holds "a $language step is held" test -f "$WORK/app/$language.held"
  done
}

kill_first_node() {
  hold_steps
  fault_begins "n0 is killed"
  kill_node n0
  rm "$WORK"/app/*.hold
  await_wave
  all_see n0 dead n1 n2 n3 n4 >/dev/null
  bring_back n0
}

# Afterward, each language has two workers, which prefer opposite sides of the partition.
kill_steps() {
  local language
  hold_steps
  fault_begins "the worker of each language is killed"
  for language in "${LANGUAGES[@]}"; do
    kill -KILL "${JOB_PID[$language-1]}"
    await_job "$language-1" 2>/dev/null || true
  done
  rm "$WORK"/app/*.hold
  for language in "${LANGUAGES[@]}"; do
    start_step "$language" 2 "n0 n1"
    start_step "$language" 3 "n4 n3 n2"
  done
}

split_steps() {
  fault_begins "n0 n1 | n2 n3 n4"
  move "${NETWORK}b" n0 n1
  all_see n0,n1 dead n2 n3 n4 >/dev/null
  all_see n2,n3,n4 dead n0 n1 >/dev/null
  next_wave
  sleep "$PHASE"
  fault_ends "the partition heals"
  move "${NETWORK}a" n0 n1
  all_are_alive
}

change_keys() { SWIM_TOKEN='' SWIM_KEYS_FILE="$WORK/n2.keys" ask n2 keys "$@"; }
fingerprints() { change_keys list | grep -E '^n2\b' | grep -owE '[0-9a-f]{8,}'; }

# One random key in 255 has the same ID as the old key, and is rejected.
install_new_key() {
  local output
  for _ in 1 2 3 4; do
    (umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/new-key")
    if output="$(change_keys install "$WORK/new-key" 2>&1)"; then return; fi
    [[ $output == *KEY_ID_TAKEN* ]] || break
  done
  say "the new key could not be installed: $output"
  return 1
}

rotate_key() {
  local old new old_token=$SWIM_TOKEN
  fault_begins "the cluster key is rotated"
  old="$(fingerprints | tail -n 1)"
  install_new_key
  new="$(fingerprints | tail -n 1)"
  change_keys use "$new"
  issue_tokens "$WORK/new-key"
  next_wave
  change_keys remove "$old"
  if SWIM_TOKEN=$old_token swim members --server "${NODE_GRPC[n2]}"; then say "the old key's token still works" && return 1; fi
}

# give_keys NODE KEYS_FILE: each node saves changes to a file of its own.
give_keys() {
  cp -p "$2" "$WORK/$1.keys"
  OWN_ARGS[$1]="--tls on --keys-file $WORK/$1.keys"
}

run_polyglot() {
  local name
  {
    install_polyglot
    NODES+=(n5)
    network_up
    unset 'NODES[5]'
    (umask 077 && head -c 32 /dev/urandom | base64 >"$WORK/keys")
    for name in "${NODES[@]}"; do give_keys "$name" "$WORK/keys"; done
    issue_tokens "$WORK/keys"
    start_cluster
    for name in "${LANGUAGES[@]}"; do start_step "$name" 1 "${NODES[*]}"; done
    until_holds "the workers are connected" has_steps
    echo 0 >"$WORK/app/quota"
    touch "$WORK/app/acks"
    start_program even client "n0 n1 n2 n3 n4" node load.mjs "$POLYGLOT_RUNS"
    start_program odd client "n0 n4 n3 n2 n1" "$PYTHON" load.py "$POLYGLOT_RUNS"

    next_wave
    check_runs n0 calm
    kill_first_node
    kill_steps
    for name in split_steps rotate_key; do
      next_wave
      "$name"
    done
    next_wave
    fault_begins "n5 joins"
    give_keys n5 "$WORK/new-key"
    NODES+=(n5)
    bring_back n5

    fault_ends "checking"
    await_job even
    await_job odd
    for name in n0 n5; do check_runs "$name"; done
    for name in "${!JOB_PID[@]}"; do stop_job "$name"; done
    awk '!seen[$1]++' "$WORK/check.log" >>"$WORK/proof"
  } >&2
  print_proof
}
