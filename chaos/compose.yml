# What chaos/run.sh --compose adds to docker-compose.cluster.yml: tasks may run programs, and those reach the sink under the host's path.

x-node: &node
  environment:
    SWIM_ALLOW_SHELL: "true"
    SWIM_LOG_LEVEL: warning
    SWIM_CHECKPOINT_MIB: "1"
  volumes: ["${CHAOS_SINK}:${CHAOS_SINK}"]

services:
  n0: *node
  n1: *node
  n2: *node
  n3: *node
  n4: *node
