"""The bucket as Amazon S3 shows it, with its name in the path. It checks signatures, digests and the policy in docs."""

import base64
import calendar
import hashlib
import json
import os
import pathlib
import secrets
import time
import urllib.parse
import xml.etree.ElementTree
from xml.sax.saxutils import escape

import signature
from store import NAME, Refusal

KEY_ID, SECRET = "AKIASIMULATOR", "simulated secret"
SKEW_S = 900
PART_BYTES_MIN = 5 << 20
POLICY = json.loads((pathlib.Path(__file__).parents[3] / "docs/providers/aws-bucket-policy.json").read_text())
PERMISSIONS = {"get": "GetObject", "head": "GetObject", "list": "ListBucket", "delete": "DeleteObject",
               "abort": "AbortMultipartUpload"}
ERRORS = {"error": (500, "InternalError"), "throttle": (503, "SlowDown"),
          "conflict": (409, "ConditionalRequestConflict"), "refuse": (403, "AccessDenied")}


def elements(**members):
    return "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in members.items() if value is not None)


def document(name, content):
    return f'<?xml version="1.0" encoding="UTF-8"?>\n<{name}>{content}</{name}>'.encode()


def error_body(request, refusal):
    return document("Error", elements(Code=refusal.code, Message=refusal.message))


def classify(request):
    request.bucket, _, request.key = urllib.parse.unquote(request.path)[1:].partition("/")
    if not request.key:
        request.key = request.query.get("prefix", "")
        actions = {"GET": "list"}
    elif "uploadId" in request.query:
        actions = {"PUT": "part", "POST": "finish", "DELETE": "abort"}
    elif "uploads" in request.query:
        actions = {"POST": "begin"}
    else:
        actions = {"PUT": "create" if request.headers.get("if-none-match") == "*" else "put",
                   "GET": "get", "HEAD": "head", "DELETE": "delete"}
    request.action = actions[request.method]


def check_signature(store, request):
    headers = request.headers
    match = signature.CREDENTIAL.fullmatch(headers.get("authorization", ""))
    if not match or match[1] != KEY_ID:
        raise Refusal(403, "InvalidAccessKeyId", "no account has this access key")
    region, names, date = match[3], match[5].split(";"), headers["x-amz-date"]
    if store.settings["region"] not in (None, region):
        raise Refusal(301, "PermanentRedirect", "the bucket is elsewhere",
                      {"x-amz-bucket-region": store.settings["region"]})
    if abs(calendar.timegm(time.strptime(date, "%Y%m%dT%H%M%SZ")) - store.now()) > SKEW_S:
        raise Refusal(403, "RequestTimeTooSkewed", "the clocks differ too much")
    unsigned = {name for name in headers if name.startswith("x-amz-") or name == "host"} - set(names)
    wanted = signature.sign(SECRET, request.method, urllib.parse.unquote(request.path), request.query_text,
                            headers, names, request.body, date, region, "s3")
    if unsigned or match[6] != wanted:
        raise Refusal(403, "SignatureDoesNotMatch", "the signature is wrong")


def check(store, request):
    check_signature(store, request)
    if request.headers.get("x-amz-content-sha256") != hashlib.sha256(request.body).hexdigest():
        raise Refusal(400, "XAmzContentSHA256Mismatch", "the body has another SHA-256")
    md5 = base64.b64decode(request.headers.get("content-md5", ""))
    if request.method == "PUT" and md5 != hashlib.md5(request.body).digest():
        raise Refusal(400, "BadDigest", "the body has another MD5")
    if request.bucket != NAME:
        raise Refusal(404, "NoSuchBucket", "The specified bucket does not exist")
    permission = "s3:" + PERMISSIONS.get(request.action, "PutObject")
    if not any(permission in one["Action"] and ("/" in one["Resource"]) != ("Bucket" in permission)
               for one in POLICY["Statement"]):
        raise Refusal(403, "AccessDenied", f"no policy allows {permission}")
    if store.forbids(request):
        raise Refusal(403, "AccessDenied", f"the bucket's policy forbids this {request.action}")
    if request.action == "create" and store.settings["lacks_conditions"]:
        raise Refusal(501, "NotImplemented", "the header If-None-Match is not supported")
    if request.action == "part" and int(request.query["partNumber"]) > store.settings["parts_max"]:
        raise Refusal(400, "InvalidArgument", f"an upload has at most {store.settings['parts_max']} parts")
    if request.action in ("get", "head") and not store.has(request.key):
        raise Refusal(404, "NoSuchKey", "there is no such key")
    if "uploadId" in request.query and store.uploads.get(request.query["uploadId"], {}).get("key") != request.key:
        raise Refusal(404, "NoSuchUpload", "there is no such upload")


def do_put(store, request):
    if not store.publish(request.key, store.draft(request.body), request.action == "create"):
        raise Refusal(412, "PreconditionFailed", "the object exists")
    return 200, {"ETag": store.etag(request.key)}, b""


do_create = do_put


def do_get(store, request):
    return store.read(request)


def do_head(store, request):
    return 200, store.metadata.get(request.key, {}), b""


def do_delete(store, request):
    store.delete(request.key)
    return 204, {}, b""


def do_list(store, request):
    rows, cursor = store.page(request.key, int(request.query.get("max-keys", 1000)),
                              request.query.get("continuation-token"))
    head = elements(Name=NAME, IsTruncated="true" if cursor else "false", NextContinuationToken=cursor)
    if request.query.get("encoding-type") == "url":
        head += elements(EncodingType="url")
        rows = [(urllib.parse.quote_plus(key, "/"), *rest) for key, *rest in rows]
    return 200, {}, document("ListBucketResult", head + "".join(
        f"<Contents>{elements(Key=key, LastModified=modified, Size=size)}</Contents>" for key, size, modified in rows))


def do_begin(store, request):
    upload = "+/=" + secrets.token_hex(8)
    metadata = {name: value for name, value in request.headers.items() if name.startswith("x-amz-meta-")}
    store.uploads[upload] = {"key": request.key, "parts": {}, "metadata": metadata}
    return 200, {}, document("InitiateMultipartUploadResult", elements(UploadId=upload))


def do_part(store, request):
    etag = f'"{secrets.token_hex(16)}"'
    parts = store.uploads[request.query["uploadId"]]["parts"]
    parts[int(request.query["partNumber"]), etag] = store.draft(request.body)
    return 200, {"ETag": etag}, b""


def do_finish(store, request):
    upload = store.uploads[request.query["uploadId"]]
    named = [(int(part.findtext("{*}PartNumber")), part.findtext("{*}ETag"))
             for part in xml.etree.ElementTree.fromstring(request.body)]
    if named != sorted(named) or not set(named) <= set(upload["parts"]):
        raise Refusal(400, "InvalidPart", "a part is unknown, or out of order")
    if any(os.path.getsize(upload["parts"][part]) < PART_BYTES_MIN for part in named[:-1]):
        raise Refusal(400, "EntityTooSmall", "a part is too small")
    with open(store.draft(), "wb") as whole:
        for part in named:
            path = pathlib.Path(upload["parts"].pop(part))
            whole.write(path.read_bytes())
            path.unlink()
    store.publish(request.key, whole.name, metadata=upload["metadata"])
    do_abort(store, request)
    return 200, {}, b"  " + document("CompleteMultipartUploadResult", elements(ETag=store.etag(request.key)))


def do_abort(store, request):
    for path in store.uploads.pop(request.query["uploadId"])["parts"].values():
        os.remove(path)
    return 204, {}, b""
