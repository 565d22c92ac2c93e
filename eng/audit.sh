#!/usr/bin/env bash
# Fails if a NuGet package of the solution, direct or transitive, has a security advisory. A build only warns about one, because users build
# released sources. Passes if no advisories are available, as with a private feed. Any arguments are passed to `dotnet restore`.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/env.sh"
cd "$ROOT"

# NuGet audits only when it really restores. A new folder forces that, and doesn't disturb a build that is running.
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
dotnet restore Swim.Orchestrator.sln --artifacts-path "$work" --tl:off -v:quiet \
  -p:NuGetAudit=true -p:NuGetAuditMode=all -p:NuGetAuditLevel=low "$@" | tee "$work/output"

if grep -q 'warning NU190[1-4]' "$work/output"; then
  echo "audit: update the packages above in Directory.Packages.props. For a transitive package, add a line that pins a fixed version." >&2
  exit 1
fi
echo "audit: NuGet reported no advisories"
