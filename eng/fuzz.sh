#!/usr/bin/env bash
# Throws packets that nobody would send at a node's membership, half of them at one with keys:
#   eng/fuzz.sh [PACKETS, default 10000000] [SEED, default drawn]
# Says how many were refused and why; exits 1 if one throws, is not counted, or makes the node allocate more than itself and a fixed little. The seed is
# printed: the same packets come again with it.
# Also damages tokens (a tenth as many), certificates, handshakes and requests, as a stranger might send them to a node with TLS.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
source "$ROOT/eng/build.sh"
cd "$ROOT"

export SWIM_FUZZ_PACKETS="${1:-10000000}" SWIM_FUZZ_SEED="${2:-$((RANDOM * 32768 + RANDOM))}"
[[ $SWIM_FUZZ_PACKETS =~ ^[0-9]+$ && $SWIM_FUZZ_SEED =~ ^[0-9]+$ ]] || { echo "usage: eng/fuzz.sh [PACKETS] [SEED]" >&2; exit 2; }

echo "Building the tests." >&2
build_project tests/Swim.Node.Tests >&2
echo "eng/fuzz.sh $SWIM_FUZZ_PACKETS $SWIM_FUZZ_SEED"
dotnet test tests/Swim.Node.Tests/bin/Release/net10.0/Swim.Node.Tests.dll --nologo --filter "FullyQualifiedName~PacketFuzzTests|FullyQualifiedName~StrangerFuzzTests" --logger "console;verbosity=detailed" \
  | grep -E "^ *[0-9]+ packets|Passed|Failed|seed "
