# Closes the cluster of docker-compose.cluster.yml: every node gets the same keys file as a secret, readable by the nodes' group.
#   (umask 027; head -c 32 /dev/urandom | base64 > swim-keys) && sudo chgrp 1654 swim-keys
#   docker-compose -f docker-compose.cluster.yml -f docker-compose.tls.yml up -d --build
#   swim token user me --may admin --keys-file swim-keys | swim login -

x-closed: &closed
  environment:
    SWIM_TLS: "on"
    SWIM_KEYS_FILE: /run/secrets/swim-keys
  secrets: [swim-keys]

services:
  n0: *closed
  n1: *closed
  n2: *closed
  n3: *closed
  n4: *closed

secrets:
  swim-keys:
    file: ./swim-keys
