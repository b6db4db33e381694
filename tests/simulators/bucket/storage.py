"""The bucket as the JSON API of Cloud Storage shows it, with what pgBackRest and restic need beside that."""

import base64
import hashlib
import json
import os
import re
import secrets
import urllib.parse

from store import NAME, Refusal, timestamp

PATH = re.compile(r"(/upload)?/storage/v1/b/([^/]+)/o(?:/([^/]+))?")
HOSTS = "storage.googleapis.com", "oauth2.googleapis.com"
OTHER_PATHS = {"/token": "token", f"/storage/v1/b/{NAME}": "bucket"}
CHUNK_BYTES = 256 << 10
ERRORS = {"error": (503, "backendError"), "throttle": (429, "rateLimitExceeded"), "conflict": (409, "conflict"),
          "refuse": (403, "forbidden")}


def error_body(request, refusal):
    if request.action == "get":
        return refusal.message.encode()
    detail = {"message": refusal.message, "domain": "global", "reason": refusal.code}
    return json.dumps({"error": {"code": refusal.status, "message": refusal.message, "errors": [detail]}}).encode()


def unwrap(request):
    """A multipart upload has the object's description, and then its content."""
    boundary = request.headers["content-type"].partition("boundary=")[2].encode()
    description, request.body = (part.partition(b"\r\n\r\n")[2][:-2]
                                 for part in request.body.split(b"--" + boundary)[1:3])
    request.query["name"] = json.loads(description)["name"]


def classify(request):
    if request.path in OTHER_PATHS:
        request.action, request.bucket = OTHER_PATHS[request.path], NAME
        return
    if not PATH.fullmatch(request.path):  # Google's library for Go reads by the XML API
        _, request.bucket, request.key = urllib.parse.unquote(request.path).split("/", 2)
        request.action, request.query["alt"] = "get", "media"
        return
    if request.query.get("uploadType") == "multipart":
        unwrap(request)
    is_upload, request.bucket, key = PATH.fullmatch(request.path).groups()
    query = request.query
    request.key = urllib.parse.unquote(key) if key else query.get("name", query.get("prefix", ""))
    if not is_upload:
        actions = {"GET": "get", "DELETE": "delete"} if key else {"GET": "list"}
    elif "upload_id" in query:
        actions = {"PUT": "part", "DELETE": "abort"}
    elif query["uploadType"] == "resumable":
        actions = {"POST": "begin"}
    else:
        actions = {"POST": "create" if query.get("ifGenerationMatch") == "0" else "put"}
    request.action = actions[request.method]


def check(store, request):
    given, needs_none = request.headers.get("authorization"), request.action in ("token", "part")
    if given != "Bearer " + store.settings["token"] and (given or not needs_none):
        raise Refusal(401, "authError", "Invalid Credentials")
    if request.bucket != NAME:
        raise Refusal(404, "notFound", "The specified bucket does not exist.")
    if store.forbids(request):
        permission = "get" if request.action == "get" else "delete"
        raise Refusal(403, "forbidden", f"the account does not have storage.objects.{permission} access to the object")
    if request.action in ("get", "delete") and not store.has(request.key):
        raise Refusal(404, "notFound", f"No such object: {NAME}/{request.key}")
    if "upload_id" in request.query and request.query["upload_id"] not in store.uploads:
        raise Refusal(404, "notFound", "there is no such upload")


def do_token(store, request):
    """For any service account."""
    return 200, {}, json.dumps({"access_token": store.settings["token"], "token_type": "Bearer",
                                "expires_in": 3600}).encode()


def do_bucket(store, request):
    """As for roles/storage.objectUser."""
    raise Refusal(403, "forbidden", "the account does not have storage.buckets.get access to the bucket")


def describe(store, request):
    path = store.path(request.key)
    description = {"kind": "storage#object", "name": request.key, "size": str(os.path.getsize(path)),
                   "updated": timestamp(os.path.getmtime(path))}
    if "md5Hash" in request.query.get("fields", ""):
        with open(path, "rb") as file:
            description["md5Hash"] = base64.b64encode(hashlib.md5(file.read()).digest()).decode()
    return 200, {}, json.dumps(description).encode()


def do_put(store, request):
    if not store.publish(request.key, store.draft(request.body), request.action == "create"):
        raise Refusal(412, "conditionNotMet", "the object exists")
    return describe(store, request)


do_create = do_put


def do_get(store, request):
    return store.read(request) if request.query.get("alt") == "media" else describe(store, request)


def do_delete(store, request):
    store.delete(request.key)
    return 204, {}, b""


def do_list(store, request):
    rows, cursor = store.page(request.key, int(request.query.get("maxResults", 1000)), request.query.get("pageToken"))
    folders = {key: key[:end + 1] for key, _, _ in rows
               if request.query.get("delimiter") and (end := key.find("/", len(request.key))) >= 0}
    page = {"kind": "storage#objects", "nextPageToken": cursor, "prefixes": sorted({*folders.values()}),
            "items": [{"name": key, "size": str(size), "timeCreated": created, "updated": created}
                      for key, size, created in rows if key not in folders]}
    return 200, {}, json.dumps({name: value for name, value in page.items() if value}).encode()


def do_begin(store, request):
    upload = secrets.token_urlsafe(24)
    store.uploads[upload] = {"key": request.key, "began": store.now(), "draft": store.draft()}
    location = f"http://{request.headers['host']}{request.path}?{request.query_text}&upload_id={upload}"
    return 200, {"Location": location, "X-GUploader-UploadID": upload}, b""


def do_part(store, request):
    upload = store.uploads[request.query["upload_id"]]
    if upload.get("is_finished"):
        return describe(store, request)
    numbers = re.fullmatch(r"bytes (\d+)-(\d+)/(\d+|\*)", request.headers["content-range"]).groups()
    first, last, size = (float("inf") if number == "*" else int(number) for number in numbers)
    is_aligned = last + 1 == size or (last + 1) % CHUNK_BYTES == 0
    with open(upload["draft"], "ab") as file:
        if first > file.tell() or last + 1 - first != int(request.headers["content-length"]) or not is_aligned:
            raise Refusal(400, "invalid", "the range does not fit")
        file.write(request.body[file.tell() - first:])
        kept = file.tell()
    if kept < size:
        return 308, {"Range": f"bytes=0-{kept - 1}"}, b""
    upload["is_finished"] = store.publish(upload["key"], upload["draft"])
    return describe(store, request)


def do_abort(store, request):
    upload = store.uploads.pop(request.query["upload_id"])
    if not upload.get("is_finished"):
        os.remove(upload["draft"])
    return 499, {}, b""
