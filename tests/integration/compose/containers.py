"""Runs a resolved Compose service as a process in its own network namespace. All namespaces are connected to one bridge."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import images
from images import STATE

SUBNET = "10.214.0"
HOSTS_BYTES = 4096
SUPPORTED_KEYS = {
    "build", "command", "environment", "group_add", "healthcheck", "hostname", "image", "mem_limit", "ports", "read_only", "secrets",
    "stop_grace_period", "volumes",
}  # fmt: skip
# The sandbox always has a /tmp and one network, and its users have no privileges. Nothing is pulled or restarted.
IGNORED_KEYS = {"cap_drop", "init", "networks", "profiles", "pull_policy", "restart", "security_opt", "tmpfs"}


def ip(command):
    return subprocess.check_output(["ip", *command.split()], text=True)


def wait_until(condition, seconds, interval=0.05):
    """Returns whether the condition became true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(interval)
    return True


def send_signal(processes, number):
    for process in processes:
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, number)


def create_network():
    if (STATE / "hosts").exists():
        return
    ip("link add name compose type bridge")
    ip(f"address add {SUBNET}.254/24 dev compose")
    ip("link set compose up")
    (STATE / "nsswitch.conf").write_text("hosts: files\n")
    (STATE / "hosts").touch()


def publish_names(containers):
    """Makes exactly these containers resolvable. The file is overwritten in place and keeps its size, because others are reading it."""
    lines = ["127.0.0.1 localhost", *(f"{container.address} {container.name}" for container in containers), ""]
    with (STATE / "hosts").open("r+") as hosts:
        hosts.write("\n".join(lines).ljust(HOSTS_BYTES, "\n"))


class Container:
    """The container of one service. Its directory holds its address, its log and the definition that it was started with."""

    def __init__(self, name):
        self.name = name
        self.folder = STATE / "containers" / name

    @staticmethod
    def all():
        return [Container(folder.name) for folder in sorted(STATE.glob("containers/*"))]

    @property
    def address(self):
        return (self.folder / "address").read_text()

    @property
    def definition(self):
        file = self.folder / "definition.json"
        return json.loads(file.read_text()) if file.exists() else None

    def processes(self):
        return [int(word) for word in ip(f"netns pids {self.name}").split()]

    def define(self, definition):
        unsupported = {key for key, value in definition.items() if value is not None} - SUPPORTED_KEYS - IGNORED_KEYS
        if unsupported:
            sys.exit(f"{self.name}: the stand-in for Docker doesn't support {', '.join(sorted(unsupported))}.")
        if not self.folder.exists():
            self._connect()
        (self.folder / "definition.json").write_text(json.dumps(definition))

    def _connect(self):
        self.folder.mkdir(parents=True)
        number = len(Container.all())
        (self.folder / "address").write_text(f"{SUBNET}.{number}")
        ip(f"netns add {self.name}")
        ip(f"link add name veth{number} type veth peer name eth0 netns {self.name}")
        ip(f"link set veth{number} master compose up")
        ip(f"-n {self.name} address add {self.address}/24 dev eth0")
        for link in ("lo", "eth0"):
            ip(f"-n {self.name} link set {link} up")

    def command_line(self, command=None):
        """Returns the command line that runs a command in the container, by default that of its service."""
        service = self.definition
        image = images.load(service["image"])
        image.environment |= service.get("environment", {})
        if limit := service.get("mem_limit"):
            # There is no control group. This variable makes .NET size its heap as it would under that limit.
            image.environment["DOTNET_GCHeapHardLimit"] = hex(int(limit) * 3 // 4)
        options = ["--unshare-uts", "--hostname", service.get("hostname", self.name)]
        for file in ("hosts", "nsswitch.conf"):
            options += ["--ro-bind", str(STATE / file), f"/etc/{file}"]
        for volume in service.get("volumes", []):
            options += ["--bind", str(named_volume(volume["source"], Path(image.root + volume["target"]))), volume["target"]]
        options += ["--tmpfs", "/run", "--dir", "/run/secrets"]
        for secret in service.get("secrets", []):
            options += ["--ro-bind", secret["file"], os.path.join("/run/secrets", secret.get("target", secret["source"]))]
        if service.get("read_only"):
            options += ["--remount-ro", "/"]
        command = command or image.entrypoint + (service.get("command") or image.command)
        sandbox = image.sandbox(command, options, service.get("group_add", []))
        return ["ip", "netns", "exec", self.name, *sandbox]

    def start(self):
        with (self.folder / "log").open("a") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            process = subprocess.Popen(self.command_line(), **streams)
            proxies = [subprocess.Popen(self._proxy(port), **streams).pid for port in self.definition.get("ports", [])]
        (self.folder / "proxies").write_text(json.dumps(proxies))
        wait_until(lambda: self.processes() or process.poll() is not None, 10)

    def _proxy(self, port):
        return ["socat", f"TCP-LISTEN:{port['published']},bind={port['host_ip']},fork,reuseaddr", f"TCP:{self.address}:{port['target']}"]

    def stop(self, number=signal.SIGTERM):
        if self.processes():
            grace_period = int(re.fullmatch(r"(\d+)s", self.definition.get("stop_grace_period", "10s"))[1])
            send_signal(self.processes(), number)
            if not wait_until(lambda: not self.processes(), grace_period):
                sys.exit(f"{self.name} didn't stop within its grace period.")
        proxies = self.folder / "proxies"
        if proxies.exists():
            send_signal(json.loads(proxies.read_text()), signal.SIGKILL)
            proxies.unlink()

    def remove(self):
        """The network namespace and the log remain, for the next container of the service."""
        (self.folder / "definition.json").unlink(missing_ok=True)

    def is_healthy(self):
        if not self.processes():
            sys.exit(f"{self.name} has exited:\n{self.log()}")
        test = self.definition.get("healthcheck", {}).get("test")
        check = test[1:] if test else images.load(self.definition["image"]).health_check
        return not check or subprocess.run(self.command_line(check), capture_output=True, check=False).returncode == 0

    def log(self):
        return (self.folder / "log").read_text()


def named_volume(name, mount_point):
    """As in Docker, a new volume gets the owner of the directory that it is mounted on."""
    folder = STATE / "volumes" / name
    if not folder.exists():
        folder.mkdir(parents=True)
        os.chown(folder, mount_point.stat().st_uid, mount_point.stat().st_gid)
    return folder
