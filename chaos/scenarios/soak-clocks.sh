# shellcheck shell=bash
# Sourced by chaos/run.sh: the rounds of the soak in which clocks are stepped, and corrected while the nodes run.

readonly STEP_SECONDS=5

# set_clocks SECONDS NODE...: so far ahead of this machine's.
set_clocks() {
  local name
  for name in "${@:2}"; do set_clock "$name" "$(printf '%+d' "$1")"; done
}

soak_clock_jump() {
  jump_clocks
  set_clocks "$CLOCKS_AHEAD" n2 n3
  wait_member n2
  until_holds "n2 follows its corrected clock" metric_is n2 swim_clock_off_seconds -eq 0 1000
  until_holds "n2 plans tasks" metric_is n2 swim_claims_total -gt 0
  fault_ends "all clocks are right again"
}

has_slowed_down() { (($(times_logged 1073 "$1") > $2)); }

# Whether a new workflow gets the time of the stepped clocks, or a later one.
follows_step() {
  local before created
  before="$(date +%s%3N)"
  created="$(ask n0 submit "$WORK/now.yaml" --wait -o json | sed -nE 's/.*"created_?[uU]nix_?[mM]s": *"?([0-9]+).*/\1/p')" &&
    ((created >= before + 1000 * CLOCKS_AHEAD - 500))
}

# The clocks stay ahead afterwards, since the way back would take a hundred times the step.
soak_clocks_together() {
  local name
  local -A slowed=()
  for name in "${NODES[@]}"; do slowed[$name]="$(times_logged 1073 "$name")"; done
  fault_begins "all clocks are set back by $STEP_SECONDS s"
  set_clocks $((CLOCKS_AHEAD - STEP_SECONDS)) "${NODES[@]}"
  for name in "${NODES[@]}"; do until_holds "$name slows its time down" has_slowed_down "$name" "${slowed[$name]}"; done
  work_goes_on
  fault_begins "all clocks are set forward by $((2 * STEP_SECONDS)) s"
  tell_stories ahead "$((1000 * CLOCKS_AHEAD)) $((1000 * (CLOCKS_AHEAD + STEP_SECONDS)))"
  CLOCKS_AHEAD=$((CLOCKS_AHEAD + STEP_SECONDS))
  set_clocks "$CLOCKS_AHEAD" "${NODES[@]}" "$GUEST"
  echo 'tasks: [{ id: now, tool: "builtin:echo", arguments: { value: 1 } }]' >"$WORK/now.yaml"
  until_holds "the cluster follows the step" follows_step
  work_goes_on
  for name in "${NODES[@]}"; do until_holds "$name is ready" metric_is "$name" swim_ready -eq 1; done
  tell_stories ahead "$((1000 * CLOCKS_AHEAD)) $((1000 * CLOCKS_AHEAD))"
  fault_ends "all nodes have the new time"
  note clocks_ahead_s "$CLOCKS_AHEAD"
}
