"""Which call of which service a request is."""

import re
import types
import urllib.parse

import compute

P, L, N = "projects/(?P<project>[^/]+)", "/locations/(?P<location>[^/]+)", "(?P<name>[^/:]+)"
_COLLECTION = (("GET", "", "list"), ("POST", "", "create"), ("GET", "/" + N, "get"), ("DELETE", "/" + N, "delete"),
               ("PATCH", "/" + N, "patch"))


def _collection(service, path, name, *more):
    return [(service, method, path + rest, f"{name}.{verb}") for method, rest, verb in _COLLECTION + more]


# (service, method, path, action), for all but compute
ROUTES = [(service, method, re.compile(path), action) for service, method, path, action in (
    *_collection("iam", f"v1/{P}/serviceAccounts", "serviceAccounts"),
    ("cloudresourcemanager", "GET", f"v1/{P}", "projects.get"),
    *(("cloudresourcemanager", "POST", f"v1/{P}:{verb}", f"projects.{verb}")
      for verb in ("getIamPolicy", "setIamPolicy", "testIamPermissions")),
    ("serviceusage", "GET", f"v1/{P}/services", "services.list"),
    ("serviceusage", "GET", f"v1/{P}/services/{N}", "services.get"),
    ("serviceusage", "POST", f"v1/{P}/services/{N}:enable", "services.enable"),
    ("serviceusage", "POST", f"v1/{P}/services:batchEnable", "services.batchEnable"),
    ("serviceusage", "GET", f"v1/operations/{N}", "operations.get"),
    *_collection("logging", f"v2/{P}{L}/buckets", "buckets", ("POST", f"/{N}:undelete", "undelete")),
    *_collection("logging", f"v2/{P}/sinks", "sinks", ("PUT", f"/{N}", "update")),
    ("logging", "POST", "v2/entries:list", "entries.list"),
    ("logging", "POST", "v2/entries:write", "entries.write"),
    *_collection("monitoring", f"v3/{P}/alertPolicies", "alertPolicies"),
    *_collection("monitoring", f"v3/{P}/notificationChannels", "notificationChannels"),
    ("monitoring", "GET", f"v3/{P}/timeSeries", "timeSeries.list"),
    ("oauth2", "GET", "(oauth2/)?v[123]/userinfo", "userinfo.get"),
    ("oauth2", "POST", "(oauth2/)?v[123]/tokeninfo", "tokeninfo"),
)]


def read(method, url):
    """What a request asks for, as far as its first line tells, or None."""
    path, _, query = url.partition("?")
    path, many = urllib.parse.unquote(path.strip("/")), urllib.parse.parse_qs(query, keep_blank_values=True)
    call = {"query": {name: values[-1] for name, values in many.items()}, "many": many, "path": path, "scope": "global",
            "project": None, "location": "global", "name": None, "collection": None}
    match = re.fullmatch(r"compute/v1/(projects/([^/]+)(?:/(.+))?)", path)
    if match:
        found = compute.route(method, match.group(3) or "")
        call.update(service="compute", path=match.group(1), project=match.group(2), **(found or {}))
        return types.SimpleNamespace(**call) if found else None
    for service, wanted, pattern, action in ROUTES:
        match = wanted == method and pattern.fullmatch(path)
        if match:
            call.update(service=service, action=action, verb=action.rpartition(".")[2], **match.groupdict())
            return types.SimpleNamespace(**call)
    return None
