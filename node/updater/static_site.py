"""Prepares a tree for the server of `static`; plugins/common/workload/static_site.conf has its settings."""
import os
import re

from .base import require
from .manifest import files_in
from .settings import Settings
from .steps import leads_through_link

PLACE = ".memories-static"
HASHED = re.compile(r"""(^|/)(_next/static|_astro|_app/immutable|_expo/static|_nuxt(?!/builds/latest))/
                      | [.-](?=\d*[a-f])(?=[a-f]*\d)[0-9a-f]{8,}(\.chunk|\.bundle)?\.\w+(\.map)?$  # webpack's
                      """, re.VERBOSE)
# That of Vite and esbuild looks like a word, so it counts only for what the build has named.
MAY_BE_HASHED = re.compile(r"(^|/)assets/[^/]+-[\w-]{8}\.\w+(\.map)?$|-[A-Z0-9]{8}\.(js|css|woff2?)(\.map)?$")


def hashed_files(site: str, shipped_names: set[str]) -> list[str]:
    found = []
    for parent, _, names in os.walk(site):
        for name in names:
            path = os.path.relpath(f"{parent}/{name}", site)
            if HASHED.search(path) or MAY_BE_HASHED.search(path) and name not in shipped_names:
                found.append(path)
    return [path for path in found if not os.path.islink(f"{site}/{path}")]


def prepare_site(tree: str, settings: Settings, former: Settings) -> None:
    """A page that a visitor has loaded before the update goes on asking for the former version's files."""
    site = os.path.normpath(f"{tree}/{settings.static}")
    require(os.path.isfile(site + "/index.html"), f"static: there is no index.html in {settings.static}"
            + " after the build" * bool(settings.build) + "; check that path, and the ignore file")
    require(not leads_through_link(tree, os.path.normpath(settings.static + "/index.html"))
            and not os.path.lexists(f"{tree}/{PLACE}"), f"static: {settings.static} is a symbolic link; use the real "
                                                        "path")
    hashed = f"{tree}/{PLACE}/hashed/"
    files = {path: f"{site}/{path}" for path in hashed_files(
        site, {os.path.basename(entry.path) for entry in files_in(settings.trees[settings.tree_name])})}
    for parent, _, names in os.walk(before := f"{former.tree}/{PLACE}/hashed") if former.static else []:
        for path in (os.path.relpath(f"{parent}/{name}", before) for name in names):
            if os.path.exists(f"{former.tree}/{PLACE}/site/{path}") and not os.path.lexists(f"{site}/{path}"):
                files[path] = f"{before}/{path}"
    os.makedirs(hashed)
    os.symlink("../" + settings.static, f"{tree}/{PLACE}/site")
    for path, source in files.items():
        os.makedirs(os.path.dirname(hashed + path), exist_ok=True)
        os.link(source, hashed + path, follow_symlinks=False)
