# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: three application instances of an older release are upgraded one at a time, while their entities take the
# deposits of entities.sh. One instance is killed in the mixed cluster, and one is downgraded again. The language level rises last.

means_upgrade_entities() { has_network; }

# replace_amid_deposits NODE older|newer
replace_amid_deposits() {
  strike_deposits "$1 restarts with the $2 release"
  stop_member "$1"
  if [[ $2 == older ]]; then NODE_PROGRAM="$OLDER/swim-chaos.dll"; else NODE_PROGRAM="$CHAOS"; fi
  begin_wave
  bring_back "$1"
}

fault_upgrade_entities() {
  replace_amid_deposits "${SHUFFLED[0]}" newer
  kill_amid_deposits "${SHUFFLED[0]}"
  replace_amid_deposits "${SHUFFLED[1]}" newer
  replace_amid_deposits "${SHUFFLED[2]}" newer
  replace_amid_deposits "${SHUFFLED[0]}" older
  replace_amid_deposits "${SHUFFLED[0]}" newer
  strike_deposits "the language level rises"
  until_holds "the language level is raised" swim level raise --server "${NODE_GRPC[n0]}"
}

run_upgrade_entities() {
  run_deposits "$OLDER/swim-chaos.dll" fault_upgrade_entities >&2
  print_proof
}
