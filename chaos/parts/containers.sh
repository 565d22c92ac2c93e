# shellcheck shell=bash disable=SC2034 # Other files of chaos/ read the variables.
# Sourced by chaos/run.sh: with --compose the nodes are the containers of docker-compose.cluster.yml, on an engine that is found or
# started as for tests/integration/containers/run.sh.

has_container_means() {
  local file
  NEEDS='root, nft, nsenter and curl'
  [[ $EUID == 0 ]] || return
  for file in nft nsenter curl; do command -v "$file" >/dev/null || return; done
  NEEDS='container engine with compose'
  for file in foreign engine compose; do
    # shellcheck source=/dev/null
    source "$ROOT/eng/$file.sh"
  done
}

# find_engine ARGUMENT...: returns if one runs. Else the script runs again with these arguments, in namespaces where it can start one.
find_engine() {
  local status=0
  if ! has_engine; then need_own_engine >&2; fi
  need_compose 2 >&2 || need_compose 1 >&2 || not_run "there is no compose, and none can be installed"
  rm -rf artifacts/publish
  dotnet publish src/Swim.Cli -c Release --no-restore --no-build -p:UseAppHost=false --tl:off -nologo -v:quiet -o artifacts/publish >&2
  eng/ahead.sh artifacts/publish
  if has_engine; then return; fi
  trap - EXIT
  in_own_namespaces chaos/run.sh "$@" || status=$?
  exit "$status"
}

container() { compose ps --quiet "$1"; }

# inspect NODE FORMAT
inspect() { docker inspect --format "$2" "${CONTAINER[$1]}"; }

declare -A CONTAINER=()

start_containers() {
  local name
  export COMPOSE_PROJECT_NAME=swim-chaos SWIM_IMAGE=swim-orchestrator:chaos SWIM_TARGET=prebuilt CHAOS_SINK="$WORK/sink"
  use_compose 2 || use_compose 1
  if ! has_engine; then start_own_engine "$WORK"; fi
  need_base_image >&2
  # The nodes run as a user of their own.
  chmod 777 "$CHAOS_SINK"
  compose build --quiet >&2
  compose -f chaos/compose.yml up --detach --no-build >&2
  for name in "${NODES[@]}"; do
    CONTAINER[$name]="$(container "$name")"
    NODE_GRPC["$name"]="$(compose port "$name" 7400)"
    NODE_HTTP["$name"]="$(compose port "$name" 7401)"
  done
  all_are_alive
}

# copy_volumes FOLDER: the nodes stand still meanwhile.
copy_volumes() {
  local name
  docker pause "${CONTAINER[@]}" >/dev/null
  for name in "${NODES[@]}"; do docker cp "${CONTAINER[$name]}:/data" "$1/$name" >/dev/null; done
  docker unpause "${CONTAINER[@]}" >/dev/null
}

stop_containers() {
  if ((${#COMPOSE[@]} > 0)) && has_engine; then
    compose down --volumes --timeout 10 >&2 || true
    docker image rm "$SWIM_IMAGE" >/dev/null 2>&1 || true
  fi
  stop_own_engine
}
