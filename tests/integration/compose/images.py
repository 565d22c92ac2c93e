"""Builds images without a container engine, and runs commands in them with bubblewrap.

An image is a directory with the files that its Dockerfile adds. This machine's system directories take the place of every base image.
"""

import dataclasses
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote

STATE = Path(os.environ["STAND_IN_STATE"])
SYSTEM_DIRECTORIES = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc", "/sys"]
# The users that the base images define.
USERS = {"node": "1000:1000"}


@dataclasses.dataclass
class Image:
    root: str
    environment: dict = dataclasses.field(default_factory=dict)
    user: str = "0:0"
    directory: str = "/"
    entrypoint: list = dataclasses.field(default_factory=list)
    command: list = dataclasses.field(default_factory=list)
    health_check: list = dataclasses.field(default_factory=list)

    def sandbox(self, command, options=(), groups=()):
        """Returns the command line that runs a command in the image. The options are those of bwrap."""
        # The runtimes may be installed outside the system directories.
        runtimes = {name: Path(shutil.which(name)).resolve().parent for name in ("dotnet", "node")}
        shared = [*SYSTEM_DIRECTORIES, str(runtimes["dotnet"]), str(runtimes["node"].parent)]
        path = ":".join([*map(str, runtimes.values()), "/usr/local/bin:/usr/bin:/bin"])
        line = ["bwrap", "--bind", self.root, "/", "--dev", "/dev", "--proc", "/proc", "--perms", "1777", "--tmpfs", "/tmp", "--clearenv"]
        # Without --dir, only root could enter the parents of a mount point, and a runtime couldn't load its libraries.
        for directory in shared:
            line += ["--dir", str(Path(directory).parent), "--ro-bind-try", directory, directory]
        for name, value in {"PATH": path, "HOME": "/", **self.environment}.items():
            line += ["--setenv", name, value]
        user, group = USERS.get(self.user, self.user).split(":")
        identity = ["setpriv", f"--reuid={user}", f"--regid={group}", f"--groups={','.join([group, *groups])}"]
        return [*line, *options, "--chdir", self.directory, "--", *identity, *command]


def folder_of(tag):
    return STATE / "images" / quote(tag, safe="")


def exists(tag):
    return (folder_of(tag) / "image.json").exists()


def load(tag):
    if not exists(tag):
        sys.exit(f"No such image: {tag}")
    return Image(**json.loads((folder_of(tag) / "image.json").read_text()))


def instructions(dockerfile, target):
    """Returns the instructions of a stage, after those of the stages that it is based on. The default stage is the last one."""
    stages, current = {}, []
    for line in dockerfile.read_text().replace("\\\n", " ").splitlines():
        word, _, rest = line.strip().partition(" ")
        if word == "FROM":
            current = stages[rest.split()[-1]] = list(stages.get(rest.split()[0], []))
        elif word and not word.startswith("#"):
            current.append((word, rest))
    return stages[target] if target else current


def build(tag, context, target=None):
    shutil.rmtree(folder_of(tag), ignore_errors=True)
    image = Image(str(folder_of(tag) / "root"))
    Path(image.root).mkdir(parents=True)
    for word, rest in instructions(Path(context, "Dockerfile"), target):
        apply(image, Path(context), word, rest)
    (folder_of(tag) / "image.json").write_text(json.dumps(dataclasses.asdict(image)))


def apply(image, context, word, rest):
    match word:
        case "RUN":
            run(image, rest)
        case "COPY":
            copy(image, context, *rest.split())
        case "ENV":
            image.environment.update(pair.split("=", 1) for pair in shlex.split(rest))
        case "WORKDIR":
            image.directory = rest
            Path(image.root + rest).mkdir(parents=True, exist_ok=True)
        case "USER":
            image.user = rest
        case "ENTRYPOINT":
            image.entrypoint = json.loads(rest)
        case "CMD":
            image.command = json.loads(rest)
        case "HEALTHCHECK":
            image.health_check = json.loads(re.split(r"\bCMD ", rest)[1])
        case "EXPOSE" | "VOLUME" | "STOPSIGNAL":
            pass
        case _:
            sys.exit(f"The stand-in for Docker doesn't support the instruction {word}.")


def run(image, script):
    """There is no network, so npm gets this process's settings and its cache."""
    settings = {name: value for name, value in os.environ.items() if name.startswith("npm_config_")}
    cache = settings["npm_config_cache"]
    builder = dataclasses.replace(image, environment=image.environment | settings)
    subprocess.run(builder.sandbox(["sh", "-c", script], ["--bind", cache, cache]), check=True)


def copy(image, context, *words):
    destination = Path(image.root + os.path.join(image.directory, words[-1]))
    destination.mkdir(parents=True, exist_ok=True)
    if words[0] == "--from=build":
        # That stage compiles Swim, which takes minutes. The caller has already built it.
        shutil.copytree(os.environ["STAND_IN_SWIM"], destination, dirs_exist_ok=True)
        return
    for pattern in words[:-1]:
        files = list(context.glob(pattern))
        if not files:
            sys.exit(f"COPY: {context} has no {pattern}")
        for file in files:
            shutil.copy(file, destination)
