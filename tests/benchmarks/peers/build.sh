#!/usr/bin/env bash
# build.sh [COMMIT]: builds Swim.Load as a user's application, with the packages of that commit or else of this checkout.
# Prints the path of the program. Keeps it in artifacts/load until something in it changes.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
cd "$ROOT"

readonly COMMIT="${1:-}" KEPT="$ROOT/artifacts/load/${1:-today}"
readonly PROGRAM="$KEPT/swim-load.dll"
sources=(tests/benchmarks/Swim.Load tests/benchmarks/peers/build.sh)
if [[ -z $COMMIT ]]; then sources+=(src protos eng/*.pro* eng/startup Directory.*.props); fi
changed() { find "${sources[@]}" \( -name bin -o -name obj \) -prune -o -type f -newer "$KEPT/built" -print -quit; }
if [[ -f $KEPT/built && -z "$(changed)" ]]; then
  echo "$PROGRAM"
  exit
fi

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
quiet=(-c Release --tl:off -nologo -v:quiet -p:RunAnalyzers=false)
checkout="$ROOT"
if [[ -n $COMMIT ]]; then
  checkout="$work/clone"
  git clone --quiet --shared --no-checkout "$ROOT" "$checkout"
  git -C "$checkout" checkout --quiet --detach "$COMMIT"
fi

echo "Packing ${COMMIT:-this checkout}, and building an application with it." >&2
for project in Swim.Core Swim.Client Swim.Node; do dotnet pack "$checkout/src/$project" -o "$work/feed" "${quiet[@]}" >&2; done
# The packages of an older commit may not have entities.
symbols=''
if [[ -f $checkout/src/Swim.Client/Workflows/SwimEntity.cs ]]; then symbols=HAS_ENTITIES; fi
mkdir "$work/app"
cp tests/benchmarks/Swim.Load/*.cs "$work/app"
cat >"$work/app/swim-load.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <DefineConstants>$symbols</DefineConstants>
    <RestoreAdditionalProjectSources>$work/feed</RestoreAdditionalProjectSources>
    <RestorePackagesPath>$work/packages</RestorePackagesPath>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <PackageReference Include="Swim.Node" Version="[$(sed -nE 's#.*<Version>(.+)</Version>.*#\1#p' "$checkout/Directory.Build.props")]" />
  </ItemGroup>
</Project>
XML
rm -rf "$KEPT"
dotnet build "$work/app" -o "$KEPT" "${quiet[@]}" >&2
touch "$KEPT/built"
echo "$PROGRAM"
