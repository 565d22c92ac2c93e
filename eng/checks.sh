# shellcheck shell=bash
# Sourced by scripts/check.sh, in the root of the repository: the checks that run only after a change of their files.
# A checksum of those files is recorded when a check passes. The checksums are committed, so that any clone knows, also a shallow one.

readonly PASSED=eng/checks-passed.txt
CHECKS=()
declare -A CHECK_COMMAND=() CHECK_PATHS=() CHECKSUM=()

# define_check NAME COMMAND PATH...: the helpers that most checks use count for all.
define_check() {
  CHECKS+=("$1")
  CHECK_COMMAND[$1]=$2
  CHECK_PATHS[$1]="${*:3} eng/cluster.sh eng/foreign.sh"
}

# define_chaos SCENARIO PATH...
define_chaos() { define_check "$1" "chaos/run.sh $1 --seconds 2" chaos/{run.sh,parts,Swim.Chaos} "${@:2}"; }

define_checks() {
  local core=src/Swim.Core node=src/Swim.Node
  local packaging=(global.json Directory.*.props src/*/*.csproj eng/*.props)
  local storage=("$core"/{Storage,Cells/Checkpoints,Kernel/FullDiskInputs.cs,Kernel/HeldOutputs.cs} "$node"/{Disk,Platform})
  local network=("$core/Membership" "$node"/{Transport,Hosting/MembershipLoop.cs})
  local pods=(samples/{kubernetes,shop/App} chaos/scenarios/pods*.sh "$core"/{Membership,Replication/Handoff}
    "$node"/{Configuration,Embedding,Startup,Hosting/Departure.cs,Hosting/DroppedRemover.cs})

  define_check actionlint scripts/actionlint.sh scripts/actionlint.sh .github
  define_check peers build_peers tests/peers/dotnet tests/Swim.Load Directory.*.props .editorconfig
  define_check foreign scripts/foreign.sh scripts/foreign.sh tests/foreign/{curl,node,python} protos Directory.Packages.props \
    "$node"/{Api,Calls,Grpc,Http,Security,Serving,Transport,Trust} "$core/Contract" "$core/*Codec.cs"
  define_check workers scripts/workers.sh scripts/workers.sh samples/workers tests/foreign/node/package*.json \
    protos/swim/v1/workers.proto "$core/Execution/Workers" "$node"/{Workers,Pools,Grpc/Worker{sService,Stream}.cs} src/Swim.Client/Handlers
  define_check mcp scripts/mcp.sh scripts/mcp.sh tests/foreign/mcp "$node"/{Mcp,Pools} src/Swim.Cli/Mcp Directory.Packages.props
  define_check native-packages scripts/package.sh scripts/package.sh eng/ahead.package.proj eng/startup/startup.mibc "${packaging[@]}"
  define_check prometheus scripts/prometheus.sh {scripts,eng}/prometheus.sh tests/foreign/prometheus \
    docs/operations/grafana-dashboard.json "$node"/{Observability,Api/Pages}
  define_check nginx scripts/nginx.sh {scripts,eng}/nginx.sh tests/foreign/python docs/operations/cluster.md "$node"/{Http,Api,Startup}
  define_check kubernetes scripts/kubernetes.sh scripts/kubernetes.sh samples/kubernetes
  define_check wine scripts/wine.sh scripts/wine.sh eng/archive.* samples/shop/App src/Swim.Cli/Platform "${storage[@]}" "${packaging[@]}"
  define_check history long_history tests/Swim.Benchmarks/HistoryBenchmark.cs "$core"/{Sealing,Cells/Packs,Replication/Packs}
  define_chaos pause chaos/scenarios/kills.sh "${network[@]}"
  define_chaos power-loss chaos/scenarios/power-loss.sh "${storage[@]}" "$core/Sealing"
  define_chaos disk-full chaos/scenarios/disk-full.sh "${storage[@]}" "$core/Sealing"
  define_chaos partition-three-way chaos/scenarios/partitions.sh "${network[@]}" "$core/Replication"
  define_chaos delay chaos/scenarios/links.sh "${network[@]}"
  define_chaos pods "${pods[@]}"
  define_chaos pods-ephemeral-node "${pods[@]}"
  define_chaos shop-pair chaos/scenarios/shop-pair.sh samples/shop/App src/Swim.EntityFrameworkCore "$node/Embedding" "$core/Api/Absence.cs"
  define_chaos methods chaos/scenarios/methods.sh "$core"/{Agreement,Planning/Methods,Runs/Journals} src/Swim.Client/Workflows
  define_chaos versions chaos/scenarios/{methods,versions}.sh "$core"/{Planning/Credits,Execution/Workers} src/Swim.Client/Workflows
  define_check containers scripts/containers.sh scripts/containers.sh Dockerfile .dockerignore docker-compose.*.yml \
    eng/{ahead.proj,ahead.sh,compose.sh,engine.sh} tests/foreign/python/through_two_nodes.py "${packaging[@]}"
}

# The load of the other engines is no part of the solution.
build_peers() { dotnet build tests/peers/dotnet -c Release --tl:off -nologo -v:quiet; }

# Only its answers count here: a missed time, exit code 1, says nothing on a busy machine.
long_history() {
  local data status=0
  build_project tests/Swim.Benchmarks || return
  data="$(mktemp -d)"
  dotnet tests/Swim.Benchmarks/bin/Release/net10.0/swim-bench.dll history check "$data" 100000 || status=$?
  rm -rf "$data"
  ((status <= 1))
}

# checksum_of CHECK: covers its command and its files, committed or not. A path that is gone is an error, since it would watch nothing.
checksum_of() {
  local paths files
  read -ra paths <<<"${CHECK_PATHS[$1]}"
  files="$(git -c core.quotePath=false ls-files --cached --others --exclude-standard --error-unmatch -- "${paths[@]}")" || return
  {
    echo "${CHECK_COMMAND[$1]}"
    # Git still lists a deleted file until that is staged.
    LC_ALL=C sort -u <<<"$files" | xargs -d '\n' sha256sum 2>/dev/null || true
  } | sha256sum | cut -c 1-16
}

# They are taken before the build, so that a file which is edited during the run does not count as checked.
take_checksums() {
  local name
  for name in "${CHECKS[@]}"; do CHECKSUM[$name]="$(checksum_of "$name")"; done
}

has_passed() { grep -qxF "$1 ${CHECKSUM[$1]}" "$PASSED"; }

record_pass() {
  local paths
  read -ra paths <<<"${CHECK_PATHS[$1]}"
  if [[ $1 == native-packages && -n "$(git status --porcelain -- "${paths[@]}")" ]]; then
    echo "$1 has packed the last commit, which lacks your changes of its files. It will run again."
    return
  fi
  [[ "$(checksum_of "$1")" == "${CHECKSUM[$1]}" ]] || return 0
  sed -i "/^$1 /d" "$PASSED"
  echo "$1 ${CHECKSUM[$1]}" >>"$PASSED"
  LC_ALL=C sort -o "$PASSED" "$PASSED"
}

define_checks
