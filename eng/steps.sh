# shellcheck shell=bash
# Sourced by scripts that say where their time goes. The times of steps are added to the file SWIM_STEP_TIMES, if there is one.

# Processor seconds of the whole machine so far: at normal priority, niced, and idle. The times of a shell's children would lack compiler
# servers and containers.
processor_seconds() {
  awk -v hz="$(getconf CLK_TCK)" '$1 == "cpu" { print ($2 + $4 + $7 + $8) / hz, $3 / hz, ($5 + $6) / hz }' OFMT=%.2f /proc/stat
}

# If STEP_IS_PARALLEL is 1, the step overlaps others, so only its wall time is reported, and it is left out of the total.
# step WHAT COMMAND...: has the command's exit code. As in any condition, `set -e` does not hold inside a function that is the command.
step() {
  local what="$1" started=$SECONDS status=0 before
  before="$(processor_seconds)"
  echo "== $what"
  "${@:2}" || status=$?
  echo "== $what: $((SECONDS - started)) s"
  echo "$((SECONDS - started)) $before $(processor_seconds) $status ${STEP_IS_PARALLEL:-0}|$what" >>"${SWIM_STEP_TIMES:-/dev/null}"
  return "$status"
}

print_step_times() {
  awk -F'|' '
    function row(wall, busy, niced, idle, what) { printf "%6.0f %10.0f %7.0f %6.0f  %s\n", wall, busy, niced, idle, what }
    BEGIN { printf "%6s %10s %7s %6s  %s\n", "wall", "processor", "niced", "idle", "seconds, of the whole machine" }
    {
      split($1, n, " ")
      what = $2 (n[8] == 0 ? "" : n[8] == 77 ? ": NOT RUN" : ": FAILED")
      if (n[9]) {
        printf "%6.0f %25s  %s\n", n[1], "(in parallel)", what
        next
      }
      row(n[1], n[5] - n[2], n[6] - n[3], n[7] - n[4], what)
      wall += n[1]
      busy += n[5] - n[2]
      niced += n[6] - n[3]
      idle += n[7] - n[4]
    }
    END { row(wall, busy, niced, idle, "all steps") }' "$SWIM_STEP_TIMES"
}
