"""What settings mean on this node: the files, and the program of each service."""
from __future__ import annotations

import hashlib
import json
import os
import re
import sys
from dataclasses import dataclass, replace

from .base import digest_of, members_of, parse, require
from .database import relay_port
from .entering import entry_for, key_of, text_of, with_contents
from .entry import USUAL_PATH
from .languages import LANGUAGES, TOOLS, tools_in
from .layout import CACHE, DATABASE, GATEWAY
from .manifest import entries
from .node import Node
from .processes import Program
from .routes import gateway_file, redirect
from .settings import Build, Overlap, Service, Settings, digest_in


@dataclass(frozen=True)
class PlannedFile:
    digest: str
    mode: int
    text: str | None  # None: the digest names an object
    service: str = ""


def build_variables(build: Build, top: str, own: dict[str, str], builds: bool = False) -> dict[str, str]:
    """Adds what the tools need, and a PATH with these and the programs that a build has made in `top` first."""
    places, tools = [*LANGUAGES[build.language].places] if build.language else [], tools_in(top)
    for output in (os.path.normpath(path) for path in build.outputs or []):
        places.append(output + ("/.bin" if os.path.basename(output) == "node_modules" else "/bin"))
    if build.command:
        places.append("bin")
    variables = dict.fromkeys(build.secrets or {}, "")  # Yarn fails if its settings name a variable that is not set.
    for name, directory in tools.items():
        for variable, value in {**TOOLS[name].environment, **(TOOLS[name].build_environment if builds else {})}.items():
            variables[variable] = value.replace("%p", top).replace("%t", directory)
    path = [*(f"{top}/{place}" for place in places), *(f"{tools[name]}/{TOOLS[name].place}" for name in tools)]
    if build.for_engine and "PATH" not in own:  # Of the node's programs, containers get only those of /usr.
        path.append(USUAL_PATH)
    return {**variables, **own, "PATH": ":".join([*path, {"PATH": os.defpath, **os.environ, **own}["PATH"]])}


def with_build(node: Node, settings: Settings, program: Program, is_service: bool = False,
               in_data: bool = False) -> Program:
    """The program as it runs with what was built or fetched: in its image, or with the tools."""
    if program.container or settings.has_image:
        entry = replace(entry_for(node, settings, program, in_data), is_service=is_service)
        return replace(program, entry=[sys.executable, "-I", "-S", node.layout.shipping + "/private/updater.py",
                                       "enter", json.dumps(entry, default=members_of)])
    if settings.build:
        return replace(program, environment=build_variables(settings.build, settings.tree, program.environment))
    return program


def as_command(node: Node, settings: Settings, service: Service, command: list[str], in_data: bool = False) -> Program:
    """Another command in the place of a service's program."""
    return with_build(node, settings, parse(Program, vars(service), command=command), in_data=in_data)


def shared_image(node: Node, settings: Settings, service: Service) -> str:
    """The key of the service's ready image if that is the application, as a tree is; else empty."""
    own, leaders = service.container, [each.service for each in (settings.release, settings.overlap) if each]
    sources = [container.source for name, container in settings.containers.items() if name in leaders]
    return key_of(node, settings, own) if own and own.source and (own.is_workloads or own.source in sources) else ""


def ports_in_turn(node: Node, overlap: Overlap) -> list[int]:
    """First the one that serves."""
    return overlap.ports[::-1] if node.state.slot else overlap.ports


def is_named(path: str, text: str) -> bool:
    return bool(re.search(re.escape(path) + r"(?![\w.-])", text))


def files_of(node: Node, settings: Settings, served_ports: int = 1) -> dict[str, PlannedFile]:
    """By their paths. served_ports: to how many of the two ports of a service that overlaps the gateway leads."""
    files, layout, overlap = {}, node.layout, settings.overlap
    for file in settings.files:
        path, text = os.path.normpath(file.path), file.content
        require(not f"{path}/".startswith((layout.shipping + "/", layout.app + "/")),
                f"{path} is reserved for the files that memories uploads to the node")
        if overlap and file.service == GATEWAY and file is gateway_file(settings):
            text = redirect(text, overlap.ports[0], ports_in_turn(node, overlap)[:served_ports], layout.advertised)
        planned = PlannedFile(hashlib.sha256(text.encode()).hexdigest(), 0o644, text, file.service)
        if file.source:
            entry = next(entries(digest_in(file.source)))
            require(entry.path == ".", f"the source of {path} is not a file")
            planned = PlannedFile(entry.digest, entry.mode, None, file.service)
        files[path] = replace(planned, mode=int(file.mode, 8) & 0o777) if file.mode else planned
    return files


def stamped_programs(node: Node, settings: Settings) -> dict[str, Program]:
    """A program depends on the files that it names, and on those that none names.

    A stamp has to stay the same in all releases, or a new updater would restart the programs.
    """
    app, state, tree_name = node.layout.app, node.state, settings.tree_name
    files = {path: [file.digest, file.mode, file.text]
             for path, file in files_of(node, settings).items() if file.service != GATEWAY}
    files[app] = [tree_name, 0, settings.tree]
    stamped = {name: with_contents(settings, service) for name, service in settings.services.items()}
    texts = {name: text_of(service) for name, service in stamped.items()}
    named = {name: {path: file for path, file in files.items() if is_named(path, text)} for name, text in texts.items()}
    common = {path: file for path, file in files.items()
              if path != app and all(path not in own for own in named.values())}
    trees = {name: tree_name if tree_name in text + json.dumps(named[name]) else "" for name, text in texts.items()}
    is_installed = not any(trees.values())  # by commands, for whichever program
    programs = {}
    for name, service in settings.services.items():
        done = state.done if trees[name] or is_installed else state.done_for_all
        stamp = digest_of([service.command, service.environment, named[name], common, done])
        if service.directory:
            stamp = digest_of([stamp, service.directory])
        if container := stamped[name].container:
            image = key_of(node, settings, container) if container.source else ""
            stamp = digest_of([stamp, image, json.dumps(container, default=members_of), sorted(settings.containers),
                               settings.keep if container.is_workloads else None])

        tree = shared_image(node, settings, service) if container and container.source else trees[name]
        if tree and state.migrations:
            stamp = digest_of([stamp, state.migrations])
        program = parse(Program, vars(service), stamp=stamp, tree=tree,
                        mounted_tree=tree_name if container and tree_name in text_of(service) else "")
        programs[name] = with_build(node, settings, program, is_service=True) if tree or container else program
    return programs


def programs_of(node: Node, settings: Settings) -> dict[str, Program]:
    programs = stamped_programs(node, settings)
    if database := programs.get(DATABASE):  # Only its own settings concern it.
        asked = json.loads(database.environment.get("MEMORIES_POSTGRES", "{}"))
        is_plain = set(asked) <= {"memory_divisor"} and not relay_port(database)
        programs[DATABASE] = replace(database, stamp=DATABASE if is_plain else digest_of([database.command, asked]))
    if cache := programs.get(CACHE):
        programs[CACHE] = replace(cache, stamp=digest_of([cache.command, cache.environment]))
    if overlap := settings.overlap:
        web, ports = programs[overlap.service], ports_in_turn(node, overlap)
        programs[web.name] = replace(web, stamp=digest_of([web.stamp, overlap.ports]), ports=ports,
                                     environment={**web.environment, "PORT": str(ports[0])})
    if gateway := programs.get(GATEWAY):
        # The gateway follows its files itself, and nobody would hold the requests during its restart. Only a balancer
        # that comes or goes needs other options, and changes the clients' address anyway.
        programs[GATEWAY] = replace(gateway, stamp=GATEWAY + "-direct" * settings.has_direct_gateway,
                                    command=[*gateway.command, "--control", node.layout.gateway_control + "/control"])
    return programs
