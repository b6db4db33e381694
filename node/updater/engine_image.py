"""On a swarm's builder: builds the workload's image and loads it into the engine, unless that has it."""
from __future__ import annotations

import json
import os
import tarfile
from contextlib import suppress
from functools import partial

from .base import Document, Refusal, Tell, remove
from .engine import Engine, EngineError
from .engine_kept import add_links, add_missing_places, unkept_volumes, without_kept_volumes
from .entry import IMAGE
from .host_image import DIGESTS_FILE, make_host_image
from .layers import Layer, load_image, read_file
from .node import Node
from .settings import Builder, Occasion, Settings
from .trees import make_trees, tree_of


def read_document(archive: tarfile.TarFile, name: str) -> bytes:
    file = archive.extractfile(name)
    return file.read(1 << 24) if file else b""


def read_saved_image(path: str) -> tuple[Document, list[Layer]]:
    """The archive of image.sh comes from a build, so the engine gets only its content, and none of its names."""
    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW), "rb") as file, \
                tarfile.open(fileobj=file, mode="r:") as archive:
            manifest = json.loads(read_document(archive, "manifest.json"))[0]
            config = json.loads(read_document(archive, manifest["Config"]))
            members = [archive.getmember(name) for name in manifest["Layers"]]

        return config, [Layer(digest, member.size, partial(read_file, path, member.size, member.offset_data))
                        for digest, member in zip(config["rootfs"]["diff_ids"], members)]
    except (tarfile.TarError, ValueError, LookupError) as error:
        raise Refusal(422, f"podman has saved no usable image: {error}; build it again with --rebuild")


def load_with_links(engine: Engine, builder: Builder, config: Document, layers: list[Layer]) -> None:
    """The image gets its name last, so that a name always stands for a complete one."""
    program = without_kept_volumes(builder, config.get("config") or {})
    image = load_image(engine, builder.image, {**config, "config": program}, layers, is_named=False)
    try:
        add_links(engine, builder, image, program)
    except Exception:
        with suppress(EngineError):
            engine.ask(f"DELETE /images/{image}")
        raise


def load(engine: Engine, builder: Builder, config: Document, layers: list[Layer]) -> None:
    try:
        if builder.volume:
            load_with_links(engine, builder, config, layers)
        else:
            load_image(engine, builder.image, config, layers, is_named=True)
    except EngineError as error:
        remove(DIGESTS_FILE)  # In case the engine has refuted one of them.
        error.message = f"the image was built, but can't be loaded: {error.message}"
        raise


def build_and_load(node: Node, settings: Settings, engine: Engine, system: str, occasion: Occasion, tell: Tell) -> None:
    assert settings.engine
    make_trees(node, settings, system, occasion)

    tell("loading the image")
    if not settings.has_image:
        return load(engine, settings.engine, *make_host_image(node, settings))

    archive = node.layout.builds + tree_of(node, settings).builds[0]
    config, layers = read_saved_image(f"{archive}/{IMAGE}/image.tar")
    load(engine, settings.engine, config, layers)
    for path in unkept_volumes(settings.engine, config.get("config") or {}):
        node.warn(f"the image has a VOLUME at {path}, whose files each task of a swarm loses when it ends; "
                  "if they have to last, name the path in workload.keep or workload.volumes")

    remove(settings.tree)
    remove(archive)  # The engine and podman's cache have its layers.


def provide_image(node: Node, settings: Settings, system: str, occasion: Occasion, tell: Tell) -> None:
    builder = settings.engine
    if not builder or not builder.image:
        return

    engine = Engine(builder.socket)
    engine.await_start()
    if not engine.find_image(builder.image):
        build_and_load(node, settings, engine, system, occasion, tell)

    if builder.volume:
        add_missing_places(engine, builder)
