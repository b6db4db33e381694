"""Loads a provider and stands in for the core: struct memories_host of memories/plugin.h. It opens no connection."""

import ctypes
import json
import os
import re
from ctypes import CFUNCTYPE, POINTER, c_char_p, c_int32, c_int64, c_size_t, c_uint32, c_void_p

with open(os.path.join(os.path.dirname(__file__), "../../include/memories/plugin.h"), encoding="utf-8") as file:
    HEADER = file.read()
SLOTS = re.findall(r"\(\*(\w+)\)\(", re.search(r"^struct memories_provider_ops \{.*?^\}", HEADER, re.M | re.S)[0])
# States count up from 0, errors down from -1.
OUTCOMES = {int(number): name.lower() for pattern in (r"STATE_(\w+) +(\d+)u", r"(\w+) +\((-\d+)\)")
            for name, number in re.findall("#define MEMORIES_" + pattern, HEADER)}


def structure(*groups):
    """groups: (type, "names of fields")"""
    fields = [(name, kind) for kind, names in groups for name in names.split()]
    return type("Structure", (ctypes.Structure,), {"_fields_": fields})


# Of those that the plugin fills in, the beginning is enough.
Descriptor = structure((c_uint32 * 8, "numbers"), (c_char_p * 4, "texts"), (c_uint32, "thread_model flags"),
                       (POINTER(structure((c_uint32, "size reserved"), (c_void_p, " ".join(SLOTS)))), "ops"))
Error = structure((c_int32, "size code http_status retry_after_ms"), (c_char_p, "message where cause"))
Request = structure((c_uint32, "size timeout_ms max_response_bytes body_bytes"), (c_char_p, "method url"),
                    (POINTER(c_char_p), "headers"), (c_void_p, "body"))
Response = structure((c_int32, "size status body_bytes error_code"), (c_char_p, "body error request_id"),
                     (POINTER(c_char_p), "headers"), (c_uint32, "sent reserved"))
Operation = structure((c_uint32, "size generation attempt power_on"), (c_char_p, "key type token inputs outputs"))
# The result of each, and its arguments behind the call.
SERVICES = {
    "allocate": (c_void_p, c_size_t),
    "log": (None, c_int32, c_char_p),
    "fail": (c_int32, POINTER(Error)),
    "cancelled": (c_int32,),
    "now_ms": (c_int64,),
    "monotonic_ms": (c_int64,),
    "secret": (c_void_p, c_char_p, POINTER(c_size_t)),
    "http": (c_int32, POINTER(POINTER(Request)), c_size_t, POINTER(c_void_p)),
    "result": (c_int32, c_char_p),
    "stream": (c_int32, c_char_p, c_void_p, c_size_t),
    "operation_result": (c_int32, c_size_t, c_uint32, c_char_p, c_uint32),
    "operation_failed": (c_int32, c_size_t, POINTER(Error)),
    "progress": (None, c_size_t, c_char_p),
    "release": (None, c_void_p),
}
PROTOTYPES = {name: CFUNCTYPE(result, c_void_p, *arguments) for name, (result, *arguments) in SERVICES.items()}
Table = structure((c_uint32, "size abi_minor"), *((prototype, name) for name, prototype in PROTOTYPES.items()))


def encoded(document):
    return None if document is None else json.dumps(document).encode()


def outcome_of(error):
    return error.code, b": ".join(filter(None, (error.message, error.cause))).decode(errors="replace")


def find_provider(name):
    for directory in filter(None, os.environ.get("MEMORIES_PLUGIN_PATH", "").split(":")):
        for path in (f"{directory}/provider-{name}.so", f"{directory}/.libs/provider-{name}.so"):
            if os.path.exists(path):
                return path
    raise FileNotFoundError(f"provider-{name}.so is not in MEMORIES_PLUGIN_PATH: use a build with shared plugins")


class Host:
    def __init__(self, provider, cloud):
        """cloud: has `now_ms` and `answer`, as recorded.Cloud."""
        self.cloud, self.memory, self.answers, self.failure, self.defect = cloud, [], {}, None, None
        query = ctypes.CDLL(find_provider(provider))[f"provider_{provider}_LTX_memories_plugin_query"]
        query.restype = POINTER(Descriptor)
        self.slots = query().contents.ops.contents
        self.table = Table(ctypes.sizeof(Table), 2, *(kind(self.service(name)) for name, kind in PROTOTYPES.items()))
        self.handle = ctypes.addressof(self.table)  # of every call: plugins only hand it back
        self.invoke("init", ctypes.byref(self.table), self.handle)

    def service(self, name):
        """One without a method does nothing. An exception can't pass through C, so it waits for the slot's end."""
        def serve(_, *arguments):
            try:
                return getattr(self, name)(*arguments) if hasattr(self, name) else 0
            except Exception as defect:
                self.defect = defect
                return -1
        return serve

    def invoke(self, slot, *arguments):
        """(code, message)"""
        self.memory, self.answers, self.failure = [], {}, None
        code = CFUNCTYPE(c_int32, *[c_void_p] * len(arguments))(getattr(self.slots, slot))(*arguments)
        if self.defect:
            raise self.defect
        return code, self.failure[1] if self.failure else ""

    def open(self, request):
        """(instance, (code, message))"""
        instance = c_void_p()
        outcome = self.invoke("open", self.handle, encoded(request), ctypes.byref(instance))
        return instance.value, outcome

    def call(self, slot, instance, request):
        """[(code or state, message)]: of each operation, or of the slot if it takes a document."""
        if not isinstance(request, list):
            return [self.invoke(slot, instance, self.handle, encoded(request))]
        operations = [Operation(ctypes.sizeof(Operation), one["generation"], one["attempt"], one["power_on"],
                                *(None if one[name] is None else one[name].encode()
                                  for name in ("key", "type", "idempotency_key")),
                                encoded(one.get("inputs")), encoded(one.get("outputs"))) for one in request]
        pointers = (c_void_p * len(operations))(*map(ctypes.addressof, operations))
        whole = self.invoke(slot, instance, self.handle, pointers, len(operations))
        return [self.answers.get(index, whole) for index in range(len(operations))]

    def keep(self, value):
        self.memory.append(value)
        return ctypes.addressof(value)

    # ---- Services ----

    def allocate(self, count):
        return self.keep(ctypes.create_string_buffer(count + 1))

    def fail(self, error):
        self.failure = self.failure or outcome_of(error.contents)
        return error.contents.code

    def now_ms(self):
        return self.cloud.now_ms

    monotonic_ms = now_ms

    def secret(self, reference, count):
        if count:
            count[0] = len(reference)
        return self.keep(ctypes.create_string_buffer(reference))

    def http(self, requests, count, responses):
        for index in range(count):
            request, headers = requests[index].contents, []
            while request.headers and request.headers[len(headers)]:
                headers.append(request.headers[len(headers)].decode().partition(": ")[::2])
            reply = self.cloud.answer(request.method.decode(), request.url.decode(), dict(headers),
                                      ctypes.string_at(request.body, request.body_bytes).decode())
            lines, body = [f"{name}: {value}".encode() for name, value in reply.headers.items()], reply.body.encode()
            responses[index] = self.keep(Response(
                ctypes.sizeof(Response), reply.status, len(body), reply.error_code, body,
                None if reply.status else b"the report has no reply", None, (c_char_p * (len(lines) + 1))(*lines),
                reply.sent))
        return 0

    def operation_result(self, index, state, *_):
        self.answers[index] = state, ""
        return 0

    def operation_failed(self, index, error):
        self.answers[index] = outcome_of(error.contents)
        return 0
