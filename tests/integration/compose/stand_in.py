"""A stand-in for the `docker` command, for machines without a container engine. tests/integration/compose/stand-in.sh sets it up.

The real Compose resolves the files. Only the commands and options that the tests and the manual use are supported, and others fail.
"""

import argparse
import dataclasses
import json
import os
import shutil
import signal
import subprocess
import sys

import containers
import images
from containers import Container

HEALTHY_SECONDS = 120


def compose_config(arguments, *options):
    files = [f"--file={file}" for file in arguments.file] + [f"--profile={profile}" for profile in arguments.profile]
    return subprocess.check_output([os.environ["STAND_IN_COMPOSE"], *files, "config", *options], text=True)


def resolve(arguments):
    """Returns the enabled services by name, each with its image and the files of its secrets."""
    # Compose escapes its output, so that it can be read again.
    project = json.loads(compose_config(arguments, "--format=json").replace("$$", "$"))
    for name, service in project["services"].items():
        service.setdefault("image", f"{project['name']}-{name}")
        for secret in service.get("secrets", []):
            secret["file"] = project["secrets"][secret["source"]]["file"]
    return project["services"]


def running():
    return [container for container in Container.all() if container.processes()]


def start(stopped):
    containers.publish_names([*running(), *stopped])
    for container in stopped:
        container.start()


def stop(selected, number=signal.SIGTERM):
    for container in selected:
        container.stop(number)
    containers.publish_names(running())


def up(arguments):
    services = resolve(arguments)
    containers.create_network()
    for service in services.values():
        if "build" in service and (arguments.build or not images.exists(service["image"])):
            images.build(service["image"], service["build"]["context"], service["build"].get("target"))
    selected = [Container(name) for name in services]
    changed = [container for container in selected if container.definition != services[container.name] or not container.processes()]
    for container in changed:
        print(f"{container.name} {'Recreated' if container.definition else 'Started'}")
    stop([container for container in changed if container.definition])
    for container in changed:
        container.define(services[container.name])
    start(changed)
    for container in selected if arguments.wait else []:
        if not containers.wait_until(container.is_healthy, HEALTHY_SECONDS, interval=0.5):
            sys.exit(f"{container.name} is unhealthy:\n{container.log()}")


def down(arguments):
    stop(Container.all())
    for container in Container.all():
        container.remove()
    if arguments.volumes:
        shutil.rmtree(images.STATE / "volumes")


def restart(arguments):
    stop(arguments.services)
    start(arguments.services)


def logs(arguments):
    for container in arguments.services or Container.all():
        print("".join(f"{container.name}-1  | {line}\n" for line in container.log().splitlines()), end="")


def run(arguments):
    image = images.load(arguments.image)
    image = dataclasses.replace(image, user=arguments.user or image.user, directory=arguments.workdir or image.directory)
    mounts = [word for volume in arguments.volume for word in ("--bind", *volume.split(":"))]
    os.execvp("bwrap", image.sandbox(image.entrypoint + arguments.command, ["--unshare-net", *mounts]))


def add_command(commands, name, action):
    command = commands.add_parser(name)
    command.set_defaults(action=action)
    return command


def add_compose_commands(compose):
    compose.add_argument("-f", "--file", action="append", default=[])
    compose.add_argument("--profile", action="append", default=[])
    commands = compose.add_subparsers(required=True)

    command = add_command(commands, "up", up)
    command.add_argument("-d", "--detach", action="store_true", required=True)
    command.add_argument("--build", action="store_true")
    command.add_argument("--wait", action="store_true")

    command = add_command(commands, "exec", lambda arguments: os.execvp("ip", arguments.service.command_line(arguments.command)))
    command.add_argument("service", type=Container)
    command.add_argument("command", nargs=argparse.REMAINDER)

    add_command(commands, "down", down).add_argument("--volumes", action="store_true")
    add_command(commands, "logs", logs).add_argument("services", nargs="*", type=Container)
    add_command(commands, "restart", restart).add_argument("services", nargs="+", type=Container)
    command = add_command(commands, "kill", lambda arguments: stop(arguments.services, signal.SIGKILL))
    command.add_argument("services", nargs="+", type=Container)


def main():
    parser = argparse.ArgumentParser(prog="docker", description=__doc__)
    commands = parser.add_subparsers(required=True)
    add_compose_commands(commands.add_parser("compose"))

    command = add_command(commands, "build", lambda arguments: images.build(arguments.tag, arguments.context))
    command.add_argument("-t", "--tag", required=True)
    command.add_argument("context")

    command = add_command(commands, "run", run)
    command.add_argument("--rm", action="store_true", required=True)
    command.add_argument("-u", "--user")
    command.add_argument("-v", "--volume", action="append", default=[])
    command.add_argument("-w", "--workdir")
    command.add_argument("image")
    command.add_argument("command", nargs=argparse.REMAINDER)

    arguments = parser.parse_args()
    # As in Docker, the caller's umask doesn't affect images and containers.
    os.umask(0o022)
    arguments.action(arguments)


if __name__ == "__main__":
    main()
