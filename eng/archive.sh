# shellcheck shell=bash
# Sourced by scripts that make or use the self-contained archives of swim. Needs ROOT (eng/env.sh).

# publish_for SYSTEM PROJECT FOLDER [OPTION...]: the program with its own runtime. SYSTEM is such as win-x64.
publish_for() { dotnet publish "$2" -c Release -r "$1" --self-contained -o "$3" --tl:off -nologo -v:quiet "${@:4}" >&2; }

# make_archive SYSTEM FOLDER [OPTION...]: of the checkout that is the current directory. Prints the path of the archive.
make_archive() {
  local files status=0
  files="$(mktemp -d)"
  publish_for "$1" src/Swim.Cli "$files" -p:PublishDocumentationFile=false -p:PublishReferencesDocumentationFiles=false "${@:3}" &&
    python3 "$ROOT/eng/archive.py" "$1" "$files" "$2" || status=$?
  rm -rf "$files"
  return "$status"
}

# unpack ARCHIVE FOLDER: prints the path of the one folder that it had.
unpack() {
  local name
  name="$(basename "$1")"
  mkdir -p "$2"
  case "$name" in
    *.zip) python3 -m zipfile -e "$1" "$2" && echo "$2/${name%.zip}" ;;
    *) tar -xzf "$1" -C "$2" && echo "$2/${name%.tar.gz}" ;;
  esac
}
