# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: the links between the nodes lose packets, delay them, or carry little.

# Of so many packets, the share that is lost is within 4 points of what was asked for, by 3.5 standard deviations at worst.
readonly LOSS_PACKETS=2000 LOSS_TOLERANCE=4
readonly DELAY_MS_MIN=50 DELAY_MS_MAX=150 DUPLICATE_PERCENT=20 THIN_RATE=256kbit

has_seen_packets() { (($(packets seen "${NODES[@]}") >= LOSS_PACKETS)); }

# lose PERCENT: of all packets between nodes. Sets FALSE_DEATHS.
lose() {
  local name seen dropped deaths
  deaths="$(sightings Died "${NODES[@]}")"
  fault_begins "$1 % of the packets are lost"
  for name in "${NODES[@]}"; do filter "$name" "iifname p counter name seen numgen random mod 100 < $1 counter name dropped drop"; done
  work_goes_on
  until_holds "$LOSS_PACKETS packets were sent" has_seen_packets
  # All rules first, so that both counters are of the same packets.
  for name in "${NODES[@]}"; do on_node "$name" nft flush chain ip chaos arriving; done
  fault_ends "no more packets are lost"
  seen="$(packets seen "${NODES[@]}")"
  dropped="$(packets dropped "${NODES[@]}")"
  heal
  FALSE_DEATHS=$(($(sightings Died "${NODES[@]}") - deaths))
  prove packets_dropped "$dropped"
  prove percent_lost $(((100 * dropped + seen / 2) / seen)) $(($1 - LOSS_TOLERANCE)) $(($1 + LOSS_TOLERANCE))
}

means_loss_5() { has_firewall; }
prepare_loss_5() { network_up; }

fault_loss_5() {
  lose 5
  prove false_deaths "$FALSE_DEATHS" 0 0
}

means_loss_20() { has_firewall; }
prepare_loss_20() { network_up; }

fault_loss_20() {
  lose 20
  note false_deaths "$FALSE_DEATHS"
}

means_loss_50() { has_firewall; }
prepare_loss_50() { network_up; }

fault_loss_50() {
  lose 50
  note false_deaths "$FALSE_DEATHS"
}

means_delay() {
  has_network || return
  NEEDS='curl and TAP devices'
  command -v curl >/dev/null && unshare --net ip tuntap add probe mode tap 2>/dev/null
}

prepare_delay() { network_up; }

has_link() { ip link show "$1" >/dev/null 2>&1; }

# The time of the slowest round trip that n0 knows, in ms.
slowest_round_trip() {
  swim members --server "${NODE_GRPC[n0]}" -o json | grep -oE '"rtt_?[uU]s": *"?[0-9]+' | grep -oE '[0-9]+$' | sort -n | tail -n 1 |
    awk '{ print int($1 / 1000) }'
}

has_slow_round_trip() { ROUND_TRIP_MS="$(slowest_round_trip)" && ((ROUND_TRIP_MS >= 2 * DELAY_MS_MIN)); }

# Each node's leg gets a bridge of its own, whose only other port is one of the slow switch.
fault_delay() {
  local name count taps=("${NODES[@]/#/tap-}") ROUND_TRIP_MS=0
  start_job switch dotnet "$CHAOS" switch "$(commas "${taps[@]}")" "$RANDOM" $DELAY_MS_MIN $DELAY_MS_MAX $DUPLICATE_PERCENT >"$WORK/switched"
  for name in "${NODES[@]}"; do
    until_holds "the switch has a port for $name" has_link "tap-$name"
    ip link add "slow-$name" up type bridge
    ip link set "tap-$name" master "slow-$name" up
  done
  fault_begins "packets are late, out of order, or doubled"
  for name in "${NODES[@]}"; do move "slow-$name" "$name"; done
  work_goes_on
  until_holds "n0 measures the delay" has_slow_round_trip
  move "${NETWORK}a" "${NODES[@]}"
  fault_ends "the network is fast again"
  stop_job switch
  for name in "${NODES[@]}"; do ip link delete "slow-$name"; done
  note round_trip_ms "$ROUND_TRIP_MS"
  while read -r name count; do prove "$name" "$count"; done <"$WORK/switched"
}

means_thin_link() {
  has_network || return
  NEEDS='tc and a kernel with tbf'
  unshare --net tc qdisc add dev lo root tbf rate $THIN_RATE burst 4kb latency 1s 2>/dev/null
}

prepare_thin_link() { network_up; }

# How often a packet of n4 had to wait for the link.
packets_held() { on_node n4 tc -s qdisc show dev p | sed -nE 's/.*overlimits ([0-9]+).*/\1/p'; }
has_held_packets() { (($(packets_held) >= 100)); }

# In both directions. The load needs more than that.
# submit_large NODE [OPTION...]: a workflow with an input of 64 KB that no compression makes much smaller.
submit_large() {
  echo "\"$(head -c 48000 /dev/urandom | base64 -w0)\"" >"$WORK/large.json"
  echo 'tasks: [{ id: a, wait_for: { delay: 1s } }]' >"$WORK/large.yaml"
  swim submit "$WORK/large.yaml" --input "@$WORK/large.json" --server "${NODE_GRPC[$1]}" --timeout 2m "${@:2}"
}

fault_thin_link() { through_thin_link submit_large n4; }

# through_thin_link COMMAND...
through_thin_link() {
  local thin=(root tbf rate "$THIN_RATE" burst 4kb latency 400ms)
  fault_begins "the link of n4 carries $THIN_RATE/s"
  on_node n4 tc qdisc add dev p "${thin[@]}"
  tc qdisc add dev "${NETWORK}p4" "${thin[@]}"
  work_goes_on
  until_holds "packets wait for the link" has_held_packets
  prove packets_held "$(packets_held)"
  "$@"
  on_node n4 tc qdisc delete dev p root
  tc qdisc delete dev "${NETWORK}p4" root
  fault_ends "the link is wide again"
}
