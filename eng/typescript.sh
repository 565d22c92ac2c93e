# shellcheck shell=bash
# Sourced by scripts that use the package in src/typescript. Needs ROOT (eng/env.sh) and eng/foreign.sh.

need_node_22() {
  need_clients node || return
  (($(node -p 'parseInt(process.versions.node)') >= 22)) && return
  echo "The TypeScript package needs Node.js 22 or later, but this is $(node --version). Install a newer version." >&2
  return 1
}

# Builds the package, unless its output is newer than its sources. The conformance suite takes the same lock.
build_typescript() (
  need_node_22 && mkdir -p "$ROOT/artifacts" && cd "$ROOT/src/typescript" || exit
  exec 9>"$ROOT/artifacts/typescript.lock"
  if command -v flock >/dev/null; then flock 9; fi
  if [[ ! node_modules/.package-lock.json -nt package-lock.json ]]; then
    npm ci --ignore-scripts --no-audit --no-fund --loglevel error || exit
  fi
  if [[ ! -f dist/index.js || -n $(find src ./*.json buf.gen.yaml "$ROOT/protos" -type f -newer dist/index.js) ]]; then
    npm run --silent build
  fi
)
