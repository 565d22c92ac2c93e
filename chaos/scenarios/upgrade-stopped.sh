# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: upgrades from a release that is too old for a rolling upgrade. In upgrade-stopped, all nodes stop under load, and
# start again with this version. In upgrade-refused, one node tries a rolling upgrade, and must exit without changing its directory.

prepare_three_older_nodes() {
  NODES=(n0 n1 n2) SERVING=(n0 n1 n2) NODE_PROGRAM="$OLDER/swim.dll"
}

prepare_upgrade_stopped() {
  prepare_three_older_nodes
  SEALING=(n0)
}

prepare_upgrade_refused() { prepare_three_older_nodes; }

uses_level() { [[ "$(swim level --server "${NODE_GRPC[$1]}" 2>&1)" =~ uses\ language\ level\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= $2)); }

# stop_and_upgrade: n0 starts alone, so that it runs while its saved members are still of the older release.
stop_and_upgrade() {
  local name
  fault_begins "all nodes stop"
  for name in "${NODES[@]}"; do stop_member "$name"; done
  NODE_PROGRAM="$NEWER"
  for name in "${NODES[@]}"; do
    start_member "$name"
    wait_member "$name"
  done
  all_are_alive
  fault_ends "all nodes run $(dotnet "$NODE_PROGRAM" --version)"
  for name in "${NODES[@]}"; do until_holds "$name uses language level 6" uses_level "$name" 6; done
}

fault_upgrade_stopped() {
  local finished
  write_open_work
  finished="$(until_holds "the first loop is stored" at n0 older submit "$WORK/flow.yaml" --key finished)"
  OLDER_FLOW="$(until_holds "the second loop is stored" at n1 older submit "$WORK/flow.yaml" --key open)"
  signal_with_older "$finished" go-1 10 go-2 20 go-3 30 end 7
  at n0 older get "$finished" --wait --timeout "${PATIENCE_SECONDS}s" >/dev/null
  signal_with_older "$OLDER_FLOW" go-1 10

  stop_and_upgrade
  has_ended_well n1 "$finished"
  advance n0 "$OLDER_FLOW" 2
  advance n1 "$OLDER_FLOW" 3
  end_flow n2 "$OLDER_FLOW"
  work_goes_on
}

# signal_with_older FLOW EVENT PAYLOAD [EVENT PAYLOAD...]
signal_with_older() {
  local flow="$1"
  shift
  while (($# > 0)); do
    until_holds "n2 takes the event $1" at n2 older signal "$flow" "$1" --payload "$2" --key "$1"
    shift 2
  done
}

# contents NODE: the name, size, mode, modification time and hash of each file in its directory.
contents() { (cd "$WORK/$1" && find . -type f -printf '%p %s %m %T@ ' -exec sha256sum {} \; | sort); }

# is_refused NODE: starts this version, which must fail with the remedy.
is_refused() {
  : >"$WORK/$1.err"
  NODE_PROGRAM="$NEWER" start_member "$1"
  until_holds "$1 exits or serves" has_ended_or_is_ready "$1"
  has_ended "$1" || { say "$1 has started among the older nodes"; return 1; }
  if wait "${NODE_PID[$1]}"; then
    say "$1 has exited with status 0"
    return 1
  fi
  unset "NODE_PID[$1]"
  grep -F "Stop all nodes" "$WORK/$1.err" || { say "$1 doesn't say how to upgrade"; return 1; }
}

has_ended_or_is_ready() { has_ended "$1" || grep -q '^ready ' "$WORK/$1.out"; }

fault_upgrade_refused() {
  local before
  fault_begins "n2 stops"
  stop_member n2
  before="$(contents n2)"
  is_refused n2
  diff <(echo "$before") <(contents n2) || { say "the refused start has changed the directory"; return 1; }

  # A node without data is refused too, and doesn't become a member.
  is_refused n3
  [[ ! -e $WORK/n3 ]] || { say "the refused start has created a directory"; return 1; }
  (($(older members --server "${NODE_GRPC[n0]}" -o json | grep -o MEMBER_STATE_ | wc -l) == 3)) ||
    { say "the older nodes have a new member"; return 1; }

  start_member n2
  wait_member n2
  fault_ends "n2 runs the older version again"
  load_goes_on
  stop_and_upgrade
}
