# shellcheck shell=bash
# Sourced by the script that puts nginx before a node: finds one, or unpacks Debian's without installing it. Needs ROOT (eng/env.sh).
# Exit code 77 means: there can be none here.

readonly NO_NGINX=77
readonly NGINX_HOME="$ROOT/artifacts/nginx"

# Where Debian keeps the modules of the nginx in the path.
nginx_modules() { echo "$(dirname "$(command -v nginx)")/../lib/nginx/modules"; }

has_nginx() { command -v nginx >/dev/null && [[ -f "$(nginx_modules)/ngx_stream_module.so" ]] && nginx -v 2>/dev/null; }

# need_nginx: has `nginx` in the path from here on, with the module that passes TCP through, or ends the script.
need_nginx() {
  PATH="$NGINX_HOME/usr/sbin:$PATH:/usr/sbin"
  if has_nginx; then return; fi
  if ! command -v apt-get >/dev/null || ! command -v dpkg-deb >/dev/null; then no_nginx "this is no Debian"; fi
  rm -rf "$NGINX_HOME"
  mkdir -p "$NGINX_HOME/packages"
  # Without a list of packages there is nothing to download; only root may fetch one.
  if [[ $EUID == 0 ]]; then apt-get update -q || no_nginx "Debian's list of packages cannot be downloaded"; fi
  (cd "$NGINX_HOME/packages" && apt-get download -q -o APT::Sandbox::User=root nginx libnginx-mod-stream) ||
    no_nginx "Debian's packages cannot be downloaded"
  local package
  for package in "$NGINX_HOME"/packages/*.deb; do dpkg-deb --extract "$package" "$NGINX_HOME"; done
  rm -rf "$NGINX_HOME/packages"
  hash -r
  has_nginx || no_nginx "what was unpacked does not run here"
}

no_nginx() {
  echo "NOT RUN: no nginx: $1" >&2
  exit $NO_NGINX
}
