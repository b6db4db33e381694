"""The routes in the gateway's settings file, as far as a service whose versions overlap needs them."""
from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Any

from .base import Document, parse
from .layout import GATEWAY
from .settings import Check, File, Settings


@dataclass(frozen=True)
class Route:
    address: str
    port: int
    health: Check


def gateway_file(settings: Settings) -> File:
    return next(file for file in settings.files if file.service == GATEWAY)


def without_maintenance_page(settings: Settings) -> Document:
    """The document of the settings, in a form that is only for comparisons."""
    files = [{**json.loads(file.content), "maintenance": None} if file is gateway_file(settings) else file
             for file in settings.files]
    return {**settings.document, "files": files}


def changes_only_maintenance_page(current: Settings, settings: Settings) -> bool:
    if not all(any(file.service == GATEWAY for file in each.files) for each in (current, settings)):
        return False

    try:
        is_otherwise_equal = without_maintenance_page(current) == without_maintenance_page(settings)
    except ValueError:  # The gateway's first file is not JSON, and so has no page.
        return False
    return is_otherwise_equal and current.files != settings.files


def listed_in(document: Document) -> list[dict[str, Any]]:
    return [*document["routes"], *document.get("sites", {}).get("routes", [])]


def parse_route(route: Document) -> Route:
    address, _, port = route["targets"][0].rpartition(":")
    return Route(address, int(port), parse(Check, route))


def routes_of(settings: Settings) -> list[Route]:
    return list(map(parse_route, listed_in(json.loads(gateway_file(settings).content))))


def redirect(text: str, planned: int, ports: list[int], host: str) -> str:
    """The file in which the routes to the planned port lead to these ports. host: for checks that name none."""
    document = json.loads(text)
    for listed in listed_in(document):
        if (route := parse_route(listed)).port == planned:
            listed["targets"] = [f"{route.address}:{port}" for port in ports]
            listed.setdefault("check_host", host)  # The user may not know of the gateway, nor allow "localhost".
    return json.dumps(document)
