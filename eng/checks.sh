# shellcheck shell=bash
# Sourced by scripts/check.sh, in the root of the repository: the list of all checks.
#
# A check's group says when it runs:
#   always              in every CI run, and before a release
#   integration, chaos  one of each group in a CI run, in rotation; all of them before a release
#   release             only before a release
#   part                one in a CI run, in rotation. Each is a part of the long tests or sweeps, which a release runs whole.
#   experiment          only with --experiments
# A check exits with 77 if this machine can't run it.
# shellcheck disable=SC2034 # check.sh reads these variables.

source eng/slow-projects.sh

# 0.7.0
readonly LAST_RELEASE=c12cc1a3

# A check's stage says when it runs within one run of check.sh. Hosted CI runs each stage as a job of its own.
#   static       during the build; a failure stops the run before any test
#   tests        next
#   long-tests   next
#   packages     beside the long tests, at a lower priority
#   clusters     last and one at a time, because they measure real time
#   background   after the long tests, on whatever CPU time the others leave; these have no timeouts
readonly STAGES=(static tests long-tests packages clusters background)

stage_of() {
  case "$1" in
    format | lint | patches) echo static ;;
    # Coverlet rewrites the test assemblies in place, so it can't run beside other tests.
    tests | affected-tests | repository-tests | coverlet | newest-runtime) echo tests ;;
    slow-projects | long-tests | long-core-* | long-nodes-* | long-applications-*) echo long-tests ;;
    audit | packages | docs | demo) echo packages ;;
    site | sweeps | long-simulations-* | wide-sweeps* | large-clusters* | planted-bugs | more-seeds) echo background ;;
    *) echo clusters ;;
  esac
}

readonly HISTORY_TESTS=Simulation.Tests.History. SCENARIO_TESTS=Simulation.Tests.Scenarios.
readonly OTHER_TESTS="FullyQualifiedName!~$HISTORY_TESTS&FullyQualifiedName!~$SCENARIO_TESTS"

CHECKS=()
declare -A CHECK_GROUP=() CHECK_COMMAND=()

# define_check GROUP NAME COMMAND...
define_check() {
  CHECKS+=("$2")
  CHECK_GROUP[$2]=$1
  CHECK_COMMAND[$2]="${*:3}"
}

# define_parts NAME COUNT COMMAND ARGUMENT...: defines NAME-1 and so on. Choose COUNT so that a part takes about two minutes on two cores.
define_parts() {
  local part
  for ((part = 1; part <= $2; part++)); do define_check part "$1-$part" "$3" --part "$part/$2" "${@:4}"; done
}

# checks_in GROUP...: prints their names in the order in which they run.
checks_in() {
  local name
  for name in "${CHECKS[@]}"; do
    if [[ " $* " == *" ${CHECK_GROUP[$name]} "* ]]; then echo "$name"; fi
  done
}

chaos_group_of() {
  case "$1" in
    # kill-loop kills one node, two and all of them, as kill and restart-all do; payments cuts the network as partition-symmetric does.
    kill-loop | payments) echo always ;;
    pause | power-loss | disk-full | partition-three-way | delay | pods | pods-ephemeral-node | shop-pair | methods | versions) echo chaos ;;
    pods-replaced | isolation | isolation-decide-alone) echo chaos ;;
    *) echo release ;;
  esac
}

define_checks() {
  local name group scenarios rotating=(--strict --long --filter 'Runs!=Always&Runs!=Release')
  define_check always format check_format
  define_check always lint eng/lint/run.sh
  define_check always patches eng/planted-bugs.sh --check
  define_check always tests readme_test_command
  define_check always slow-projects env SWIM_TEST_RESULTS=tests-slow scripts/test.sh --strict "${SLOW_PROJECTS[@]}"
  define_check always long-tests scripts/test.sh --strict --long --filter Runs=Always
  define_check integration coverlet under_coverlet
  define_check integration newest-runtime tests/integration/newest-runtime/run.sh
  define_check always audit eng/audit.sh
  define_check always packages tests/integration/packages/run.sh --built
  define_check always docs tests/integration/docs/run.sh
  define_check always site scripts/site.sh
  define_check always demo scripts/demo.sh
  define_check always cluster-quickstart tests/integration/cluster-quickstart/run.sh
  define_check always production tests/integration/production/run.sh
  define_check always python tests/integration/python/run.sh
  define_check always typescript tests/integration/typescript/run.sh
  define_check always sweeps eng/sweeps.sh --planted

  define_check release long-history scripts/test.sh --long --filter "$HISTORY_TESTS" Swim.Simulation.Tests
  define_check release long-scenarios scripts/test.sh --long --filter "$SCENARIO_TESTS" Swim.Simulation.Tests
  define_check release large-clusters eng/sweeps.sh --large
  define_check release wide-sweeps eng/sweeps.sh
  define_check release release-tests scripts/test.sh --strict --long --filter "Runs!=Always&$OTHER_TESTS"
  define_check release sabotage eng/sweeps.sh --sabotage

  define_parts long-core 1 scripts/test.sh "${rotating[@]}" Swim.{Core,Analyzers,Docs}.Tests
  define_parts long-nodes 3 scripts/test.sh "${rotating[@]}" Swim.{Node,Cluster,Browser,Client}.Tests
  define_parts long-applications 2 scripts/test.sh "${rotating[@]}" Swim.{Application,Hangfire,Conformance,SingleSignOn}.Tests
  define_parts long-simulations 6 scripts/test.sh "${rotating[@]}" Swim.Simulation.Tests
  define_parts wide-sweeps 3 eng/sweeps.sh
  define_parts large-clusters 2 eng/sweeps.sh --large

  for name in actionlint foreign workers mcp prometheus nginx kubernetes wine compose; do
    define_check integration "$name" "tests/integration/$name/run.sh"
  done
  define_check integration peers build_peers
  define_check integration lowest-versions dotnet run --project tests/Swim.LowestVersions -c Release
  define_check integration history long_history
  define_check release native-packages tests/integration/packages/run.sh

  scenarios="$(chaos/run.sh --list)"
  for name in $scenarios; do
    define_check "$(chaos_group_of "$name")" "$name" chaos/run.sh "$name" --seconds 2
    # The short forms of these scenarios leave out whole cases; those of the others only have fewer rounds.
    group=experiment
    if [[ $name == @(partition-majority|pods|pods-ephemeral|methods|entities|transfers|isolation) ]]; then group=release; fi
    define_check "$group" "full-$name" chaos/run.sh "$name"
  done

  for name in upgrade upgrade-entities to-tls; do define_check release "$name" chaos/run.sh "$name" --older "$LAST_RELEASE"; done
  define_check release upgrade-stopped chaos/run.sh upgrade-stopped --older 5b071e7c
  define_check release upgrade-refused chaos/run.sh upgrade-refused --older 989e76d1
  for name in scale polyglot; do define_check release "$name" chaos/run.sh "$name"; done
  for name in tcp-blocked tcp-inbound mtu-black-hole cut-pair clock-tls; do define_check release "$name" chaos/run.sh "$name"; done
  define_check release aspire tests/integration/aspire/run.sh
  define_check release planted-bugs eng/planted-bugs.sh
  define_check release more-seeds scripts/sim.sh --scenario everything,methods --seeds 17-100
  define_check release containers tests/integration/containers/run.sh

  define_check experiment all-seeds eng/sweeps.sh --all-seeds
  for name in split-48h rollouts-100; do define_check experiment "$name" scripts/sim.sh --scenario "$name" --nodes 3; done
  for name in cut-48h sweep-full calm-10k join-storm; do define_check experiment "$name" scripts/sim.sh --membership "$name"; done
}

# Runs the script as a user would, including its build, which finds that everything is up to date.
readme_test_command() { SWIM_BUILT='' RunAnalyzers=true scripts/test.sh --strict; }

# Only layout needs this tool: the build itself enforces code style and analyzers. Without loading projects it takes seconds.
check_format() { dotnet format whitespace . --folder --verify-no-changes --exclude '**/obj/**' '**/bin/**' artifacts --verbosity quiet; }

# The client reads the IL of an application's classes, which coverage rewrites.
under_coverlet() {
  local project
  for project in Client Application; do
    dotnet test "tests/Swim.$project.Tests" -c Release --no-build --tl:off --nologo --settings eng/rewritten-tests.runsettings \
      --results-directory artifacts/rewritten-tests --filter 'Tests.Values|GeneratedValueTests' || return
  done
}

# The load of the other engines is not part of the solution.
build_peers() { dotnet build tests/benchmarks/peers/dotnet -c Release --tl:off -nologo -v:quiet; }

# Only its answers count here: exit code 1 means a missed time target, which says nothing on a busy machine.
long_history() {
  local data status=0
  build_project tests/benchmarks/Swim.Benchmarks || return
  data="$(mktemp -d)"
  dotnet tests/benchmarks/Swim.Benchmarks/bin/Release/net10.0/swim-bench.dll history check "$data" 100000 || status=$?
  rm -rf "$data"
  ((status <= 1))
}

define_checks
