#!/usr/bin/env bash
# Runs the commands and files of docs/operations/production.md on the README's application, and compares their output with the page.
# The three machines are namespaces, and tests/integration/production has stand-ins for ssh, scp and systemctl.
# Usage: run.sh [FEED]. Without a folder of packages, it packs this checkout. Exits with 77 if this machine can't run it.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/build.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/frugal.sh"

readonly PAGE="$ROOT/docs/operations/production.md"
readonly ISOLATED=(unshare --net --mount --pid --fork --kill-child --mount-proc)

not_run() { echo "NOT RUN: $1" >&2; exit 77; }

need_tools() {
  local -A packages=([ip]=iproute2 [curl]=curl [useradd]=passwd [systemd-analyze]=systemd)
  local tool missing=()
  for tool in "${!packages[@]}"; do command -v "$tool" >/dev/null || missing+=("${packages[$tool]}"); done
  if ((${#missing[@]} > 0)); then install_packages "${missing[@]}" || not_run "${missing[*]} can't be installed"; fi
}

pack() (
  cd "$ROOT"
  build_project src/Swim.Cli
  for project in src/Swim.{Core,Client,Node,Cli}; do
    dotnet pack "$project" --no-build -o "$WORK/swim-feed" -p:CompilesAhead=false --tl:off -nologo -v:quiet
  done
)

# Creates the README's project, with the page's line of C#. It is restored here, because the page runs without access to the internet.
# The project has its own package folder, or an older package of the same version might be used.
create_project() {
  local package line
  package="$(basename "$WORK"/swim-feed/Swim.Node.*.nupkg .nupkg)"
  line="$(sed -n '/^```csharp$/{n;p}' "$PAGE")"
  "$PYTHON" "$ROOT/eng/doc_programs.py" write "$ROOT/README.md" "$WORK" >/dev/null
  cd "$WORK"
  dotnet new web -o hello --no-restore --no-update-check >/dev/null
  cd hello
  sed "/^app.Run();/i $line" ../readme/Program.cs >Program.cs
  cat >Directory.Build.props <<XML
<Project>
  <PropertyGroup>
    <RestoreAdditionalProjectSources>$WORK/swim-feed</RestoreAdditionalProjectSources>
    <RestorePackagesPath>$WORK/packages</RestorePackagesPath>
    <NuGetAudit>false</NuGetAudit>
    <RunAnalyzers>false</RunAnalyzers>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="Swim.Node" Version="${package#Swim.Node.}" /></ItemGroup>
</Project>
XML
  dotnet restore --tl:off -v:quiet
}

[[ $EUID == 0 ]] || not_run "the machines require root, because their services run as another user"
need_tools
"${ISOLATED[@]}" ip link add name probe type bridge 2>/dev/null || not_run "this machine doesn't allow namespaces or bridges"

umask 022
# A machine has its own /opt and /var, so the stand-ins and the working folder must not be there, wherever TMPDIR and the checkout are.
WORK="$(mktemp -d -p /tmp)"
trap 'rm -rf "$WORK"' EXIT
if (($# > 0)); then cp -r "$1" "$WORK/swim-feed"; else pack; fi
create_project
cp -r "$ROOT/tests/integration/production/commands" "$WORK"
mkdir "$WORK/machines"

DOTNET_ROOT="$(dirname "$(readlink -f "$(command -v dotnet)")")"
# The clean environment keeps out this user's proxies, Swim settings and saved tokens.
"${ISOLATED[@]}" env -i HOME="$WORK" PATH="$WORK/commands:$PATH" ROOT="$ROOT" PYTHON="$PYTHON" MACHINES="$WORK/machines" \
  DOTNET_ROOT="$DOTNET_ROOT" DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false \
  DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true UseSharedCompilation=false MSBUILDDISABLENODEREUSE=1 \
  "$ROOT/tests/integration/production/walkthrough.sh"
