# Sourced by chaos/run.sh: an open cluster of an older version moves to --tls on under load, node by node, and all the way back.

prepare_to_tls() {
  prepare_upgrade
  (umask 077; head -c 32 /dev/urandom | base64 >"$WORK/keys")
}

# all_run_with PROGRAM [OPTION...]: restarts one node after the other with these options more.
all_run_with() {
  local NODE_ARGS=("${NODE_ARGS[@]}" "${@:2}")
  roll "$1" "${NODES[@]}"
}

# clients_use TOKEN: the load and the checks go on with that token; with an empty one in the clear.
clients_use() {
  stop_load
  export SWIM_TOKEN="$1"
  start_load
}

fault_to_tls() {
  local keys=(--keys-file "$WORK/keys")
  all_run_with "$NEWER" --tls offer "${keys[@]}"
  clients_use "$(swim token user load --may admin "${keys[@]}")"
  all_run_with "$NEWER" --tls on "${keys[@]}"
  [[ "$(SWIM_TOKEN='' swim members -s "${NODE_GRPC[n0]}" 2>&1)" == *TLS_REQUIRED* ]] || { say "the cluster is still open"; return 1; }
  # The older version has to keep this cell too.
  swim token revoke 0123456789abcdef -s "${NODE_GRPC[n0]}" >&2
  say "closed; now back"
  all_run_with "$NEWER" --tls offer "${keys[@]}"
  clients_use ''
  all_run_with "$OLDER/swim.dll"
}
