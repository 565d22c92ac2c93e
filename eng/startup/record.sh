#!/usr/bin/env bash
# Records startup.mibc anew: the generic methods that an application with a node still compiles, up to its first job. The package
# Swim.Node has them compiled ahead. Run it before a release. An outdated profile only helps less: what is gone is skipped.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../env.sh"
cd "$ROOT"

readonly PROFILE="$ROOT/eng/startup/startup.mibc"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
forget_packages() { rm -rf src/Swim.Node/obj/Release/*/ahead artifacts/load/today/built; }

dotnet build eng/startup -c Release -o "$work/hook" --tl:off -nologo -v:quiet
forget_packages
program="$(UsesStartupProfile=false tests/benchmarks/peers/build.sh)"
forget_packages
# With so long a delay, nothing is compiled a second time. The value is hexadecimal.
{ sleep 8; echo job; sleep 3; } | DOTNET_TC_CallCountingDelayMs=FFFFF DOTNET_STARTUP_HOOKS="$work/hook/Swim.StartupProfile.dll" \
  STARTUP_PROFILE="$PROFILE" dotnet "$program" idle "$work/data"
echo "Wrote $PROFILE."
