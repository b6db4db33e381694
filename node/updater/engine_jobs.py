"""On a swarm's builder: the containers of jobs and of `memories run`, made from the swarm's definition of a service.

So they have the image and the variables of the version that serves, and never run ahead of its release command.
"""
from __future__ import annotations

import base64
import json
import os
import re
import time
from contextlib import suppress
from typing import Iterator
from urllib.parse import quote, unquote

from .base import Document, remove, require, spawn
from .container_config import as_words
from .engine import Engine, EngineError, label_filter
from .engine_ready import pull_if_missing
from .processes import identity
from .runner import Request
from .settings import Builder, Settings

JOB_LABEL = "memories.job"  # A release waits for containers with it.
RUNNER_LABEL = "memories.runner"  # the process without which the container has to go
RELEASE_LABEL = "memories.release"  # of the service that runs a release command
VERSION_LABEL = "memories.version"  # A service gets it after the release command, and the settings before that.
SERVICE_LABEL = "com.docker.swarm.service.id"  # A backup or a restore waits for containers with it, as for tasks.
MOUNTED_FILES = "mounted"  # in the private directory; it has a directory for each runner
ENDED_STATES = "complete", "failed", "shutdown", "rejected", "orphaned", "remove"
INITS = "init", "tini", "dumb-init"  # These have to be a container's first process.
QUESTION_TIMEOUT_S = 3  # `status` waits for five seconds.
WATCH_S = 0.5


def find_service(engine: Engine, name: str) -> Document | None:
    """Docker would also take the beginning of an id."""
    service = engine.find(f"GET /services/{quote(name)}")
    return service if service and service["Spec"]["Name"] == name else None


def program_of(service: Document) -> Document:
    return dict(service["Spec"]["TaskTemplate"]["ContainerSpec"])


def service_for(builder: Builder, name: str) -> str:
    names = builder.service_names
    require(names, "the application has no service")
    require(not name or name in names, f"{name} is not a service of the application, which has: {', '.join(names)}")
    return name or names[0]


# ---- When jobs wait ----

def is_release_running(engine: Engine) -> bool:
    for service in engine.ask("GET /services?" + label_filter(RELEASE_LABEL)):
        tasks = engine.ask("GET /tasks?filters=" + quote(json.dumps({"service": [service["ID"]]})))
        if not tasks or any(task["Status"]["State"] not in ENDED_STATES for task in tasks):
            return True
    return False


def find_obstacle(builder: Builder, service: str) -> str:
    """What a job of this service has to wait for; empty if it may start."""
    engine, name = Engine(builder.socket, QUESTION_TIMEOUT_S), service_for(builder, service)
    try:
        if not (listed := find_service(engine, name)):
            return (f"the swarm currently has no service {name}, which is normal during a deployment, a backup or a "
                    "restore")
        if is_release_running(engine):
            return "the release command is running"
        if listed["Spec"].get("Labels", {}).get(VERSION_LABEL, "") != builder.version:
            return "an update has not reached the services yet"
    except EngineError as error:
        return f"can't query the swarm: {error.message}"
    return ""


# ---- A container like a task ----

def fill_template(text: str, hostname: str) -> str:
    """The templates that plugins/topologies/swarmed/services/definition.c writes."""
    values = {'{{"{{"}}': "{{", "{{.Node.Hostname}}": hostname}
    return re.sub("|".join(map(re.escape, values)), lambda match: values[match[0]], text)


def provide_image(engine: Engine, settings: Settings, name: str) -> Document:
    """No task of the service may have run on this node."""
    require("@" in name or engine.find_image(name), "this node lacks the service's image; `memories heal` copies it")
    return pull_if_missing(engine, settings, name)


def needs_init(engine: Engine, words: list[str]) -> bool:
    """A container's first process ignores the signals for which it has no handler."""
    components = [component["Name"] for component in engine.ask("GET /version").get("Components") or []]
    return "docker-init" in components and os.path.basename(words[0]) not in INITS


def define_container(engine: Engine, service: Document, image: Document, command: list[str]) -> Document:
    """Without the service's ports, health check and name in the network."""
    task, program = service["Spec"]["TaskTemplate"], program_of(service)
    hostname, limits = engine.ask("GET /info")["Name"], task.get("Resources", {}).get("Limits", {})
    entrypoint = [word for word in program.get("Command") or image["Config"].get("Entrypoint") or [] if word]
    words = [*entrypoint, *as_words(command)] if entrypoint else command

    variables = program.get("Env", [])
    mounts = [{**mount, "Target": fill_template(mount["Target"], hostname)} for mount in program.get("Mounts", [])]
    host = {"Mounts": mounts, "NetworkMode": task["Networks"][0]["Target"] if task.get("Networks") else "default",
            "Memory": limits.get("MemoryBytes", 0), "NanoCpus": limits.get("NanoCPUs", 0),
            "Init": needs_init(engine, words), "AutoRemove": True, "LogConfig": {"Type": "none"}}
    return {"Image": image["Id"], "Entrypoint": words[:1], "Cmd": words[1:], "User": program.get("User", ""),
            "WorkingDir": program.get("Dir", ""), "Env": [fill_template(line, hostname) for line in variables],
            "Healthcheck": {"Test": ["NONE"]}, "HostConfig": host}


def read_files(engine: Engine, builder: Builder, service: Document) -> Iterator[tuple[Document, bytes]]:
    """Each reference with its content. Docker never returns that of a secret, so the settings have a copy."""
    name, program = service["Spec"]["Name"], program_of(service)
    for config in program.get("Configs", []):
        yield config["File"], base64.b64decode(engine.ask(f"GET /configs/{config['ConfigID']}")["Spec"]["Data"])

    shipped = next(each for each in builder.services if each["name"] == name).get("secrets", [])
    contents = {secret["path"]: secret["content"] for secret in shipped}
    for file in (secret["File"] for secret in program.get("Secrets", [])):
        require(file["Name"] in contents, f"the secret file {file['Name']} of {name} is being removed; try again "
                                          "when the update has finished")
        yield file, contents[file["Name"]].encode()


def files_directory(owner: str) -> str:
    return os.path.abspath(f"{MOUNTED_FILES}/{quote(owner, safe='')}")


def write_mounted_file(source: str, file: Document, content: bytes) -> Document:
    """Returns its mount. A file that is written into the container would stay in a volume above its path."""
    os.makedirs(os.path.dirname(source), mode=0o700, exist_ok=True)
    with open(source, "wb") as stream:
        stream.write(content)
    os.chown(source, int(file["UID"]), int(file["GID"]))
    os.chmod(source, file["Mode"])

    return {"Type": "bind", "Source": source, "Target": os.path.join("/run/secrets", file["Name"]), "ReadOnly": True}


def create_container(settings: Settings, request: Request, runner: int) -> tuple[str, str]:
    """Returns its id, and the name of the service if it has a volume of that. It goes when the process `runner` has."""
    builder, job = settings.engine, settings.jobs.get(request.job)
    assert builder
    engine, name = Engine(builder.socket), service_for(builder, (job or request).service)
    service = find_service(engine, name)
    require(service, f"the swarm currently has no service {name}; try again when the deployment, backup or restore "
                     "has finished")
    assert service

    image = provide_image(engine, settings, program_of(service)["Image"])
    definition = dict(define_container(engine, service, image, (job or request).command))
    has_volume = any(mount["Type"] == "volume" for mount in definition["HostConfig"]["Mounts"])
    owner = json.dumps([runner, identity(runner)])
    definition["Labels"] = {RUNNER_LABEL: owner, SERVICE_LABEL: service["ID"], **({JOB_LABEL: job.name} if job else {})}
    if not job:
        definition.update(OpenStdin=True, StdinOnce=True, Tty=bool(request.terminal_type))
        definition["Env"] += [f"TERM={request.terminal_type}"] * bool(request.terminal_type)

    try:
        for index, (file, content) in enumerate(read_files(engine, builder, service)):
            mount = write_mounted_file(f"{files_directory(owner)}/{index}", file, content)
            definition["HostConfig"]["Mounts"].append(mount)
    finally:
        spawn(remove_files_after_runner, owner)

    container = engine.create_container(f"memories-job-{job.name}" if job else f"memories-run-{runner}", definition)
    spawn(remove_after_runner, engine, container, owner)
    return container, name if has_volume else ""


# ---- What a runner leaves behind ----

def await_runner(owner: str) -> None:
    pid, known = json.loads(owner)
    while known and identity(pid) == known:
        time.sleep(WATCH_S)


def remove_files_after_runner(owner: str) -> None:
    await_runner(owner)
    remove(files_directory(owner))


def remove_after_runner(engine: Engine, container: str, owner: str) -> None:
    await_runner(owner)
    while True:
        with suppress(EngineError):
            return engine.remove_container(container)
        time.sleep(WATCH_S)


def adopt_containers(builder: Builder) -> None:
    """At the receiver's start, which may come before the engine's."""
    with suppress(FileNotFoundError):
        for name in os.listdir(MOUNTED_FILES):
            spawn(remove_files_after_runner, unquote(name))

    engine = Engine(builder.socket)
    while True:
        with suppress(EngineError):
            for container in engine.ask("GET /containers/json?all=1&" + label_filter(RUNNER_LABEL)):
                spawn(remove_after_runner, engine, container["Id"], container["Labels"][RUNNER_LABEL])
            return
        time.sleep(WATCH_S)
