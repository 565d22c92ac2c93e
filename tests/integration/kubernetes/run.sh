#!/usr/bin/env bash
# Gives the manifests of samples/kubernetes to a real API server, which checks every field, and the pods against the restricted security
# standard. Nothing is run: there is no kubelet. etcd and the server listen on loopback, and write only to a temporary folder.
# Takes etcd, kube-apiserver and kubectl from the PATH, or else with micromamba from conda-forge into artifacts/.
# Exit code 0: all were accepted. 77: NOT RUN, those programs cannot be had. Anything else: it ran and failed.
# shellcheck source-path=SCRIPTDIR/../../..
set -euo pipefail
# shellcheck source=eng/env.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../eng/env.sh"
source "$ROOT/eng/cluster.sh"
cd "$ROOT"

readonly PROGRAMS="$ROOT/artifacts/kubernetes" VERSION=1.34
PATH="$PROGRAMS/bin:$PATH"

has_programs() {
  local program
  for program in etcd kube-apiserver kubectl openssl; do command -v "$program" >/dev/null || return; done
}

if ! has_programs && command -v micromamba >/dev/null; then
  micromamba create --yes --quiet --prefix "$PROGRAMS" --override-channels --channel conda-forge \
    "kubernetes-server=$VERSION" "kubernetes-client=$VERSION" etcd >&2 || true
fi
if ! has_programs; then
  echo "kubernetes: NOT RUN: it needs etcd, kube-apiserver, kubectl and openssl" >&2
  exit 77
fi

WORK="$(mktemp -d)"
trap 'kill -KILL "${NODE_PID[@]}" 2>/dev/null || true; wait 2>/dev/null; rm -rf "$WORK"' EXIT
trap 'exit 130' INT TERM
BASE="$(free_base 1)"
readonly STORE="http://127.0.0.1:$((BASE + 5))" STORE_PEERS="http://127.0.0.1:$((BASE + 6))" PORT=$((BASE + 7))

die() {
  echo "kubernetes: $*" >&2
  exit 1
}

start_servers() {
  local token
  token="$(openssl rand -hex 16)"
  echo "$token,admin,1,system:masters" >"$WORK/tokens"
  openssl genrsa -out "$WORK/accounts.key" 2048 2>/dev/null
  etcd --data-dir "$WORK/etcd" --listen-client-urls "$STORE" --advertise-client-urls "$STORE" --listen-peer-urls "$STORE_PEERS" \
    --initial-advertise-peer-urls "$STORE_PEERS" --initial-cluster "default=$STORE_PEERS" >"$WORK/etcd.log" 2>&1 &
  NODE_PID[etcd]=$!
  kube-apiserver --etcd-servers "$STORE" --bind-address 127.0.0.1 --secure-port "$PORT" --cert-dir "$WORK/certificates" \
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 --token-auth-file "$WORK/tokens" \
    --authorization-mode RBAC --service-account-issuer https://localhost --service-account-key-file "$WORK/accounts.key" \
    --service-account-signing-key-file "$WORK/accounts.key" >"$WORK/server.log" 2>&1 &
  NODE_PID[server]=$!
  ASK=(kubectl --kubeconfig /dev/null --cache-dir "$WORK/cache" --server "https://127.0.0.1:$PORT" --token "$token"
    --certificate-authority "$WORK/certificates/apiserver.crt")
}

is_up() {
  if ! kill -0 "${NODE_PID[etcd]}" || ! kill -0 "${NODE_PID[server]}"; then die "a server has ended: $(tail -n 5 "$WORK"/*.log)"; fi
  "${ASK[@]}" get --raw /readyz >/dev/null 2>&1
}

# accepts: the manifest on standard input.
accepts() { "${ASK[@]}" apply --namespace trial --dry-run=server --validate=strict --warnings-as-errors --filename -; }

# refuses EDIT WORDS: so that a server which accepts everything is noticed.
refuses() {
  local said
  if said="$(sed "$1" samples/kubernetes/node.yaml | accepts 2>&1)" || [[ $said != *"$2"* ]]; then die "after '$1' it said: $said"; fi
  echo "ok: refused with $2"
}

start_servers
until_holds "the API server is ready" is_up
"${ASK[@]}" version
"${ASK[@]}" create namespace trial
"${ASK[@]}" label namespace trial pod-security.kubernetes.io/warn=restricted
for manifest in samples/kubernetes/*.yaml; do accepts <"$manifest" || die "$manifest is refused"; done
refuses 's/podManagementPolicy/podManagmentPolicy/' 'unknown field'
refuses 's/runAsNonRoot: true/runAsNonRoot: false/' 'PodSecurity'
echo "kubernetes: ok"
