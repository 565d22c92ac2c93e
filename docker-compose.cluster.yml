# Five nodes in two zones. Works with docker-compose 1.29 and with docker compose 2.
#   docker-compose -f docker-compose.cluster.yml up -d --build
# Node i answers on 127.0.0.1:7400 + 10 i (gRPC) and one above (HTTP), from this machine only: docker-compose.tls.yml adds TLS.
# SWIM_TARGET=prebuilt takes artifacts/publish instead of building; SWIM_RUNTIME_IMAGE and SWIM_SDK_IMAGE replace the base images.

x-settings: &settings
  SWIM_CLUSTER: compose
  SWIM_SEEDS: n0:7400,n1:7400,n2:7400

x-node: &node
  image: ${SWIM_IMAGE:-swim-orchestrator:local}
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Not one that was told to end or has left: a node that leaves ends with exit code 0.
  restart: on-failure
  # Longer than a node takes to say goodbye.
  stop_grace_period: 20s

x-other: &other
  <<: *node
  # n0 builds or pulls the image for all.
  pull_policy: never

services:
  n0:
    <<: *node
    # Only here: compose builds services at the same time, and builds of one name collide.
    build:
      context: .
      target: ${SWIM_TARGET:-final}
      args:
        RUNTIME_IMAGE: ${SWIM_RUNTIME_IMAGE:-mcr.microsoft.com/dotnet/aspnet:10.0}
        SDK_IMAGE: ${SWIM_SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:10.0}
    hostname: n0
    environment:
      <<: *settings
      SWIM_NAME: n0
      SWIM_ADVERTISE: n0
      SWIM_ZONE: a
      SWIM_BOOTSTRAP: "true" # of the first start: somebody must serve before there is anybody to join
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7401:7401"]
    volumes: ["n0:/data"]

  n1:
    <<: *other
    hostname: n1
    environment:
      <<: *settings
      SWIM_NAME: n1
      SWIM_ADVERTISE: n1
      SWIM_ZONE: b
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:7411:7401"]
    volumes: ["n1:/data"]

  n2:
    <<: *other
    hostname: n2
    environment:
      <<: *settings
      SWIM_NAME: n2
      SWIM_ADVERTISE: n2
      SWIM_ZONE: a
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:7421:7401"]
    volumes: ["n2:/data"]

  n3:
    <<: *other
    hostname: n3
    environment:
      <<: *settings
      SWIM_NAME: n3
      SWIM_ADVERTISE: n3
      SWIM_ZONE: b
    ports: ["127.0.0.1:7430:7400", "127.0.0.1:7431:7401"]
    volumes: ["n3:/data"]

  n4:
    <<: *other
    hostname: n4
    environment:
      <<: *settings
      SWIM_NAME: n4
      SWIM_ADVERTISE: n4
      SWIM_ZONE: a
    ports: ["127.0.0.1:7440:7400", "127.0.0.1:7441:7401"]
    volumes: ["n4:/data"]

volumes:
  n0:
  n1:
  n2:
  n3:
  n4:
