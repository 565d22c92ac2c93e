#!/usr/bin/env bash
# Checks every shell, Python, JavaScript and TypeScript file with ShellCheck, Ruff and ESLint, and, except for tests, with mypy and tsc.
# The Python and TypeScript packages are each type-checked as a whole, and so are the TypeScript examples in the documentation.
# The files of eng/lint/exempt.txt are older than that: they are not type-checked, and only lines that were added since are linted.
# Installs a tool when there is a file for it; one that cannot be had is a failure. Exits 0 only if all held.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../env.sh"
source "$ROOT/eng/foreign.sh"
source "$ROOT/eng/typescript.sh"
cd "$ROOT"

readonly LINT=eng/lint
readonly EXEMPT=$LINT/exempt.txt MODULES=$LINT/node_modules
readonly PYTHON_PACKAGE=src/python/src/swim_orchestrator GENERATED=artifacts/lint
readonly TYPESCRIPT_PAGES=(docs/guide/typescript.md src/typescript/README.md)
# Those of Debian 12. The other tools have their versions in package-lock.json.
declare -rA DEBIAN_VERSION=([shellcheck]=0.9.0 [mypy]=1.0.1)
failed=()
# The command through which the linters run, if any.
filter=()

# language_of FILE: by the end of its name, or else by its first line.
language_of() {
  local first=''
  case "$1" in
    *.sh | *.bash) echo shell ;;
    *.py) echo python ;;
    *.js | *.mjs | *.cjs) echo javascript ;;
    *.ts | *.mts | *.cts) echo typescript ;;
    *)
      read -r -n 100 first <"$1" || true
      case "$first" in
        '#!'*[/\ ]sh | '#!'*[/\ ]sh\ * | '#!'*bash*) echo shell ;;
        '#!'*python*) echo python ;;
        '#!'*node*) echo javascript ;;
      esac
      ;;
  esac
}

is_test() { [[ $1 == tests/* || $1 == src/python/tests/* || $1 == src/typescript/test/* ]]; }

# sort_by_language FILES: fills the lists from these paths, one a line.
sort_by_language() {
  local file
  shell=() python=() python_sources=() javascript=() javascript_sources=()
  while read -r file; do
    [[ -f $file ]] || continue
    case "$(language_of "$file")" in
      shell) shell+=("$file") ;;
      python)
        python+=("$file")
        is_test "$file" || [[ $file == "$PYTHON_PACKAGE"/* ]] || python_sources+=("$file")
        ;;
      javascript)
        javascript+=("$file")
        is_test "$file" || javascript_sources+=("$file")
        ;;
      # The package's own build checks the types of its sources. Other TypeScript files exist to be type-checked.
      typescript) if [[ $file == src/typescript/src/* ]]; then javascript+=("$file"); else javascript_sources+=("$file"); fi ;;
    esac
  done <<<"$1"
}

# Or a new file of the same name would be exempt.
check_exempt() {
  local file
  while read -r file; do
    [[ ! -f $file ]] || continue
    echo "$EXEMPT: $file is gone: remove its line" >&2
    failed+=("$EXEMPT")
  done <"$EXEMPT"
}

need_debian_tool() {
  command -v "$1" >/dev/null || install_packages "$1" || return
  [[ "$("$1" --version)" == *" ${DEBIAN_VERSION[$1]}"* ]] || echo "lint: this $1 is not CI's ${DEBIAN_VERSION[$1]}: findings may differ" >&2
}

need_modules() {
  need_clients node || return
  [[ $MODULES/.package-lock.json -nt $LINT/package-lock.json ]] || npm ci --prefix "$LINT" --ignore-scripts --no-audit --no-fund --loglevel error
}

run_shellcheck() { need_debian_tool shellcheck && "${filter[@]}" shellcheck --format gcc "$@"; }
run_ruff() { need_modules && "${filter[@]}" node "$LINT/ruff.js" "$@"; }

# ESLint only warns of a file that it ignores.
run_eslint() {
  need_modules || return
  "${filter[@]}" "$MODULES/.bin/eslint" --config "$LINT/eslint.config.js" --format "./$LINT/eslint-format.js" --max-warnings 0 "$@"
}

# One script or package at a time: scripts in different folders may have the same name.
run_mypy() {
  need_debian_tool mypy || return
  printf '%s\0' "$@" | MYPYPATH="${PYTHON_PACKAGE%/*}" xargs -0 -n 1 \
    mypy --strict --follow-imports silent --ignore-missing-imports --cache-dir artifacts/mypy
}

# A library that a source imports belongs into eng/lint/package.json, for its types.
run_tsc() {
  need_modules || return
  local page files
  mkdir -p "$GENERATED"
  files="$(printf '"../../%s", ' "$@")"
  # The examples of a page form one module. Blank lines replace the prose, so that an error has the page's line number.
  for page in "${TYPESCRIPT_PAGES[@]}"; do
    awk '/^```/ { is_code = $0 == "```ts"; print ""; next } { print is_code ? $0 : "" }' "$page" >"$GENERATED/${page##*/}.mts"
    files+="\"${page##*/}.mts\", "
  done
  echo "{ \"extends\": \"../../$LINT/tsconfig.json\", \"files\": [${files%, }] }" >"$GENERATED/tsconfig.json"
  "$MODULES/.bin/tsc" --project "$GENERATED"
}

# lint TOOL FILE...: the other tools run whatever this one finds.
lint() {
  echo "lint: $1, files: $(($# - 1))"
  (($# == 1)) || "run_$1" "${@:2}" || failed+=("$1")
}

run_linters() {
  lint shellcheck "${shell[@]}"
  lint ruff "${python[@]}"
  lint eslint "${javascript[@]}"
}

# Files that are not committed yet count too.
check_new_files() {
  local files
  files="$(git -c core.quotePath=false ls-files --cached --others --exclude-standard | grep -vxFf "$EXEMPT" | grep -v '\.cs$')"
  sort_by_language "$files"
  # ESLint and tsc need the package's generated code and declarations.
  build_typescript || failed+=(typescript)
  run_linters
  lint mypy "$PYTHON_PACKAGE" "${python_sources[@]}"
  lint tsc "${javascript_sources[@]}"
}

# In a shallow clone, the list seems to come with the oldest commit that is there.
check_added_lines() {
  local since files
  since="$(git log -1 --diff-filter=A --format=%h -- "$EXEMPT")"
  echo "lint: lines added to the files of $EXEMPT since $since"
  files="$(xargs git diff --name-only "$since" -- <"$EXEMPT")"
  sort_by_language "$files"
  filter=("$PYTHON" "$LINT/added_lines.py" "$since")
  run_linters
}

check_exempt
check_new_files
check_added_lines
if ((${#failed[@]} > 0)); then
  echo "lint: FAILED: ${failed[*]}" >&2
  exit 1
fi
echo "lint: ok"
