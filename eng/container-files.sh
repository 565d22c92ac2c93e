# shellcheck shell=bash
# Sourced in the root of the repository: whether the files that make the image, start it and check it are those with which
# scripts/containers.sh passed last. Their checksums are committed, so that a fresh clone knows too.

readonly CONTAINER_SUMS=eng/containers.sha256

container_sums() {
  sha256sum Dockerfile .dockerignore docker-compose.*.yml global.json Directory.*.props src/*/*.csproj scripts/containers.sh \
    eng/{ahead.proj,ahead.sh,compose.sh,engine.sh,package.props} tests/foreign/python/through_two_nodes.py | LC_ALL=C sort -k 2
}

container_files_changed() { ! container_sums | cmp -s - "$CONTAINER_SUMS"; }

# record_container_sums SUMS: what container_sums said when the check began.
record_container_sums() {
  if cmp -s - "$CONTAINER_SUMS" <<<"$1"; then return; fi
  echo "$1" >"$CONTAINER_SUMS"
  echo "containers: commit $CONTAINER_SUMS, or scripts/check.sh will run this check every time"
}
