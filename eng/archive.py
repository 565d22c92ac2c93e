"""Packs a published swim into an archive with the licences of all that is in it: archive.py SYSTEM FILES FOLDER.

Runs in the root of a checkout, after the publish. Prints the path of the archive. All files get the time of the last commit, and no owner.
"""

import gzip
import json
import shutil
import subprocess
import sys
import tarfile
import time
import zipfile
from pathlib import Path
from xml.etree import ElementTree

RUNTIME = "runtimepack."


def package_folder(name: str, version: str) -> Path:
    folders = json.loads(Path("src/Swim.Cli/obj/project.assets.json").read_text(encoding="utf-8"))["packageFolders"]
    return next(path for folder in folders if (path := Path(folder, name.lower(), version)).is_dir())


def notice_of(name: str, version: str) -> str:
    """What the package says of its authors and terms, and the files that it has on them."""
    folder = package_folder(name, version)
    spec = ElementTree.parse(folder / f"{name.lower()}.nuspec")
    lines = [f"== {name} {version}"]
    for field in ("authors", "copyright", "license", "licenseUrl", "projectUrl"):
        if text := spec.findtext(f".//{{*}}{field}"):
            lines.append(f"{field}: {text}")
    for file in sorted(folder.iterdir()):
        if file.is_file() and file.name.upper().startswith(("LICENSE", "NOTICE", "THIRD-PARTY-NOTICES")):
            lines.append("\n" + file.read_text(encoding="utf-8-sig", errors="replace"))
    return "\n".join(lines) + "\n\n"


def add_licences(files: Path, libraries: dict[str, dict[str, str]]) -> None:
    others = [key.removeprefix(RUNTIME).split("/") for key, library in libraries.items() if library["type"] != "project"]
    (files / "THIRD-PARTY-NOTICES").write_text("".join(notice_of(name, version) for name, version in sorted(others)), encoding="utf-8")
    shutil.copy("LICENSE", files)
    shutil.copy("src/Swim.Cli/README.md", files)


def write_zip(archive: Path, members: dict[str, Path], seconds: int) -> None:
    with zipfile.ZipFile(archive, "w") as packed:
        for name, file in members.items():
            entry = zipfile.ZipInfo(name, time.gmtime(seconds)[:6])
            entry.external_attr = 0o100644 << 16
            packed.writestr(entry, file.read_bytes(), zipfile.ZIP_DEFLATED)


def write_tar(archive: Path, members: dict[str, Path], seconds: int) -> None:
    with gzip.GzipFile(archive, "wb", compresslevel=6, mtime=seconds) as stream, tarfile.TarFile(fileobj=stream, mode="w") as packed:
        for name, file in members.items():
            entry = tarfile.TarInfo(name)
            entry.size = file.stat().st_size
            entry.mtime = seconds
            entry.mode = 0o755 if file.name in ("swim", "createdump") else 0o644
            with file.open("rb") as content:
                packed.addfile(entry, content)


def main(system: str, files: Path, folder: Path) -> None:
    libraries = json.loads((files / "swim.deps.json").read_text(encoding="utf-8"))["libraries"]
    version = next(key.removeprefix("swim/") for key in libraries if key.startswith("swim/"))
    add_licences(files, libraries)
    top = f"swim-{version}-{system}"
    members = {f"{top}/{file.relative_to(files)}": file for file in sorted(files.rglob("*")) if file.is_file()}
    seconds = int(subprocess.check_output(["git", "log", "-1", "--format=%ct"]))
    write, ending = (write_zip, "zip") if system.startswith("win-") else (write_tar, "tar.gz")
    folder.mkdir(parents=True, exist_ok=True)
    archive = folder / f"{top}.{ending}"
    write(archive, members, seconds)
    print(archive)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
