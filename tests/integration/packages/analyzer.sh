# shellcheck shell=bash
# Sourced by run.sh: tries the packed analyzer on the sources in analyzer/. Needs its ROOT, WORK, write_project and fail.

# write_analyzed NAME PACKAGE: a library that references only that package, and turns on the rules of the SDK that Advice.cs names.
write_analyzed() {
  local folder="$WORK/$1"
  mkdir "$folder"
  touch "$folder/Program.cs"
  write_project "$1"
  sed -i "/OutputType/d; s/Swim.Client/$2/" "$folder/$1.csproj"
  cp "$ROOT"/tests/integration/packages/analyzer/*.cs "$folder"
  sed -nE '1i [*.cs]
    s#.* // (CA[0-9]+)$#dotnet_diagnostic.\1.severity = warning#p' "$folder/Advice.cs" >"$folder/.editorconfig"
}

# reports_marks NAME: the build reports the rules that stand at the ends of lines, and nothing else.
reports_marks() (
  cd "$WORK/$1" || exit
  dotnet build --tl:off -nologo -v:quiet >build.log 2>&1 || true
  diff <(grep -HnoE '(SWIM|CA)[0-9]+$' Advice.cs Mistakes.cs | sort) <(grep -E ': error |: warning (CS|AD)' build.log |
    sed -E 's#.*/(\w+\.cs)\(([0-9]+),[0-9]+\): error (\w+):.*#\1:\2:\3#' | sort -u) >&2
)

try_analyzer() {
  local package
  for package in Client Node Testing EntityFrameworkCore; do
    write_analyzed "analyzed$package" "Swim.$package"
    reports_marks "analyzed$package" || fail "with Swim.$package, the analyzer does not report what it should"
  done
  (cd "$WORK/analyzedClient" && dotnet format analyzers --no-restore --diagnostics SWIM00{1,2,4,6})
  sed -i -E '/ CA[0-9]+$/d' "$WORK/analyzedClient/Advice.cs"
  (cd "$WORK/analyzedClient" && dotnet build --no-restore --tl:off -nologo -v:quiet) || fail "the code that the analyzer has fixed does not build"
  echo "package: the analyzer reports, suppresses and fixes"
}
