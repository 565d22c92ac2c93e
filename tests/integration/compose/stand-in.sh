# shellcheck shell=bash
# Sourced by scripts that run Compose files without a container engine, through the stand-in for `docker` in tests/integration/compose.
# Needs ROOT (eng/env.sh), eng/build.sh and eng/foreign.sh. Exit code 77 means that this machine can't run the stand-in.

readonly NO_STAND_IN=77
readonly STAND_IN_TOOLS="$ROOT/artifacts/compose"
readonly STAND_IN_ISOLATION=(unshare --net --mount --pid --fork --kill-child --mount-proc)

no_stand_in() {
  echo "NOT RUN: $1" >&2
  exit $NO_STAND_IN
}

# Sets STAND_IN_COMPOSE to the program of Compose 2 or later. Debian 12 has only version 1, which can't print a resolved file as JSON.
find_compose() {
  for STAND_IN_COMPOSE in "$(command -v docker-compose)" "$STAND_IN_TOOLS/bin/docker-compose" \
    /usr/{libexec,lib}/docker/cli-plugins/docker-compose; do
    if [[ "$("$STAND_IN_COMPOSE" config --help 2>/dev/null)" == *--format* ]]; then return; fi
  done
  return 1
}

has_compose_and_grpcurl() { find_compose && command -v grpcurl >/dev/null; }

need_stand_in_tools() {
  local -A packages=([ip]=iproute2 [bwrap]=bubblewrap [socat]=socat [jq]=jq [setpriv]=util-linux [python3]=python3)
  local tool missing=()
  for tool in "${!packages[@]}"; do command -v "$tool" >/dev/null || missing+=("${packages[$tool]}"); done
  if ((${#missing[@]} > 0)); then install_packages "${missing[@]}" || no_stand_in "${missing[*]} can't be installed"; fi
  need_clients node || no_stand_in "Node.js can't be installed"

  PATH="$PATH:$STAND_IN_TOOLS/bin"
  if has_compose_and_grpcurl; then return; fi
  command -v micromamba >/dev/null || no_stand_in "install Docker Compose 2 and grpcurl, or micromamba to get them from conda-forge"
  micromamba create --yes --quiet --prefix "$STAND_IN_TOOLS" --channel conda-forge docker-compose grpcurl
  has_compose_and_grpcurl || { echo "Compose or grpcurl in $STAND_IN_TOOLS doesn't run." >&2; return 1; }
}

# The stand-in has no network. This downloads what the TypeScript package needs to be built, and to be installed from its tarball.
fill_npm_cache() {
  local folder="$STAND_IN_STATE/npm"
  npm_config_registry="$(npm config get registry)" npm_config_cache="$(npm config get cache)"
  export npm_config_registry npm_config_cache
  export npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
  mkdir -p "$folder"/{build,install}
  cp "$ROOT"/src/typescript/package{,-lock}.json "$folder/build"
  node -p 'JSON.stringify({ dependencies: require(process.argv[1]).dependencies })' "$folder/build/package.json" \
    >"$folder/install/package.json"
  (cd "$folder/build" && npm ci --prefer-offline --ignore-scripts --loglevel error)
  (cd "$folder/install" && npm install --ignore-scripts --loglevel error)
  export npm_config_offline=true
}

# with_stand_in COMMAND...: runs the command in a copy of the checkout, with the stand-in as `docker`. The command has its own network and
# process IDs, so it can use any port, and nothing that it starts survives it.
with_stand_in() (
  [[ $EUID == 0 ]] || no_stand_in "the stand-in for Docker requires root, because its containers run as other users"
  need_stand_in_tools
  "${STAND_IN_ISOLATION[@]}" sh -c 'ip link add name probe type bridge && bwrap --dev-bind / / true' 2>/dev/null ||
    no_stand_in "this machine doesn't allow namespaces or bridges"
  build_swim
  compile_swim_ahead

  STAND_IN_STATE="$(mktemp -d)"
  trap 'rm -rf "$STAND_IN_STATE"' EXIT
  export STAND_IN_STATE STAND_IN_COMPOSE STAND_IN_SWIM="${PROGRAM%/*}"
  fill_npm_cache
  mkdir "$STAND_IN_STATE"/{bin,swim}
  ln -s "$(command -v "$PYTHON")" "$STAND_IN_STATE/bin/python3"
  git -C "$ROOT" ls-files -z --cached --others --exclude-standard |
    tar -C "$ROOT" --create --null --ignore-failed-read --files-from - | tar -C "$STAND_IN_STATE/swim" --extract
  cd "$STAND_IN_STATE/swim" || exit
  unset "${!SWIM_@}" "${!COMPOSE_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  # The shell stays process 1, to reap the containers. It prints their last lines if the command fails.
  # shellcheck disable=SC2016 # The variables are those of the inner shell.
  PATH="$ROOT/tests/integration/compose/commands:$STAND_IN_STATE/bin:$PATH" "${STAND_IN_ISOLATION[@]}" bash -ec '
    ip link set lo up
    mkdir -p /run/netns
    mount -t tmpfs tmpfs /run/netns
    "$@" || { tail -n 15 "$STAND_IN_STATE"/containers/*/log >&2; exit 1; }' stand-in "$@"
)
