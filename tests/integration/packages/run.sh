#!/usr/bin/env bash
# Packs the last commit in a clone of it, and holds the packages to their word: what is in them, and that they work from a folder feed in
# projects that know nothing of this checkout. Every program of docs/guide/client.md runs against a cluster of three; while the
# program `outliving` waits, its node is killed. The installed tool writes a worker. samples/shop and the web programs of the README and
# of docs/guide/handlers.md run on the package of the node. docs/guide/tutorial.md is followed as written.
# The analyzer is tried through each package that brings it. SwimFastStartup is tried with each kind of value.
# With --built it packs what this checkout has built instead, without native code, and does not check the links to the sources.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
cd "$ROOT"

case "$*" in
  '') readonly FROM_CLONE=1 ;;
  --built) readonly FROM_CLONE=0 ;;
  *)
    echo "usage: tests/integration/packages/run.sh [--built]" >&2
    exit 2
    ;;
esac

readonly PACKAGES="$ROOT/artifacts/packages" DOCUMENT="$ROOT/docs/guide/client.md"
readonly -A DEPENDENCIES=(
  [Swim.Client]="Google.Protobuf Grpc.Core.Api Grpc.Net.Client $(echo Microsoft.Extensions.{{Configuration,DependencyInjection}.Abstractions,\
Diagnostics.HealthChecks,{Hosting,Logging}.Abstractions,Options})"
  [Swim.Core]="MessagePack System.IO.Hashing"
  [Swim.Node]="Cronos Google.Protobuf $(echo Grpc.AspNetCore.{HealthChecks,Server,Server.Reflection}) Grpc.Core.Api Grpc.Net.Client \
ModelContextProtocol.Core NodaTime Sugiyama Swim.Client Swim.Core YamlDotNet"
  [Swim.EntityFrameworkCore]="Microsoft.EntityFrameworkCore.Relational Swim.Client"
  [Swim.Hangfire]="Hangfire.Core Newtonsoft.Json Swim.Client"
  [Swim.Simulation.Cluster]="Swim.Core"
  [Swim.Testing]="Swim.Node Swim.Simulation.Cluster"
  [Swim.Cli]=""
)
PYTHON=/usr/bin/python3
[[ -x $PYTHON ]] || PYTHON=python3
WORK="$(mktemp -d)"
source eng/cluster.sh
source tests/integration/packages/analyzer.sh
source tests/integration/packages/fast-startup.sh
consumer=
finish() {
  if [[ -n $consumer ]]; then kill "$consumer" 2>/dev/null || true; fi
  stop_nodes
  rm -rf "$WORK"
}
trap finish EXIT
fail() { echo "package: $1" >&2; exit 1; }

pack_clone() {
  local quiet=(--tl:off -nologo -v:quiet -p:RunAnalyzers=false -p:AllPlatforms=true)
  git clone --quiet --depth 1 "file://$ROOT" "$WORK/clone"
  # Source Link knows the hosts of repositories, and no files. Nothing is fetched from there.
  git -C "$WORK/clone" remote set-url origin https://github.com/example/swim.git
  (cd "$WORK/clone" && dotnet publish src/Swim.Cli -o "$WORK/published" "${quiet[@]}" && dotnet pack -o "$PACKAGES" "${quiet[@]}")
  dotnet "$WORK/published/swim.dll" --version
}

pack_built() {
  build_project Swim.Orchestrator.sln
  dotnet pack --no-build -o "$PACKAGES" -p:CompilesAhead=false --tl:off -nologo -v:quiet
}

pack() {
  local package
  echo "package: building them"
  rm -rf "$PACKAGES"
  if ((FROM_CLONE)); then pack_clone; else pack_built; fi
  package="$(basename "$PACKAGES"/Swim.Client.*.nupkg .nupkg)"
  VERSION="${package#Swim.Client.}"
  [[ "$(find "$PACKAGES" -name '*.nupkg' | wc -l)" == "${#DEPENDENCIES[@]}" ]] || fail "other projects were packed too"
}

# Read by Python: not every machine has unzip.
member() { "$PYTHON" -c 'import sys, zipfile; sys.stdout.buffer.write(zipfile.ZipFile(sys.argv[1]).read(sys.argv[2]))' "$1" "$2"; }

# check_native PACKAGE ID: RTR is the signature of ReadyToRun code.
check_native() {
  local platform
  for platform in linux-x64 linux-arm64; do
    member "$1" "runtimes/$platform/lib/net10.0/$2.dll" >"$WORK/native.dll"
    LC_ALL=C grep -qaP 'RTR\x00' "$WORK/native.dll" || fail "$2 has no native code for $platform"
    if grep -qaF "$WORK" "$WORK/native.dll"; then fail "$2 has the path of its checkout"; fi
  done
}

# check_content ID PATH: PATH is that of its assembly, without the extension.
check_content() {
  local package="$PACKAGES/$1.$VERSION.nupkg" name spec found
  for name in README.md LICENSE "$2.dll" "$2.xml"; do
    [[ "$(member "$package" "$name" | wc -c)" != 0 ]] || fail "$1: $name is empty"
  done
  member "${package%.nupkg}.snupkg" "$2.pdb" >"$WORK/$1.pdb"
  member "$package" "$2.dll" >"$WORK/$1.dll"
  spec="$(member "$package" "$1.nuspec")"
  for name in '<license type="expression">Apache-2.0</license>' '<readme>README.md</readme>' '<authors>Swim Orchestrator contributors</authors>'; do
    [[ $spec == *"$name"* ]] || fail "$1: the specification lacks $name"
  done
  found="$(sed -nE 's/.*<dependency id="([^"]+)".*/\1/p' <<<"$spec" | LC_ALL=C sort | xargs)"
  [[ $found == "${DEPENDENCIES[$1]}" ]] || fail "$1 depends on other packages than it should: $found"
  [[ $1 != Swim.Node || $spec == *"id=\"Swim.Client\" version=\"[$VERSION]\""* ]] || fail "$1 accepts other versions of Swim.Client"
  [[ $1 != Swim.Client || $spec != *frameworkReference* ]] || fail "$1 needs a shared framework beside the runtime"
  if ((FROM_CLONE)); then
    grep -qaF "/example/swim/$(git rev-parse HEAD)/" "$WORK/$1.pdb" || fail "$1: the symbols do not link to the sources"
    if grep -qaF "$WORK" "$WORK/$1".{dll,pdb}; then fail "$1 has the path of its checkout"; fi
    if [[ $1 =~ ^Swim.(Client|Core|Node)$ ]]; then check_native "$package" "$1"; fi
  fi
  echo "package: $1: content and dependencies as they should be"
}

# The sources of a consumer: the folder with the package and the machine's own. A package
# folder of its own, or an older package of the same version might be used.
write_sources() {
  cat >"$WORK/nuget.config" <<XML
<configuration>
  <config><add key="globalPackagesFolder" value="$WORK/packages" /></config>
  <packageSources><add key="packed" value="$PACKAGES" /></packageSources>
</configuration>
XML
}

write_project() {
  local hosting=''
  # The host comes with the framework of web programs; the others must do without that.
  if grep -q 'Microsoft.Extensions.Hosting' "$WORK/$1/Program.cs"; then hosting='<FrameworkReference Include="Microsoft.AspNetCore.App" />'; fi
  cat >"$WORK/$1/$1.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <WarningsNotAsErrors>NU1900;NU1901;NU1902;NU1903;NU1904;NU1905</WarningsNotAsErrors>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="Swim.Client" Version="$VERSION" />$hosting</ItemGroup>
</Project>
XML
}

write_web_project() {
  write_project "$1"
  sed -i 's/NET.Sdk/&.Web/; s/Swim.Client/Swim.Node/' "$WORK/$1/$1.csproj"
}

# Builds all programs that were written as one solution, each into its folder out.
build_programs() {
  local projects=("$WORK"/*/*.csproj) project
  echo "<Solution>$(printf '<Project Path="%s" />' "${projects[@]}")</Solution>" >"$WORK/programs.slnx"
  (cd "$WORK" && dotnet build programs.slnx -c Release -p:OutDir=out/ --tl:off -nologo -v:quiet) || fail "the programs do not build"
  for project in "${projects[@]}"; do
    cmp -s "${project%/*}/out/Swim.Client.dll" "$WORK/Swim.Client.dll" || fail "$project was built with another Swim.Client than was packed"
  done
}

start_cluster() {
  local base node
  base="$(free_base 3)"
  for node in 0 1 2; do
    local join=(--seeds "127.0.0.1:$base")
    if ((node == 0)); then join=(); fi
    start_node "n$node" --cluster "package-$$" --bind 127.0.0.1 --grpc-port $((base + 10 * node)) --http-port $((base + 10 * node + 1)) \
      --udp-port $((base + 10 * node + 2)) "${join[@]}"
    wait_ready "n$node"
  done
  SWIM_SERVER="${NODE_GRPC[n0]},${NODE_GRPC[n1]},${NODE_GRPC[n2]}"
  export SWIM_SERVER Swim__Servers="$SWIM_SERVER"
  for node in n0 n1 n2; do until_holds "$node sees 3 members alive" sees_alive "${NODE_GRPC[$node]}" 3; done
}

# run NAME [NODE]: with a node, that one is killed as soon as the program says that it waits.
run() {
  local name="$1" node="${2:-}" output="$WORK/$1.out" end=$((SECONDS + PATIENCE_SECONDS)) status=0
  : >"$output"
  dotnet "$WORK/$name/out/$name.dll" >>"$output" 2>&1 &
  consumer=$!
  if [[ -n $node ]]; then
    until grep -q '^waiting$' "$output"; do
      kill -0 "$consumer" 2>/dev/null && ((SECONDS < end)) || { cat "$output" >&2; fail "program $name does not come to wait"; }
      sleep 0.05
    done
    # On a busy machine the program may be through by now; then this shows nothing.
    if grep -q 'still here' "$output"; then
      wait "$consumer"
      run "$@"
      return
    fi
    kill_node "$node"
    ! grep -q 'still here' "$output" || fail "program $name had ended before the node was killed"
  fi
  while kill -0 "$consumer" 2>/dev/null && ((SECONDS < end)); do sleep 0.05; done
  kill "$consumer" 2>/dev/null && fail "program $name does not end: $(cat "$output")"
  wait "$consumer" || status=$?
  consumer=
  ((status == 0)) || { cat "$output" >&2; fail "program $name ended with $status"; }
  "$PYTHON" eng/doc_programs.py check "$DOCUMENT" "$name" "$output" || exit 1
  echo "package: program $name: output as written${node:+, though its node was killed meanwhile}"
}

install_tool() {
  (cd "$WORK" && dotnet tool install Swim.Cli --version "$VERSION" --tool-path tools --source "$PACKAGES" -v:quiet >/dev/null)
  # The tool's launcher looks only in the usual places.
  DOTNET_ROOT="$(dirname "$(readlink -f "$(command -v dotnet)")")"
  export DOTNET_ROOT
}

# The worker that the installed command has written runs against its own `swim dev`.
try_tool() {
  local tool="$WORK/tools/swim" server="127.0.0.1:$1"
  "$tool" dev --nodes 1 --port "$1" >"$WORK/dev.log" 2>&1 &
  NODE_PID[dev]=$!
  (cd "$WORK/greeter" && ConnectionStrings__swim="$server" exec dotnet out/Worker.dll) >"$WORK/greeter.log" &
  NODE_PID[greeter]=$!
  prints "$server" "Hello, world!" "$WORK/greeter/workflow.yaml"
  echo "package: the installed tool wrote a worker, which runs"
}

# The sample and its tests, with packages where they name projects of this repository.
try_shop() {
  local shop="$WORK/shop"
  (cd samples && git ls-files -z --cached --others --exclude-standard shop | xargs -0 cp --parents -t "$WORK")
  sed -i -E 's#<ProjectReference Include="../../../src/([^/]+)/[^"]+"#<PackageReference Include="\1" VersionOverride="'"$VERSION"'"#' \
    "$shop"/*/*.csproj
  sed '/TransitivePinning/d' Directory.Packages.props >"$shop/Directory.Packages.props"
  cat >"$shop/Directory.Build.props" <<XML
<Project>
  <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable></PropertyGroup>
</Project>
XML
  if ! (cd "$shop" && dotnet test Tests -c Release -p:RunAnalyzers=false --tl:off -nologo -v:quiet) >"$WORK/shop.log" 2>&1 ||
    ! grep 'Passed!' "$WORK/shop.log"; then
    cat "$WORK/shop.log" >&2
    fail "the tests of the shop do not pass"
  fi
  cmp -s "$shop/Tests/bin/Release/net10.0/Swim.Testing.dll" "$WORK/Swim.Testing.dll" || fail "the shop was not built from the packages"
  has_jit_delay "$shop/App/bin/Release/net10.0/shop" 5 "the shop"
  echo "package: the shop builds from the packages, and its tests pass"
}

# MSBuild reads the variable as a property, and the analyzers would only take time.
try_tutorial() {
  local folder="$WORK/tutorial"
  mkdir "$folder"
  RunAnalyzers=false "$PYTHON" eng/doc_blocks.py tutorial docs/guide/tutorial.md "$folder" || fail "the tutorial does not work as written"
  cmp -s "$folder/Library.Tests/bin/Debug/net10.0/Swim.Testing.dll" "$WORK/Swim.Testing.dll" ||
    fail "the tutorial was not built from the packages"
}

# call_program NAME METHOD PATH: starts a web application with a node, and saves its response to one request in NAME.out.
call_program() {
  local name="$1" port socket
  port="$(free_base 1)"
  socket="$WORK/$name.socket"
  (cd "$WORK/$name" && SWIM_DATA="$WORK/$name.data" SWIM_GRPC_PORT="$port" exec dotnet "out/$name.dll" --urls "http://unix:$socket") \
    >"$WORK/$name.log" &
  NODE_PID[$name]=$!
  until_holds "$name listens" test -S "$socket"
  curl -sS --max-time "$PATIENCE_SECONDS" --unix-socket "$socket" -X "$2" "http://localhost$3" >"$WORK/$name.out"
}

# try_page PAGE NAME PATH TEXT: that program of the page answers GET PATH as the page says, and its job logs TEXT.
try_page() {
  call_program "$2" GET "$3"
  until_holds "the job of $1 has run" grep -qF "$4" "$WORK/$2.log"
  stop_nodes
  "$PYTHON" eng/doc_programs.py check "$1" "$2" "$WORK/$2.out"
  echo "package: the program of $1 answers as written"
}

# The README's program doesn't wait for its job, so the output is in the log.
try_readme() {
  call_program readme POST /greet/Ada
  until_holds "the README's job has run" grep -q Hello, "$WORK/readme.log"
  stop_nodes
  "$PYTHON" eng/doc_programs.py check README.md readme "$WORK/readme.log"
  echo "package: the program of README.md logs as written"
}

# prints SERVER TEXT FILE [OPTION...]: runs a workflow there, and stops all that was started.
prints() {
  until_holds "$1 is ready" sees_alive "$1" 1
  [[ "$(swim run "${@:3}" -s "$1" --timeout "${PATIENCE_SECONDS}s")" == *"$2"* ]] || fail "$3 does not give '$2'"
  stop_nodes
}

pack
for name in Swim.{Client,Core,Node,EntityFrameworkCore,Simulation.Cluster,Testing}; do check_content "$name" "lib/net10.0/$name"; done
check_content Swim.Cli tools/net10.0/any/swim
write_sources
names="$("$PYTHON" eng/doc_programs.py write "$DOCUMENT" "$WORK")"
[[ $names == *first* && $names == *outliving* ]] || fail "docs/guide/client.md lacks its programs"
for name in $names; do write_project "$name"; done
for page in README.md docs/guide/{jobs,interfaces,handlers}.md; do
  write_web_project "$("$PYTHON" eng/doc_programs.py write "$page" "$WORK")"
done
install_tool
"$WORK/tools/swim" new worker "$WORK/greeter" >/dev/null
build_programs
[[ "$(dotnet msbuild "$WORK/readme" -getProperty:DefaultItemExcludes)" == *swim-data* ]] || fail "projects don't exclude swim-data"
try_analyzer
try_fast_startup
scripts/swim.sh --version
try_tool "$(free_base 1)"
try_shop
try_tutorial
try_readme
try_page docs/guide/jobs.md hello /Ada 'Greeting Ada'
try_page docs/guide/interfaces.md interfaces /Ada 'Hello, ADA!'
try_page docs/guide/handlers.md billing /charge/20 'Charging 20 in attempt 1'
# A proxy that is set for web pages, here one that does not answer, is none for a cluster and its clients.
export http_proxy=http://127.0.0.1:9
start_cluster
for name in $names; do if [[ $name != outliving ]]; then run "$name"; fi; done
run outliving n0
echo "package: ok"
