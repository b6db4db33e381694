"""The settings that the sender ships; docs/internals/shipping.md has their JSON."""
from __future__ import annotations

import re
import signal
from dataclasses import dataclass, field
from typing import Any

from .base import Document, digest_of, parse, require
from .cron import Schedule
from .entry import Container, parse_container
from .layout import DATABASE, Layout
from .passwords import Passwords


def checked(digest: str) -> str:
    require(re.fullmatch("[0-9a-f]{64}", digest), "not a SHA-256 digest", 400)
    return digest


def digest_in(reference: str) -> str:
    return checked(reference[len("bundle:"):])


@dataclass(frozen=True)
class File:
    path: str
    content: str = ""
    source: str = ""  # in place of the content: the reference of a bundle
    mode: str = ""
    service: str = ""  # whose alone it is


@dataclass(frozen=True)
class Service:
    name: str
    command: list[str]
    environment: dict[str, str] = field(default_factory=dict)
    directory: str = ""  # where it starts, if not in %d
    restart: str = "always"
    stop_signal: str = "SIGTERM"
    stop_timeout_ms: int | None = None
    stops_before: str = ""
    container: Container | None = None

    @property
    def stop_number(self) -> int:
        return signal.Signals[self.stop_signal]

    def stop_timeout_s(self, layout: Layout) -> float:
        return (5 if layout.is_local else 90) if self.stop_timeout_ms is None else self.stop_timeout_ms / 1000


@dataclass(frozen=True)
class Release:
    command: list[str]
    environment: dict[str, str] = field(default_factory=dict)
    service: str = ""
    timeout_s: int = 600
    start_period_s: int = 10


@dataclass(frozen=True)
class Build:
    """Its texts keep their specifiers, since %p is another directory for each step."""
    timeout_s: int
    language: str | None = None
    command: list[str] | None = None
    inputs: list[str] | None = None
    outputs: list[str] | None = None
    environment: dict[str, str] | None = None
    in_backups: bool = False
    dockerfile: str | None = None
    tools: dict[str, str | int] | None = None
    mirrors: dict[str, str] | None = None
    secrets: dict[str, str] | None = None
    public: dict[str, str] | None = None  # the workload's variables that frameworks put into pages
    plain: dict[str, str] | None = None  # its other variables that are no secrets
    withheld: list[str] | None = None  # the names of the rest
    target: str | None = None  # a stage of the Dockerfile
    for_containers: bool = False  # the image keeps its owners
    for_engine: bool = False  # the result goes to a swarm's engine
    rebuilt: str = ""  # as in Settings

    @property
    def follows_project(self) -> bool:
        """Python and Node.js could be built before there were `tools`, and are the distribution's without."""
        return self.tools is not None or self.language not in ("python", "node")


@dataclass(frozen=True)
class Check:
    """The members of a gateway's route, or of `overlap`, that judge a port. The defaults are HAProxy's rule."""
    check: str = ""  # a path; without one, a connection is enough
    check_host: str = ""
    proxy_protocol: bool = False
    timeout_ms: int = 5000
    passing: list[list[int]] = field(default_factory=lambda: [[200, 399]])


@dataclass(frozen=True)
class Overlap:
    service: str
    ports: list[int]
    start_timeout_s: int
    health: Check
    has_start_period: bool = False


@dataclass(frozen=True)
class Job:
    name: str
    command: list[str]
    schedule: Schedule
    catch_up_s: int
    paused: bool
    timeout_s: int = 0
    service: str = ""


@dataclass(frozen=True)
class Builder:
    """The member `engine`: this node builds for a swarm, and runs its jobs as containers."""
    socket: str
    image: str = ""  # the name of what is built
    version: str = ""  # jobs wait until their service has it as a label
    volume: str = ""  # has the data directory
    user: str = ""  # of the services with that volume, in place of the image's
    working_dir: str = ""  # likewise
    services: list[Document] = field(default_factory=list)  # the workload's; docs/internals/shipping.md has the members
    keep: list[str] = field(default_factory=list)  # that of the settings, which on such a node have none

    @property
    def service_names(self) -> list[str]:
        return [service["name"] for service in self.services]


@dataclass(frozen=True)
class Occasion:
    """What holds for one update only, and is not stored."""
    release: int | None = None
    oldest_release: int = 0
    restored_bundles: list[str] | None = None
    is_update: bool = False  # and not a rollback, or a repair
    may_lose_data: bool = False
    tools: dict[str, str] = field(default_factory=dict)  # as in State
    recovered_at_ms: int = 0  # see recovery.py
    kept_programs: list[str] = field(default_factory=list)  # see own_programs.py
    revoked_passwords: list[str] = field(default_factory=list)  # see passwords.py


@dataclass(frozen=True)
class Settings:
    """With the specifiers replaced. They are false on a node that has got none yet."""
    document: Document  # as it has come
    tree_name: str  # of `directory`, or empty
    tree: str  # its path, which is %p
    trees: dict[str, str]  # the bundles that are unpacked, by the names of their trees
    files: list[File]
    commands: list[list[str]]
    services: dict[str, Service]
    jobs: dict[str, Job]
    release: Release | None
    build: Build | None
    overlap: Overlap | None
    engine: Builder | None = None
    static: str = ""
    keep: list[str] | None = None
    registries: list[Document] = field(default_factory=list)
    rebuilt: str = ""  # tells the last `update --rebuild` from others
    jobs_wait_s: int = 0
    has_acme: bool = False
    has_direct_gateway: bool = False
    confine_jobs: bool = True  # This and the next two fields are rules, see docs/operating/defaults.md.
    isolate_root: bool = True
    repeat_release: bool = True
    is_unreadable: bool = False  # They are a later release's, and only `document` has them.

    def __bool__(self) -> bool:
        return bool(self.document)

    @property
    def has_image(self) -> bool:
        """Whether the application runs in one, and so has no files in its tree."""
        return bool(self.build and self.build.dockerfile) or self.has_contained_application

    @property
    def containers(self) -> dict[str, Container]:
        return {name: service.container for name, service in self.services.items() if service.container}

    @property
    def has_contained_application(self) -> bool:
        return any(container.is_workloads for container in self.containers.values())

    @property
    def ready_images(self) -> list[Container]:
        return [container for container in self.containers.values() if container.source]

    @property
    def runs_code(self) -> bool:
        """A static site alone needs nothing of what has built it. `commands` get no tools."""
        if self.engine:  # The image's name covers neither jobs nor services.
            return True

        own = [name for name in self.services if not name.startswith("memories-")]
        return bool(not self.static or own[1:] or self.jobs or self.release)

    @property
    def bundles(self) -> list[str]:
        return sorted({*self.trees.values(), *(digest_in(file.source) for file in self.files if file.source)})

    @property
    def version(self) -> list[str]:
        """The bundles and the trees."""
        return sorted({*self.bundles, *self.trees})

    @property
    def release_key(self) -> str:
        """What tells one run of the release command from another; a new database is empty. "": there is none."""
        database = [DATABASE] * (DATABASE in self.services)
        if not self.release:
            return ""

        container = self.containers.get(self.release.service)
        image = [container.source, self.rebuilt] if container and container.source else []
        return digest_of([self.version, self.document["release"]["command"], *database, *image])


def expand_all(value: object, layout: Layout, tree: str, passwords: Passwords | None) -> Any:
    if isinstance(value, list):
        return [expand_all(item, layout, tree, passwords) for item in value]
    if isinstance(value, dict):
        return {name: expand_all(item, layout, tree, passwords) for name, item in value.items()}
    return layout.expand(value, tree, passwords) if isinstance(value, str) else value


def parse_settings(document: Document, layout: Layout, passwords: Passwords | None = None) -> Settings:
    build = None
    if "build" in document:
        build = parse(Build, document["build"], rebuilt=document.get("rebuilt", ""), for_engine="engine" in document)

    trees = {digest: digest for digest in map(digest_in, document.get("trees", []))}
    name = bundle = digest_in(document["directory"]) if document.get("directory") else ""
    if build:  # Another build of the same files gets another tree.
        name = digest_of([bundle, build.language, build.command, build.inputs, build.outputs, build.environment])
    later = [build and build.dockerfile, build and build.tools, build and build.public, document.get("static"),
             document.get("keep") or None]
    if bundle and any(each is not None for each in later):
        name = digest_of([name, later])
    if build and (build.plain or build.target or build.for_containers or build.rebuilt):
        name = digest_of([name, build.plain, build.target, build.for_containers, build.rebuilt])
    if bundle:
        trees[name] = bundle
    expanded = expand_all(document, layout, layout.trees + name, passwords)
    overlap = expanded.get("overlap")
    engine = parse(Builder, expanded["engine"], keep=document.get("keep") or []) if "engine" in document else None
    return parse(Settings, document, document=document, tree_name=name, tree=layout.trees + name, trees=trees,
                 files=[parse(File, file) for file in expanded.get("files", [])],
                 commands=expanded.get("commands", []),
                 services={each["name"]: parse(Service, each, container=parse_container(each.get("container")))
                           for each in expanded.get("services", [])},
                 registries=expanded.get("registries", []),
                 jobs={job["name"]: parse(Job, job, schedule=parse(Schedule, job["schedule"]))
                       for job in expanded.get("jobs", [])},
                 release=parse(Release, expanded["release"]) if document.get("release") else None,
                 engine=engine, keep=None if engine else document.get("keep"),
                 build=build, overlap=overlap and parse(Overlap, overlap, health=parse(Check, overlap)))
