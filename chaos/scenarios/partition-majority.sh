# Sourced by chaos/run.sh: as partition-symmetric, but every attempt needs most of its workflow's owners, which all five nodes are: the
# smaller side of the cut waits and says why, the larger goes on, and no task runs twice at once. With --seconds of at least 4, tasks that end
# only after the cut are under way when it comes: those on the smaller side must have been stopped when the larger runs them again.

readonly HELD=10

means_partition_majority() { has_network; }

prepare_partition_majority() {
  CONSISTENCY=majority
  NODE_ARGS+=(--replicas 5)
  network_up
  printf 'name: asked-in-the-cut\nconsistency: majority\ntasks: [{ id: one, tool: "builtin:echo", arguments: { value: 1 } }]\n' >"$WORK/asked.yaml"
}

# submit_held: tasks that all begin at once, and end once there is a file `end`. Each holds a lock while it lives; a run that meets another
# one of its task writes down how many ms that one lived on.
submit_held() {
  local i
  mkdir "$WORK/held"
  {
    printf 'name: held\nconsistency: %s\ntasks:\n' "$CONSISTENCY"
    for ((i = 0; i < HELD; i++)); do
      printf '  - { id: hold-%d, tool: "shell:exec", timeout_ms: 3600000, arguments: { argv: [sh, -c, "%s", "%s"] } }\n' "$i" \
        "exec 9>>\$0/lock-$i && { flock -n 9 || { from=\$(date +%s%N); flock 9; echo \$(((\$(date +%s%N) - from) / 1000000)) >\$0/met-$i-\$SWIM_ATTEMPT; }; } && echo \$SWIM_ATTEMPT >>\$0/runs-$i && until test -e \$0/end; do sleep 1; done" "$WORK/held"
    done
  } >"$WORK/held.yaml"
  HELD_ID="$(store n0 "$WORK/held.yaml")"
  until_holds "the long tasks begin" all_held
}
all_held() { (($(find "$WORK/held" -name 'runs-*' | wc -l) == HELD)); }

# How many of the long tasks began again.
held_again() { find "$WORK/held" -name 'runs-*' -exec grep -c '' {} + | grep -vc ':1$' || true; }
some_held_again() { (($(held_again) > 0)); }

# await_held: while the cut lasts the larger side runs some of them again, once their leases ran out.
await_held() {
  until_holds "the larger side runs a long task again" some_held_again
  # Those that should not be there any more would meet it.
  sleep "$PHASE"
}

check_held() {
  local met
  touch "$WORK/held/end"
  succeeds n0 "$HELD_ID" >/dev/null || { say "the long tasks did not end well"; return 1; }
  met="$(find "$WORK/held" -name 'met-*' | wc -l)"
  say "$(held_again) of $HELD long tasks ran again, $met runs met another, which lived on for ms: $(cat "$WORK"/held/met-* 2>/dev/null | tr '\n' ' ')"
  ((met == 0))
}

# says_why WORKFLOW: whether the smaller side tells how many voters it sees and needs. It does once it has missed the others.
says_why() {
  EXPLAINED="$(swim explain "$1" --server "${NODE_GRPC[n4]}")"
  [[ $EXPLAINED =~ sees\ 2\ of\ 5\ voters\ \((n3,\ n4|n4,\ n3)\)\ and\ needs\ 3 ]]
}

fault_partition_majority() {
  local name waiting going shown HELD_ID EXPLAINED=''
  if ((PHASE >= 4)); then submit_held; fi
  move "${NETWORK}b" n3 n4
  fault_begins "n0 n1 n2 | n3 n4"
  DETECT_MS="$(all_see n3 dead n0 n1 n2)"
  all_see n4 dead n0 n1 n2 >/dev/null
  for name in n0 n1 n2; do all_see "$name" dead n3 n4 >/dev/null; done
  # With a key, it would wait for a majority because of that key, before it asks any voter.
  waiting="$(until_holds "n3 accepts a workflow" swim submit "$WORK/asked.yaml" --server "${NODE_GRPC[n3]}")"
  going="$(store n0 "$WORK/asked.yaml")"
  # Voters of a changed cluster may first wait for a lease, 10 s.
  succeeds n0 "$going" >&2 || { say "the larger side waits: $(swim explain "$going" --server "${NODE_GRPC[n0]}")"; return 1; }
  say "the larger side ran a workflow"
  if ((PHASE >= 4)); then await_held; else load_goes_on; fi
  until_holds "the smaller side says why it waits" says_why "$waiting" || { say "it says: $EXPLAINED"; return 1; }
  say "the smaller side: $EXPLAINED"
  shown="$(swim get "$waiting" --server "${NODE_GRPC[n3]}")"
  [[ $shown == *PENDING* && $shown != *SUCCEEDED* ]] || { say "it did not wait: $shown"; return 1; }
  move "${NETWORK}a" n3 n4
  fault_ends "the network is whole again"
  succeeds n3 "$waiting" >&2
  if ((PHASE >= 4)); then check_held; fi
}
