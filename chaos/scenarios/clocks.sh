# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: libfaketime gives some nodes wrong clocks. A node does not follow a jump that the others do not share. One
# that starts with a wrong clock, or whose clock drifts away, must notice that and write nothing.

readonly HOUR=3600
FAKETIME_LIBRARY=''

has_faketime() {
  NEEDS='libfaketime and curl'
  FAKETIME_LIBRARY="$(find /usr/lib /usr/lib64 /usr/local/lib -maxdepth 3 -name libfaketimeMT.so.1 -print -quit 2>/dev/null)" || true
  [[ -n $FAKETIME_LIBRARY ]] && command -v curl >/dev/null
}

# set_clock NODE SETTING: as libfaketime reads it. The file is replaced whole, since the node may read it at any time.
set_clock() {
  echo "$2" >"$WORK/$1.clock.new"
  mv "$WORK/$1.clock.new" "$WORK/$1.clock"
}

# fake_clock NODE SETTING [VARIABLE=VALUE...]: from the node's next start on.
fake_clock() {
  set_clock "$1" "$2"
  NODE_ENV["$1"]="LD_PRELOAD=$FAKETIME_LIBRARY FAKETIME_TIMESTAMP_FILE=$WORK/$1.clock FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 ${*:3}"
}

# finds_clock_off NODE -gt|-lt MS: until the node says that its clock is so far ahead, and that it is not ready. Its clients notice
# nothing, since it passes their submissions on to other owners.
finds_clock_off() {
  until_holds "$1 finds its clock off" metric_is "$1" swim_clock_off_seconds "$2" "$3" 1000
  until_holds "$1 is not ready" metric_is "$1" swim_ready -eq 0
  note "$1_ahead_ms" "$(metric "$1" swim_clock_off_seconds 1000)"
}

# correct_clocks NODE...: a clock that is set back needs a restart.
correct_clocks() {
  local name
  for name in "$@"; do
    NODE_ENV["$name"]=''
    restart_member "$name"
  done
  fault_ends "all clocks are right again"
}

# wall_clock_ahead NODE: in seconds, by the date that its web server tells. That follows the process's clock, whatever the node believes.
wall_clock_ahead() {
  local told
  told="$(curl --silent --include --noproxy '*' --max-time 60 "http://${NODE_HTTP[$1]}/livez" | sed -n 's/^Date: //p')"
  [[ -n $told ]] && echo $(($(date --date "$told" +%s) - $(date +%s)))
}

has_jumped() {
  local ahead
  ahead="$(wall_clock_ahead "$1")" && ((${ahead#-} > HOUR / 2))
}

means_clock_jump() { has_faketime; }

prepare_clock_jump() {
  local name
  for name in n2 n3; do fake_clock "$name" +0 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_CACHE_DURATION=1; done
}

# Leaves n2 and n3 with wrong clocks.
jump_clocks() {
  local name
  fault_begins "n2 +1 h, n3 -1 h"
  set_clock n2 "+$((HOUR + CLOCKS_AHEAD))"
  set_clock n3 "-$HOUR"
  for name in n2 n3; do until_holds "the clock of $name has jumped" has_jumped "$name"; done
  work_goes_on
  for name in n2 n3; do
    note "${name}_jump_s" "$(wall_clock_ahead "$name")"
    metric_is "$name" swim_clock_off_seconds -gt -60 || { say "$name followed its clock back"; return 1; }
    metric_is "$name" swim_clock_off_seconds -lt 60 || { say "$name followed its clock forward"; return 1; }
  done
  fault_begins "n2 restarts, an hour ahead"
  stop_member n2
  start_member n2
  finds_clock_off n2 -gt $((1000 * (HOUR - 60)))
  work_goes_on
}

fault_clock_jump() {
  jump_clocks
  correct_clocks n2 n3
}

means_clock_drift() { has_faketime; }

# All clocks of these nodes run at the wrong rate, as with a bad oscillator: after 25 s they are half a second off.
fault_clock_drift() {
  local name
  fault_begins "the clock of n2 is 2 % fast, that of n3 2 % slow"
  # Without the second setting, libfaketime passes faked deadlines to the kernel, and no timer of the node ever fires.
  local monotonic=(FAKETIME_DONT_FAKE_MONOTONIC=0 FAKETIME_FORCE_MONOTONIC_FIX=1)
  fake_clock n2 '+0 x1.02' "${monotonic[@]}"
  fake_clock n3 '+0 x0.98' "${monotonic[@]}"
  # On a slow machine a clock may be off before its node was ever ready, so that is not waited for.
  for name in n2 n3; do
    stop_member "$name"
    start_member "$name"
  done
  finds_clock_off n2 -gt 500
  finds_clock_off n3 -lt -500
  work_goes_on
  correct_clocks n2 n3
}
