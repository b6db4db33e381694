"""What settings mean on this node: the files, and the program of each service."""
import hashlib
import json
import os
import re
import sys
from typing import Any

from .node import (ADVERTISED, APP, CONFIGURATION, DATA, DATABASE, DATABASE_SOCKETS, GATEWAY, LOG, SHIPPING, TREES,
                   control_directory, database_sockets, digest_of, require, state)
from .store import checked, entries


def bundles_of(settings: Any) -> list[str]:
    references = [file.get("source") for file in settings.get("files", [])]
    return sorted({*trees_of(settings).values(), *(checked(reference[7:]) for reference in references if reference)})


def trees_of(settings: Any) -> dict[str, str]:
    """The bundles that lie in TREES, by the names that they have there."""
    trees = {reference[7:]: checked(reference[7:]) for reference in settings.get("trees", [])}
    if settings.get("directory"):
        trees[directory_of(settings)] = checked(settings["directory"][7:])
    return trees


def version_of(settings: Any) -> list[str]:
    """Its bundles and trees."""
    return sorted({*bundles_of(settings), *trees_of(settings)})


def directory_of(settings: Any) -> Any:
    """The name of the tree of `directory`, or an empty string. Another build of the same files gets another tree."""
    digest = settings.get("directory", "")[7:]
    if "build" not in settings:
        return digest
    return digest_of([digest, *map(settings["build"].get, ("language", "command", "inputs", "outputs", "environment"))])


def search_path(build: Any, top: str, variables: Any) -> str:
    """PATH, with the programs that a build has made in `top` first."""
    places = {"python": [".venv/bin"], "node": ["node_modules/.bin"]}.get(build.get("language"), [])
    for output in (os.path.normpath(path) for path in build.get("outputs", [])):
        places.append(output + ("/.bin" if os.path.basename(output) == "node_modules" else "/bin"))
    if "command" in build:
        places.append("bin")
    return ":".join([*(f"{top}/{place}" for place in places), {"PATH": os.defpath, **os.environ, **variables}["PATH"]])


def tree_of(settings: Any) -> str:
    return f"{TREES}{directory_of(settings)}"


def expand(value: Any, settings: Any, tree: str = "") -> Any:
    """Replaces the specifiers in all strings of a value. tree: another place for %p."""
    if isinstance(value, list):
        return [expand(item, settings, tree) for item in value]
    if isinstance(value, dict):
        return {name: expand(item, settings, tree) for name, item in value.items()}
    if isinstance(value, str):
        value = value.replace("%d" + DATABASE_SOCKETS, database_sockets())
    places = dict(zip("cdlrp%", (CONFIGURATION, DATA, LOG, ADVERTISED, tree or tree_of(settings), "%")))
    return re.sub("%([cdlrp%])", lambda match: places[match[1]], value) if isinstance(value, str) else value


def ports_in_turn(settings: Any) -> Any:
    """Those of the service that overlaps: first the one that serves."""
    ports = settings["overlap"]["ports"]
    return ports[::-1] if state["slot"] else ports


def gateway_file(settings: Any) -> Any:
    return next(file for file in expand(settings["files"], settings) if file.get("service") == GATEWAY)


def routes_in(document: Any) -> list[Any]:
    return [*document["routes"], *document.get("sites", {}).get("routes", [])]


def routes_of(settings: Any) -> list[Any]:
    return routes_in(json.loads(gateway_file(settings)["content"]))


def lead_to_slots(text: str, settings: Any, slots: int) -> str:
    """The gateway's routes come with the first port. They get the one that serves, or both."""
    document = json.loads(text)
    for route in routes_in(document):
        address, _, planned = route["targets"][0].rpartition(":")
        if int(planned) == settings["overlap"]["ports"][0]:
            route["targets"] = [f"{address}:{port}" for port in ports_in_turn(settings)[:slots]]
            route.setdefault("check_host", ADVERTISED)  # The user may not know of the gateway, nor allow "localhost".
    return json.dumps(document)


def files_of(settings: Any, slots: int = 1) -> dict[str, Any]:
    """The digest, mode, text and service of each file by its path. The digest of one without a text names an object."""
    files = {}
    for file in expand(settings.get("files", []), settings):
        path, text = os.path.normpath(file["path"]), file.get("content", "")
        if "overlap" in settings and file.get("service") == GATEWAY and file == gateway_file(settings):
            text = lead_to_slots(text, settings, slots)
        digest, mode = hashlib.sha256(text.encode()).hexdigest(), "644"
        require(not f"{path}/".startswith((SHIPPING + "/", APP + "/")), f"{path} is reserved for shipped files")
        if "source" in file:
            kind, name, *rest = next(entries(file["source"][7:]))
            require(name == ".", f"the source of {path} is not a file")
            digest, mode, text = rest[1], "755" if kind == "program" else mode, None
        files[path] = [digest, int(file.get("mode", mode), 8) & 0o777, text, file.get("service", "")]
    return files


def programs_of(settings: Any) -> dict[str, Any]:
    """The services by their names, each with two more members.

    `stamp` changes with all that the program has to be restarted for. `tree` is the name of the tree that it uses.
    """
    files, directory = files_of(settings), directory_of(settings)
    files = {path: file[:3] for path, file in files.items() if file[3] != GATEWAY}
    files[APP] = [directory, 0, TREES + directory]
    programs = {program["name"]: program for program in expand(settings.get("services", []), settings)}
    texts = {name: "\0".join([*program["command"], *program.setdefault("environment", {}).values(),
                              program.get("directory", "")])
             for name, program in programs.items()}
    named = {name: {path: file for path, file in files.items() if re.search(re.escape(path) + r"(?![\w.-])", text)}
             for name, text in texts.items()}
    common = {path: file for path, file in files.items()
              if path != APP and all(path not in own for own in named.values())}
    for name, program in programs.items():
        program["tree"] = directory if directory in texts[name] + json.dumps(named[name]) else ""
    is_installed = not any(program["tree"] for program in programs.values())  # by commands, for whichever program
    for name, program in programs.items():
        done = state["done" if program["tree"] or is_installed else "done_for_all"]
        program["stamp"] = digest_of([program["command"], program["environment"], named[name], common, done])
        if "directory" in program:
            program["stamp"] = digest_of([program["stamp"], program["directory"]])
        if program["tree"] and state["migrations"]:
            program["stamp"] = digest_of([program["stamp"], state["migrations"]])
        if program["tree"] and "build" in settings:
            program["environment"]["PATH"] = search_path(settings["build"], tree_of(settings), program["environment"])
    if DATABASE in programs:  # Nothing of the application concerns it.
        programs[DATABASE]["stamp"] = DATABASE
    if "overlap" in settings:
        program = programs[settings["overlap"]["service"]]
        program.update(stamp=digest_of([program["stamp"], settings["overlap"]["ports"]]), ports=ports_in_turn(settings))
        program["environment"]["PORT"] = str(program["ports"][0])
    if GATEWAY in programs:  # It follows its files itself, and nobody would hold the requests during its restart.
        # Only a balancer that comes or goes needs other options, and changes the clients' address anyway.
        programs[GATEWAY]["stamp"] = GATEWAY + ("-direct" if settings.get("has_direct_gateway") else "")
        programs[GATEWAY]["command"] += ["--control", control_directory() + "/control"]
    return programs


def shipped(path: str, settings: Any) -> str:
    """Where a shipped program lies. Empty for others: they may be installed by a command, or be found in a PATH."""
    if f"{path}/".startswith(APP + "/"):
        path = tree_of(settings) + path[len(APP):]
    return path if path.startswith(TREES) or path in state["written"] else ""


def first_line(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.readline(256)


def check_programs(settings: Any, may_lack: bool) -> None:
    for program in [*settings["services"], settings.get("release")]:
        if program:
            check_program(expand(program["command"][0], settings), program.get("name", "release"), settings, may_lack)


def check_program(path: str, what: str, settings: Any, may_lack: bool) -> None:
    """Refuses a shipped program that no node of this kind can execute."""
    if (path := shipped(path, settings)) and (os.path.exists(path) or not may_lack):
        what = f"{what}: {path.replace(tree_of(settings), '%p')}"
        require(os.path.isfile(path), what + " does not exist; check the path and the ignore file")
        require(os.stat(path).st_mode & 0o100, what + " is not executable; use chmod +x")
        with open(path, "rb") as file, open(sys.executable, "rb") as python:
            header, own = file.read(20), python.read(20)
        if header.startswith(b"#!"):
            require(not first_line(path).endswith(b"\r\n"), what + " has the line ends of Windows; save it with LF")
            return
        require(header[:4] == b"\x7fELF", what + " is neither a program for Linux nor a script that begins with #!")
        # The last two bytes name the processor. x86-64 also runs the programs of i386.
        require(header[18:] == own[18:] or header[18:] + own[18:] == b"\3\0>\0",
                f"{what} is for another processor; build it for {os.uname().machine}")


def check_start(path: str, what: str, settings: Any, directory: str = DATA) -> None:
    """Refuses a program that lacks something at the moment of its start. Until then, a command may still bring it."""
    tree = tree_of(settings)
    if "/" in path and not os.path.exists(os.path.join(directory, path)):
        require(not os.path.isfile(os.path.join(tree, path)),
                f"{what}: there is no {path} in %d, where programs start; write %p/{os.path.normpath(path)}")
    if (path := shipped(path, settings)) and (match := re.match(rb"#![ \t]*(/\S+)", first_line(path))):
        require(os.path.exists(match[1]), f"{what}: {path.replace(tree, '%p')} begins with "
                f"#!{match[1].decode(errors='replace')}, which the node does not have")
