# shellcheck shell=bash
# Sourced by run.sh: checks which programs get the shorter JIT delay. Needs its WORK, PYTHON, write_project and fail.

readonly JIT_DELAY_OPTION=System.Runtime.TieredCompilation.CallCountingDelayMs

# has_jit_delay PROGRAM EXPECTED WHO: PROGRAM is the path of an assembly without its extension. EXPECTED is milliseconds, or "default".
has_jit_delay() {
  local found
  found="$("$PYTHON" -c 'import json, sys; print(json.load(sys.stdin)["runtimeOptions"]["configProperties"].get(sys.argv[1], "default"))' \
    "$JIT_DELAY_OPTION" <"$1.runtimeconfig.json")"
  [[ $found == "$2" ]] || fail "$3 has the JIT delay '$found' instead of '$2'"
}

# builds_with_jit_delay VALUE EXPECTED WHO: the builds are incremental, which is fast and shows that a change needs no rebuild.
builds_with_jit_delay() {
  (cd "$WORK/indirect" && dotnet build -o out "-p:SwimFastStartup=$1" -p:RunAnalyzers=false --tl:off -nologo -v:quiet) \
    >"$WORK/indirect.log" 2>&1 || fail "$3 does not build: $(cat "$WORK/indirect.log")"
  has_jit_delay "$WORK/indirect/out/indirect" "$2" "$3"
  if [[ $1 == true || $1 == false ]] && grep SWIM100 "$WORK/indirect.log" >&2; then fail "$3 gets a warning"; fi
}

# Expects the tool to be installed, and its worker and the README's program to be built.
try_fast_startup() {
  local folder="$WORK/indirect" tool
  tool="$(find "$WORK/tools" -name swim.dll)"
  has_jit_delay "${tool%.dll}" 5 "the installed tool"
  has_jit_delay "$WORK/greeter/out/Worker" 5 "the worker that the tool wrote"
  has_jit_delay "$WORK/readme/out/readme" default "an application without SwimFastStartup"

  mkdir "$folder"
  echo 'return;' >"$folder/Program.cs"
  write_project indirect
  sed -i 's/Swim.Client/Swim.Hangfire/' "$folder/indirect.csproj"
  builds_with_jit_delay true 5 "an application that references only Swim.Hangfire"
  builds_with_jit_delay false default "an application that turns SwimFastStartup off"
  builds_with_jit_delay yes default "an application with an invalid SwimFastStartup"
  grep -q "warning SWIM100: .*'yes'" "$WORK/indirect.log" || fail "an invalid SwimFastStartup causes no warning"

  echo "{\"configProperties\": {\"$JIT_DELAY_OPTION\": 30}}" >"$folder/runtimeconfig.template.json"
  builds_with_jit_delay true 30 "an application with its own delay in runtimeconfig.template.json"
  rm "$folder/runtimeconfig.template.json"
  sed -i "s#</ItemGroup>#<RuntimeHostConfigurationOption Include=\"$JIT_DELAY_OPTION\" Value=\"40\" />&#" "$folder/indirect.csproj"
  builds_with_jit_delay true 40 "an application with its own delay in its project file"
  echo "package: only the tool and applications that opt in have the shorter JIT delay"
}
