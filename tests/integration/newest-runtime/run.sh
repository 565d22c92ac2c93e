#!/usr/bin/env bash
# Checks the newest supported .NET, while the repository still builds with the oldest. Runs the swim tool where only that runtime is
# installed, and runs the tests of workflow methods on it twice: as they were built, and recompiled with runtime async.
#   tests/integration/newest-runtime/run.sh [FILTER]
# FILTER replaces the default filter of `dotnet test`. The runtime and the compiler come from NuGet, and are kept in artifacts/.
# Exit code 0: all passed. 77: NOT RUN, this machine can't run that runtime. Anything else: it ran and failed.
# shellcheck source-path=SCRIPTDIR/../../..
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/frugal.sh"
source "$ROOT/eng/test-results.sh"
cd "$ROOT"

readonly RUNTIME_VERSION=11.0.0 COMPILER_VERSION=5.12.0
readonly WORK="$ROOT/artifacts/newest-runtime"
readonly PACKAGES="$WORK/packages" INSTALLATION="$WORK/dotnet-$RUNTIME_VERSION"
readonly TESTS=Swim.Application.Tests
readonly BUILT="$ROOT/tests/$TESTS/bin/Release/net10.0" RECOMPILED="$WORK/runtime-async"
readonly FILTER="${1:-FullyQualifiedName~$TESTS.Workflows.&Speed!=Long}"
RESULTS="$WORK/results"
lanes=()

cannot() {
  echo "newest-runtime: NOT RUN: $1" >&2
  exit 77
}

download_packages() {
  dotnet restore tests/integration/newest-runtime/download.proj --packages "$PACKAGES" --verbosity quiet "-p:RuntimePlatform=$1" \
    "-p:RuntimeVersion=$RUNTIME_VERSION" "-p:CompilerVersion=$COMPILER_VERSION" "-p:BaseIntermediateOutputPath=$WORK/obj/"
}

# install_runtime PLATFORM: lays out the runtime packs as an installation of .NET. The packs lack the launcher, but any version of it works.
install_runtime() {
  local framework folder staging="$INSTALLATION.new"
  rm -rf "$staging"
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    folder="$staging/shared/$framework/$RUNTIME_VERSION"
    mkdir -p "$folder"
    find "$PACKAGES/${framework,,}.runtime.$1/$RUNTIME_VERSION/runtimes" -type f -exec ln -t "$folder" {} +
  done
  mkdir -p "$staging/host/fxr/$RUNTIME_VERSION"
  mv "$staging/shared/Microsoft.NETCore.App/$RUNTIME_VERSION/libhostfxr.so" "$staging/host/fxr/$RUNTIME_VERSION"
  cp "$(dotnet msbuild tests/integration/newest-runtime/download.proj -getProperty:NetCoreRoot)dotnet" "$staging"
  mv "$staging" "$INSTALLATION"
}

need_runtime() {
  local platform
  case "$(uname -sm)" in
    'Linux x86_64') platform=linux-x64 ;;
    'Linux aarch64') platform=linux-arm64 ;;
    *) cannot "it needs Linux on x64 or arm64" ;;
  esac
  download_packages "$platform"
  [[ -d $INSTALLATION ]] || install_runtime "$platform"
  if ldd "$INSTALLATION/shared/Microsoft.NETCore.App/$RUNTIME_VERSION/libcoreclr.so" 2>&1 | grep 'not found' >&2; then
    cannot ".NET $RUNTIME_VERSION needs system libraries that this machine lacks"
  fi
}

check_tool() {
  build_swim
  echo "== The swim tool, with only .NET $RUNTIME_VERSION installed"
  env -u DOTNET_ROLL_FORWARD "$INSTALLATION/dotnet" "$PROGRAM" --version
}

# Prints the arguments with which the build compiles the tests, with the newer framework's assemblies in place of the older ones.
compiler_arguments() {
  local argument reference
  local -A framework=()
  for reference in "$PACKAGES"/microsoft.*.app.ref/"$RUNTIME_VERSION"/ref/*/*.dll; do framework[${reference##*/}]=$reference; done
  printf '/reference:"%s"\n' "${framework[@]}"
  # A missing output makes the target run although it is up to date.
  dotnet msbuild "tests/$TESTS" -t:ResolveReferences,PrepareResources,Compile -p:Configuration=Release -p:BuildProjectReferences=false \
    -p:NonExistentFile=missing -p:SkipCompilerExecution=true -p:ProvideCommandLineArgs=true -getItem:CscCommandLineArgs |
    python3 -c 'import json, sys; print(*(item["Identity"] for item in json.load(sys.stdin)["Items"]["CscCommandLineArgs"]), sep="\n")' |
    while read -r argument; do
      reference="${argument%\"}"
      case "$argument" in
        /out:* | /refout:* | /doc:* | /warnaserror* | /noconfig) ;;
        /reference:*) [[ -n ${framework[${reference##*/}]:-} ]] || echo "$argument" ;;
        *) echo "$argument" ;;
      esac
    done
}

recompile_tests() {
  local compiler="$PACKAGES/microsoft.net.compilers.toolset/$COMPILER_VERSION/tasks/netcore/bincore/csc.dll"
  rm -rf "$RECOMPILED"
  cp -r "$BUILT" "$RECOMPILED"
  compiler_arguments >"$WORK/arguments"
  env -C "tests/$TESTS" dotnet "$compiler" /noconfig /nologo "@$WORK/arguments" /skipanalyzers+ /warn:0 /features:runtime-async=on \
    "/out:$RECOMPILED/$TESTS.dll"
}

# run_tests MODE FOLDER: RuntimeAsyncTests fails unless the tests really run on the runtime and in the mode that SWIM_TEST_RUNTIME names.
run_tests() {
  dotnet test "$2/$TESTS.dll" --nologo --filter "$FILTER" --results-directory "$RESULTS" --logger "trx;LogFileName=$1.trx" \
    --logger 'console;verbosity=minimal' --blame-hang-timeout 10m --environment DOTNET_ROLL_FORWARD=Major \
    --environment "SWIM_TEST_RUNTIME=$RUNTIME_VERSION $1" -- "RunConfiguration.DotNetHostPath=$INSTALLATION/dotnet"
}

test_runtime_async() {
  recompile_tests
  run_tests runtime-async "$RECOMPILED"
}

# report MODE PROCESS: waits for the process that tests this mode, and counts its results.
report() {
  local status=0
  wait "$2" || status=$?
  echo "== The tests of workflow methods on .NET $RUNTIME_VERSION: $1"
  cat "$RESULTS/$1.log"
  count_results "$1" "$status" ''
}

# The tests spend much of their time waiting, so both modes run at once.
test_both_modes() {
  rm -rf "$RESULTS"
  mkdir -p "$RESULTS"
  trap 'kill -- "${lanes[@]/#/-}" 2>/dev/null || true' EXIT
  trap 'exit 130' INT TERM
  set -m # a process group for each
  run_tests state-machines "$BUILT" </dev/null >"$RESULTS/state-machines.log" 2>&1 &
  lanes+=("$!")
  test_runtime_async </dev/null >"$RESULTS/runtime-async.log" 2>&1 &
  lanes+=("$!")
  set +m
  report state-machines "${lanes[0]}"
  report runtime-async "${lanes[1]}"
  trap - EXIT
}

need_runtime
check_tool
build_project "tests/$TESTS"
test_both_modes
report_counts
