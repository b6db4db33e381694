/*
 * bucket.c - the slot `objects` on a cloud's object storage, see bucket.h
 *
 * The first request of each operation goes out side by side with the others, as far as memory allows; for most that is
 * all. Large files follow one after the other.
 */
#include "plugins/common/cloud/bucket/bucket.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/bucket/exchange.h"
#include "plugins/common/cloud/slots.h"
#include "sdk/kit/http.h"

#define OPERATIONS_MAX 64
#define LIMIT_MAX 1000
#define DEFAULT_TIMEOUT_MS 30000

struct operations {
    struct bucket_operation items[OPERATIONS_MAX];
    size_t count;
    size_t download_count;
};

/* ---- The slot's request ---- */

static const struct {
    const char *name;
    enum bucket_verb verb;
    bool has_file;
} verbs[] = {
    { "create", BUCKET_CREATE, false }, { "get", BUCKET_GET, false },   { "list", BUCKET_LIST, false },
    { "delete", BUCKET_DELETE, false }, { "upload", BUCKET_PUT, true }, { "download", BUCKET_GET, true },
};

static int32_t refuse(struct memories_call *call, const char *member)
{
    return plugin_fail(call, MEMORIES_INVALID, NULL, NULL, "the object storage request has no valid field \"%s\"",
                       member);
}

static int32_t parse_operation(const struct bucket_call *bucket, struct bucket_operation *operation)
{
    size_t row = 0;
    while (row < ARRAY_COUNT(verbs) && !json_says(operation->document, "operation", verbs[row].name))
        row++;
    if (row == ARRAY_COUNT(verbs))
        return plugin_fail(bucket->call, MEMORIES_UNSUPPORTED, NULL, "upgrade the provider",
                           "the object storage request has an unknown operation");
    operation->verb = verbs[row].verb;
    /* The one object that a list asks for comes first among those whose names begin with its own. */
    const char *member = operation->verb == BUCKET_LIST && !json_get(operation->document, "name") ? "prefix" : "name";
    const char *name = json_get_string(operation->document, member);
    operation->key = name ? plugin_format(bucket->call, "%s%s", bucket->cloud->bucket.prefix, name) : NULL;
    if (!operation->key ||
        (operation->verb != BUCKET_LIST && !bucket_name_of_key(&bucket->cloud->bucket, operation->key)))
        return refuse(bucket->call, member);
    if (verbs[row].has_file && !(operation->file = json_get_string(operation->document, "file")))
        return refuse(bucket->call, "file");
    return operation->verb == BUCKET_PUT ? bucket_measure_file(bucket, operation) : MEMORIES_OK;
}

static int32_t parse_operations(const struct bucket_call *bucket, json_object *documents, json_object *results,
                                struct operations *operations)
{
    if (!documents || json_count(documents) > OPERATIONS_MAX)
        return refuse(bucket->call, "operations");
    int32_t code = results ? MEMORIES_OK : plugin_no_memory(bucket->call);
    json_each_while(documents, document, !code) {
        struct bucket_operation *operation = &operations->items[operations->count++];
        operation->document = document;
        operation->result = json_add_new_object(results);
        code = operation->result ? parse_operation(bucket, operation) : plugin_no_memory(bucket->call);
        operations->download_count += operation->file && operation->verb == BUCKET_GET;
    }
    return code;
}

/* ---- An operation's first request ---- */

/* file_bytes: how much of its file it carries. */
static int32_t ask(const struct bucket_call *bucket, const struct bucket_operation *operation, size_t file_bytes,
                   struct bucket_request *request)
{
    *request = (struct bucket_request){ .verb = operation->verb, .key = operation->key, .is_file = operation->file };
    const char *content = json_get_string(operation->document, "content");
    int64_t limit = json_get_int(operation->document, "limit", LIMIT_MAX);
    switch (operation->verb) {
    case BUCKET_CREATE:
        if (content)
            request->body =
                (const char *)plugin_base64_decode(bucket->call, content, strlen(content), 0, &request->body_bytes);
        return request->body ? MEMORIES_OK : refuse(bucket->call, "content");
    case BUCKET_PUT:
        request->body_bytes = file_bytes;
        return bucket_read_part(bucket, operation, request);
    case BUCKET_LIST:
        if (limit < 1 || limit > LIMIT_MAX)
            return refuse(bucket->call, "limit");
        request->limit = (int)limit;
        request->cursor = json_get_string(operation->document, "cursor");
        request->listed = json_set_new_array(operation->result, "objects");
        return request->listed ? MEMORIES_OK : plugin_no_memory(bucket->call);
    default:
        request->range_bytes = file_bytes;
        return MEMORIES_OK;
    }
}

static int answer_list(json_object *result, struct bucket_request *request)
{
    int64_t now_ms = request->outcome == BUCKET_DONE ? header_date_ms(&request->response) : 0;
    if (request->outcome == BUCKET_DONE && !now_ms)
        bucket_fail(request, MEMORIES_UNSUPPORTED, "the response of the storage service has no valid Date header");
    if (request->outcome != BUCKET_DONE) {
        json_object_object_del(result, "objects");
        return 0;
    }
    int failed = json_set_int(result, "now_ms", now_ms);
    return request->token && *request->token ? failed | json_set_string(result, "cursor", request->token) : failed;
}

static int32_t answer(const struct bucket_call *bucket, struct bucket_operation *operation,
                      struct bucket_request *request)
{
    if (request->range_bytes)
        return bucket_write_part(bucket, operation, request);
    int failed = 0;
    if (request->verb == BUCKET_LIST) {
        failed = answer_list(operation->result, request);
    } else if (request->verb == BUCKET_GET && request->outcome == BUCKET_DONE) {
        const char *content = plugin_base64(bucket->call, request->response.body, request->response.body_bytes, 0);
        failed = !content || json_set_string(operation->result, "content", content);
    } else if (request->verb == BUCKET_DELETE && request->outcome == BUCKET_ABSENT) {
        request->outcome = BUCKET_DONE;
    }
    return failed ? plugin_no_memory(bucket->call) : bucket_settle(bucket, operation, request);
}

/* Sends those from *next on that fit into memory together. The sizes of downloads are not known, so they share a part.
 */
static int32_t send_round(const struct bucket_call *bucket, struct operations *operations, size_t *next)
{
    struct bucket_operation *owners[OPERATIONS_MAX];
    struct bucket_request *requests = plugin_allocate(bucket->call, operations->count * sizeof *requests);
    if (!requests)
        return plugin_no_memory(bucket->call);
    size_t count = 0, room = BUCKET_ROUND_BYTES;
    int32_t code = MEMORIES_OK;
    for (; !code && *next < operations->count; ++*next) {
        struct bucket_operation *operation = &operations->items[*next];
        if (operation->bytes > (int64_t)BUCKET_PART_BYTES)
            continue;
        bool is_download = operation->file && operation->verb == BUCKET_GET;
        size_t bytes = is_download ? BUCKET_PART_BYTES / operations->download_count : (size_t)operation->bytes;
        if (bytes > room)
            break;
        room -= bytes;
        owners[count] = operation;
        code = ask(bucket, operation, bytes, &requests[count++]);
    }
    if (!code)
        code = bucket_send(bucket, requests, count);
    for (size_t i = 0; !code && i < count; i++)
        code = answer(bucket, owners[i], &requests[i]);
    return code;
}

/* ---- The slot ---- */

static int32_t carry_out(const struct bucket_call *bucket, struct operations *operations)
{
    int32_t code = MEMORIES_OK;
    for (size_t next = 0; !code && next < operations->count;) {
        const void *round = plugin_round_begin(bucket->call);
        code = send_round(bucket, operations, &next);
        plugin_round_end(bucket->call, round);
    }
    /* Once a file is given up, the others do not each wait for a bucket that is away. */
    struct bucket_request given_up = { 0 };
    array_each_while(operations->items, operations->count, operation, !code) {
        if (bucket_is_settled(operation))
            continue;
        code = given_up.error.code             ? bucket_settle(bucket, operation, &given_up)
               : operation->verb == BUCKET_PUT ? bucket_upload_parts(bucket, operation)
                                               : bucket_download_rest(bucket, operation);
        if (json_says(operation->result, "outcome", "unknown"))
            bucket_fail(&given_up, MEMORIES_TRANSIENT, json_get_string(operation->result, "cause"));
    }
    return code;
}

int32_t bucket_slot(void *instance, struct memories_call *call, const char *request)
{
    struct cloud *cloud = instance;
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of objects");
    if (!document)
        return MEMORIES_INTERNAL;
    if (!cloud->bucket.name)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "the object storage provider was opened without a storage location");
    int64_t timeout_ms = json_get_int(document, "timeout_ms", 0);
    const struct bucket_call bucket = {
        .cloud = cloud,
        .ops = cloud->ops->bucket,
        .call = call,
        .timeout_ms = timeout_ms > 0 ? (uint32_t)MIN(timeout_ms, INT32_MAX) : DEFAULT_TIMEOUT_MS,
    };
    AUTO_JSON json_object *result = json_object_new_object();
    struct operations operations = { 0 };
    int32_t code = FIRST_FAILURE(parse_operations(&bucket, json_get_array(document, "operations"),
                                                  json_set_new_array(result, "results"), &operations),
                                 carry_out(&bucket, &operations));
    for (size_t i = 0; i < operations.count; i++)
        free(operations.items[i].etag);
    return code ? code : plugin_result(call, STEAL(result));
}
