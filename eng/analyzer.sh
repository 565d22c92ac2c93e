# shellcheck shell=bash
# Sourced by scripts/package.sh: tries the packed analyzer on tests/analyzer. Needs its ROOT, WORK, write_project and fail.

# write_analyzed NAME PACKAGE: a library that references only that package, and turns on the rules of the SDK that Advice.cs names.
write_analyzed() {
  local folder="$WORK/$1"
  mkdir "$folder"
  touch "$folder/Program.cs"
  write_project "$1"
  sed -i "/OutputType/d; s/Swim.Client/$2/" "$folder/$1.csproj"
  cp "$ROOT"/tests/analyzer/*.cs "$folder"
  sed -nE '1i [*.cs]
    s#.* // (CA[0-9]+)$#dotnet_diagnostic.\1.severity = warning#p' "$folder/Advice.cs" >"$folder/.editorconfig"
}

# reports_marks NAME FILE...: the build reports the rules at the ends of the lines of those files, and nothing else.
reports_marks() (
  cd "$WORK/$1" || exit
  dotnet build --tl:off -nologo -v:quiet >build.log 2>&1 || true
  diff <(grep -HnoE '(SWIM|CA)[0-9]+$' "${@:2}" | sort) <(grep -E ': error |: warning (CS|AD)' build.log |
    sed -E 's#.*/(\w+\.cs)\(([0-9]+),[0-9]+\): error (\w+):.*#\1:\2:\3#' | sort -u) >&2
)

try_analyzer() {
  local package
  for package in Client Node Testing EntityFrameworkCore; do
    write_analyzed "analyzed$package" "Swim.$package"
    reports_marks "analyzed$package" Advice.cs Mistakes.cs || fail "with Swim.$package, the analyzer does not report what it should"
  done
  (cd "$WORK/analyzedClient" && dotnet format analyzers --no-restore --diagnostics SWIM00{1,2,4,6})
  reports_marks analyzedClient Advice.cs || fail "the analyzer's fixes do not correct the mistakes"
  echo "package: the analyzer reports, suppresses and fixes"
}
