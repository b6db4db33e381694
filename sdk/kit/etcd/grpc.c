/* grpc.c - requests to etcd's JSON gateway, said in gRPC, see grpc.h. The numbers are those of etcd's rpc.proto. */
#include "sdk/kit/etcd/grpc.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/http.h"

/* ---- The messages, with the fields that are in use ---- */

/* clang-format off */
#define ONE(name, number, type) { name, number, PROTOBUF_##type, false, NULL }
#define MANY(name, number, type) { name, number, PROTOBUF_##type, true, NULL }
#define MESSAGE(name, number, fields) { name, number, PROTOBUF_MESSAGE, false, fields }
#define MESSAGES(name, number, fields) { name, number, PROTOBUF_MESSAGE, true, fields }
#define FIELDS(...) (const struct protobuf_field[]){ __VA_ARGS__, { 0 } }

static const struct protobuf_field nothing[] = { { 0 } };
static const struct protobuf_field with_key[] = { ONE("key", 1, BYTES), { 0 } };
static const struct protobuf_field with_id[] = { ONE("ID", 1, NUMBER), { 0 } };
static const struct protobuf_field header[] = {
    ONE("cluster_id", 1, NUMBER), ONE("member_id", 2, NUMBER), ONE("revision", 3, NUMBER), { 0 },
};
static const struct protobuf_field with_header[] = { MESSAGE("header", 1, header), { 0 } };

static const struct protobuf_field status[] = {
    MESSAGE("header", 1, header),
    ONE("version", 2, STRING),
    ONE("dbSize", 3, NUMBER),
    ONE("leader", 4, NUMBER),
    ONE("raftIndex", 5, NUMBER),
    ONE("raftTerm", 6, NUMBER),
    ONE("raftAppliedIndex", 7, NUMBER),
    MANY("errors", 8, STRING),
    ONE("dbSizeInUse", 9, NUMBER),
    ONE("isLearner", 10, BOOL),
    { 0 },
};

static const struct protobuf_field member[] = {
    ONE("ID", 1, NUMBER),
    ONE("name", 2, STRING),
    MANY("peerURLs", 3, STRING),
    MANY("clientURLs", 4, STRING),
    ONE("isLearner", 5, BOOL),
    { 0 },
};

static const struct protobuf_field operation[3];
static const struct protobuf_field transaction[] = { MESSAGES("success", 2, operation), { 0 } };
static const struct protobuf_field operation[3] = {
    MESSAGE("request_put", 2, with_key),
    MESSAGE("request_txn", 4, transaction),
    { 0 },
};

#define SNAPSHOT_BLOB 3

static const struct method {
    const char *path; /* of the gateway */
    const char *name;
    const struct protobuf_field *request;
    const struct protobuf_field *response;
} methods[] = {
    { "/v3/auth/role/add", "Auth/RoleAdd", FIELDS(ONE("name", 1, STRING)), nothing },
    { "/v3/auth/role/list", "Auth/RoleList", nothing, FIELDS(MANY("roles", 2, STRING)) },
    { "/v3/auth/user/list", "Auth/UserList", nothing, nothing },
    { "/v3/cluster/member/add", "Cluster/MemberAdd",
      FIELDS(MANY("peerURLs", 1, STRING), ONE("isLearner", 2, BOOL)), nothing },
    { "/v3/cluster/member/list", "Cluster/MemberList", nothing, FIELDS(MESSAGES("members", 2, member)) },
    { "/v3/cluster/member/promote", "Cluster/MemberPromote", with_id, nothing },
    { "/v3/cluster/member/remove", "Cluster/MemberRemove", with_id, nothing },
    { "/v3/kv/compaction", "KV/Compact", FIELDS(ONE("revision", 1, NUMBER), ONE("physical", 2, BOOL)), nothing },
    { "/v3/kv/deleterange", "KV/DeleteRange", with_key, with_header },
    { "/v3/kv/txn", "KV/Txn", transaction, nothing },
    { "/v3/maintenance/alarm", "Maintenance/Alarm",
      FIELDS(ONE("action", 1, NUMBER), ONE("memberID", 2, NUMBER), ONE("alarm", 3, NUMBER)), nothing },
    { "/v3/maintenance/defragment", "Maintenance/Defragment", nothing, nothing },
    { "/v3/maintenance/hashkv", "Maintenance/HashKV", FIELDS(ONE("revision", 1, NUMBER)),
      FIELDS(MESSAGE("header", 1, header), ONE("hash", 2, NUMBER), ONE("compact_revision", 3, NUMBER)) },
    { "/v3/maintenance/snapshot", "Maintenance/Snapshot", nothing, nothing },
    { "/v3/maintenance/status", "Maintenance/Status", nothing, status },
    { "/v3/maintenance/transfer-leadership", "Maintenance/MoveLeader", FIELDS(ONE("targetID", 1, NUMBER)), nothing },
};
/* clang-format on */

static const struct method *find_method(const char *path)
{
    return ARRAY_FIND(methods, ARRAY_COUNT(methods), path, path);
}

/* ---- Requests ---- */

bool grpc_is_needed(const struct memories_http_response *response)
{
    return response->status == 400 && response->body && strstr(response->body, "CommonName of client");
}

int32_t grpc_translate_request(struct memories_call *call, const char *base, const char *path,
                               struct memories_http_request *request)
{
    static const char *const headers[] = { "Content-Type: application/grpc", "TE: trailers", NULL };
    const struct method *method = find_method(path);
    struct protobuf_buffer message = { 0 };
    AUTO_JSON json_object *body = json_tokener_parse(request->body);
    if (!method || !body || !protobuf_encode(&message, method->request, body))
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "the etcd request %s can't be translated to gRPC",
                           path);
    char *frame = plugin_allocate(call, GRPC_HEAD_BYTES + message.count);
    if (!frame)
        return plugin_no_memory(call);
    uint32_t length = htobe32((uint32_t)message.count);
    memcpy(frame + 1, &length, sizeof length);
    memcpy(frame + GRPC_HEAD_BYTES, message.bytes, message.count);
    request->url = plugin_format(call, "%s/etcdserverpb.%s", base, method->name);
    request->headers = headers;
    request->body = frame;
    request->body_bytes = (uint32_t)(GRPC_HEAD_BYTES + message.count);
    return MEMORIES_OK;
}

/* ---- Answers ---- */

size_t grpc_message_bytes(const unsigned char *head)
{
    uint32_t length;
    memcpy(&length, head + 1, sizeof length);
    return be32toh(length);
}

bool grpc_snapshot_piece(struct protobuf_bytes message, struct protobuf_bytes *piece)
{
    return protobuf_find(message, SNAPSHOT_BLOB, piece);
}

/* etcd has several codes for a user that it does not know or admit, so its words count. */
static int32_t http_status_of(long code, const char *words)
{
    enum { NOT_FOUND = 5, FAILED_PRECONDITION = 9, UNAVAILABLE = 14 };
    static const char *const refusals[] = { "auth: permission denied", "auth: user not found",
                                            "etcdserver: permission denied", "etcdserver: user name not found" };
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        if (!strcmp(words, refusals[i]))
            return GRPC_DENIED;
    return code == NOT_FOUND ? 404 : code == FAILED_PRECONDITION ? 412 : code == UNAVAILABLE ? 503 : 400;
}

/* An answer that was streamed has no body. NULL: it is damaged. */
static json_object *read_body(const struct method *method, const struct memories_http_response *response)
{
    const unsigned char *bytes = (const unsigned char *)response->body;
    size_t count = response->body_bytes;
    if (!count)
        return json_object_new_object();
    if (count < GRPC_HEAD_BYTES || bytes[0] || grpc_message_bytes(bytes) != count - GRPC_HEAD_BYTES)
        return NULL;
    return protobuf_decode(method->response,
                           (struct protobuf_bytes){ bytes + GRPC_HEAD_BYTES, count - GRPC_HEAD_BYTES });
}

int32_t grpc_translate_response(struct memories_call *call, const char *path,
                                const struct memories_http_response **response)
{
    if ((*response)->status != 200)
        return MEMORIES_OK;
    struct memories_http_response *translated = plugin_allocate(call, sizeof *translated);
    if (!translated)
        return plugin_no_memory(call);
    const char *code = header_find(*response, "grpc-status"), *words = header_find(*response, "grpc-message");
    AUTO_JSON json_object *body = code && !strcmp(code, "0") ? read_body(find_method(path), *response) : NULL;
    *translated = (struct memories_http_response){ .size = sizeof *translated, .status = 200 };
    if (!body) {
        words = words ? words : "the response is not a gRPC response";
        translated->status = http_status_of(code ? strtol(code, NULL, 10) : 0, words);
        body = json_object_new_object();
        if (json_set_string(body, "error", words))
            return plugin_no_memory(call);
    }
    translated->body = plugin_copy(call, json_object_to_json_string(body));
    if (!translated->body)
        return plugin_no_memory(call);
    translated->body_bytes = (uint32_t)strlen(translated->body);
    *response = translated;
    return MEMORIES_OK;
}
