"""On a swarm's builder: builds or pulls the workload's images unless the engine has them, and checks them."""
from __future__ import annotations

import json
import os
import tarfile
from functools import partial

from .base import Document, Refusal, Tell, remove
from .engine import Engine, EngineError
from .engine_kept import add_links, add_missing_places
from .engine_ready import ReadyImages, pin_port
from .engine_volumes import describe_lost_volumes, give_volume
from .entry import IMAGE
from .host_image import DIGESTS_FILE, make_host_image
from .layers import Layer, load_image, read_file
from .layout import IMAGE_DATA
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
        raise Refusal(422, f"podman did not save a usable image: {error}; build the image again with --rebuild")


def load_with_links(engine: Engine, builder: Builder, config: Document, layers: list[Layer]) -> None:
    """The image gets its name last, so that a name always stands for a complete one."""
    program = config.get("config") or {}
    without_volumes = {**config, "config": {**program, "Volumes": None}}
    image = load_image(engine, builder.image, without_volumes, layers, is_named=False)
    try:
        add_links(engine, builder, image, program)
    except Exception:
        engine.remove_image(image)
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

    remove(settings.tree)
    remove(archive)  # The engine and podman's cache have its layers.


def check_images(builder: Builder, engine: Engine, ready: ReadyImages, tell: Tell) -> Document | None:
    """Returns the image of the services that mount the workload's volume, if this node knows it."""
    built = engine.find_image(builder.image) if builder.image else None
    writer = built
    for service in builder.services:
        if not (name := service.get("image")):
            continue

        tell(f"the image of {service['name']}")
        image = built if built and name == builder.image else ready.provide(name)
        if problem := describe_lost_volumes(builder, service, image["Config"].get("Volumes")):
            raise Refusal(422, problem)

        pin_port(ready.node, ready.settings, service, image)
        if not writer and IMAGE_DATA in service.get("covered", []):
            writer = image
    return writer


def provide_images(node: Node, settings: Settings, system: str, occasion: Occasion, tell: Tell) -> None:
    builder = settings.engine
    if not builder or not (builder.image or any("image" in service for service in builder.services)):
        return

    engine = Engine(builder.socket)
    engine.await_start()
    if builder.image and not engine.find_image(builder.image):
        build_and_load(node, settings, engine, system, occasion, tell)

    ready = ReadyImages(node, settings, engine, occasion.tools)
    try:
        writer = check_images(builder, engine, ready, tell)
    except Refusal:
        ready.discard()
        raise
    ready.record()

    if builder.volume and writer:
        give_volume(node, engine, builder, writer)
        add_missing_places(engine, builder)
