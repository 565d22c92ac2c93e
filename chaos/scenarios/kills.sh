# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: nodes are killed, or stand still.

# kill_for_a_while NODE: until the others consider it dead, and have gone on without it.
kill_for_a_while() {
  local others
  mapfile -t others < <(all_but "$1")
  kill_node "$1"
  fault_begins "$1 is killed"
  DETECT_MS="$(all_see "$1" dead "${others[@]}")"
  load_goes_on
  start_member "$1"
  wait_member "$1"
  fault_ends "$1 runs again"
}

fault_kill() { kill_for_a_while n1; }

fault_restart_all() {
  local name
  for name in "${NODES[@]}"; do kill_node "$name"; done
  fault_begins "all nodes are killed"
  sleep 1
  for name in n3 n1 n4 n0 n2; do start_member "$name"; done
  for name in "${NODES[@]}"; do wait_member "$name"; done
  fault_ends "all nodes run again"
}

fault_pause() {
  pause_node n2
  fault_begins "n2 stands still"
  DETECT_MS="$(all_see n2 dead n0 n1 n3 n4)"
  load_goes_on
  resume_node n2
  fault_ends "n2 runs again"
}

prepare_kill_loop() { SEALING=("${NODES[@]}"); }

# Kills without end: one node, two at once, one that is killed again while it starts, all at once.
fault_kill_loop() {
  local round kind victims name rounds=$((PHASE < 4 ? 3 : 2 * PHASE)) kinds=(again two all one)
  for ((round = 0; round < rounds; round++)); do
    kind="${kinds[round % 4]}"
    shuffle "${NODES[@]}"
    victims=("${SHUFFLED[0]}")
    case "$kind" in two) victims=("${SHUFFLED[@]:0:2}") ;; all) victims=("${SHUFFLED[@]}") ;; esac
    sleep "0.$((RANDOM % 9 + 1))"
    kill_nodes "${victims[@]}"
    fault_begins "round $((round + 1)) of $rounds, $kind: killed ${victims[*]}"
    sleep "0.$((RANDOM % 9))"
    for name in "${victims[@]}"; do start_member "$name"; done
    if [[ $kind == again ]]; then
      sleep "0.$((RANDOM % 9))"
      kill_nodes "${victims[@]}"
      for name in "${victims[@]}"; do start_member "$name"; done
    fi
    for name in "${victims[@]}"; do wait_member "$name"; done
    fault_ends "they run again"
  done
}
