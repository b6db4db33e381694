/* upload.c - a file becomes an object part by part, whole or not at all, see exchange.h */
#include <errno.h>
#include <fcntl.h>
#include <openssl/rand.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/common/cloud/bucket/exchange.h"
#include "sdk/kit/http.h"

#define MIB ((int64_t)1 << 20)
#define PARTS_MAX 10000 /* Amazon S3's limit, the lowest of the three clouds */
/* Some services with S3's API take only so many. To stay within that, parts grow up to the size below. */
#define FEW_PARTS 1000
#define FEW_PARTS_BYTES_MAX (256 * MIB)
#define NOTES_FOLDER ".memories-uploads/"
#define NOTES_LISTED 100
#define ABANDONED_AFTER_MS (24 * 60 * 60 * 1000)

/* ---- The file ---- */

static int32_t fail_to_read(const struct bucket_call *bucket, const struct bucket_operation *operation, int number)
{
    return plugin_fail_errno(bucket->call, number, operation->file, NULL,
                             "can't read the local file for the upload of the object %s", operation->key);
}

int32_t bucket_measure_file(const struct bucket_call *bucket, struct bucket_operation *operation)
{
    struct stat status;
    if (stat(operation->file, &status))
        return fail_to_read(bucket, operation, errno);
    if (!S_ISREG(status.st_mode))
        return fail_to_read(bucket, operation, S_ISDIR(status.st_mode) ? EISDIR : ESPIPE);
    operation->bytes = status.st_size;
    return MEMORIES_OK;
}

int32_t bucket_read_part(const struct bucket_call *bucket, const struct bucket_operation *operation,
                         struct bucket_request *request)
{
    char *body = plugin_allocate(bucket->call, request->body_bytes + 1);
    if (!body)
        return plugin_no_memory(bucket->call);
    AUTO_FD int fd = open(operation->file, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return fail_to_read(bucket, operation, errno);
    ssize_t count = read_all_at(fd, body, request->body_bytes, (uint64_t)request->offset);
    if (count != (ssize_t)request->body_bytes)
        return fail_to_read(bucket, operation, count < 0 ? errno : ENODATA);
    request->body = body;
    return MEMORIES_OK;
}

/*
 * ---- Unfinished uploads ----
 *
 * A service does not tell which program an upload belongs to. So where they do not expire, each of ours has a note
 * while it lasts (docs/internals/formats.md), by which a later one aborts it. No upload fails for a note's sake.
 */

static struct bucket_request note_request(const struct bucket_call *bucket, enum bucket_verb verb, const char *mark)
{
    const char *key = plugin_format(bucket->call, "%s" NOTES_FOLDER "%s", bucket->cloud->bucket.prefix, mark);
    return (struct bucket_request){ .verb = verb, .key = key };
}

static int32_t send_one(const struct bucket_call *bucket, struct bucket_request *request)
{
    return request->key ? bucket_send(bucket, request, 1) : plugin_no_memory(bucket->call);
}

static int32_t write_note(const struct bucket_call *bucket, const char *key, const struct bucket_upload *upload)
{
    struct bucket_request note = note_request(bucket, BUCKET_PUT, upload->mark);
    note.body = plugin_format(bucket->call, "%s\n%s", key, upload->id);
    if (!note.key || !note.body)
        return plugin_no_memory(bucket->call);
    note.body_bytes = strlen(note.body);
    return bucket_send_patiently(bucket, &note, 1);
}

static int32_t delete_note(const struct bucket_call *bucket, const char *mark)
{
    struct bucket_request request = note_request(bucket, BUCKET_DELETE, mark);
    return bucket->ops->keeps_unfinished ? send_one(bucket, &request) : MEMORIES_OK;
}

static int32_t abort_upload(const struct bucket_call *bucket, const char *key, const char *id, const char *mark)
{
    const struct bucket_upload upload = { .id = id };
    struct bucket_request request = { .verb = BUCKET_ABORT, .key = key, .upload = &upload };
    int32_t code = send_one(bucket, &request);
    return code || request.outcome == BUCKET_FAILED ? code : delete_note(bucket, mark);
}

static int32_t abort_noted(const struct bucket_call *bucket, const char *mark)
{
    struct bucket_request note = note_request(bucket, BUCKET_GET, mark);
    int32_t code = send_one(bucket, &note);
    if (code || note.outcome != BUCKET_DONE)
        return code;
    char *id = plugin_copy(bucket->call, note.response.body);
    const char *key = strsep(&id, "\n");
    /* Without an id, a service might take the request for the deletion of the object. */
    return id && *id && bucket_name_of_key(&bucket->cloud->bucket, key) ? abort_upload(bucket, key, id, mark)
                                                                        : MEMORIES_OK;
}

static int32_t abort_abandoned(const struct bucket_call *bucket)
{
    AUTO_JSON json_object *notes = json_object_new_array();
    struct bucket_request list = note_request(bucket, BUCKET_LIST, "");
    list.limit = NOTES_LISTED;
    list.lists_all = true;
    list.listed = notes;
    int32_t code = send_one(bucket, &list);
    json_each_while(notes, note, !code && list.outcome == BUCKET_DONE) {
        const void *round = plugin_round_begin(bucket->call);
        if (header_date_ms(&list.response) - json_get_int(note, "modified_ms", 0) > ABANDONED_AFTER_MS)
            code = abort_noted(bucket, json_get_string(note, "name"));
        plugin_round_end(bucket->call, round);
    }
    return code;
}

/* ---- The upload ---- */

int64_t bucket_part_bytes(const struct bucket_ops *ops, int64_t file_bytes)
{
    int64_t for_few = howmany(file_bytes, FEW_PARTS * MIB) * MIB, for_most = howmany(file_bytes, PARTS_MAX * MIB) * MIB;
    int64_t bytes = ops->may_take_few_parts && for_few <= FEW_PARTS_BYTES_MAX ? for_few : for_most;
    return MAX((int64_t)BUCKET_PART_BYTES, bytes);
}

static struct bucket_request new_request(enum bucket_verb verb, const struct bucket_operation *operation,
                                         const struct bucket_upload *upload)
{
    return (struct bucket_request){ .verb = verb, .key = operation->key, .upload = upload, .is_file = true };
}

static int32_t settle(const struct bucket_call *bucket, struct bucket_operation *operation,
                      struct bucket_request *request)
{
    if (request->outcome == BUCKET_ABSENT)
        bucket_fail(request, MEMORIES_TRANSIENT, "the upload was aborted, or has expired");
    return bucket_settle(bucket, operation, request);
}

static int32_t begin(const struct bucket_call *bucket, struct bucket_operation *operation, struct bucket_upload *upload)
{
    unsigned char mark[BUCKET_MARK_LENGTH / 2];
    if (RAND_bytes(mark, sizeof mark) != 1)
        return plugin_fail(bucket->call, MEMORIES_FAILED, NULL, NULL,
                           "can't get random numbers from the operating system");
    hex_write(mark, sizeof mark, upload->mark);
    struct bucket_request request = new_request(BUCKET_BEGIN, operation, upload);
    int32_t code = bucket_send(bucket, &request, 1);
    if (code)
        return code;
    if (request.outcome != BUCKET_DONE)
        return settle(bucket, operation, &request);
    upload->id = request.token;
    if (!bucket->ops->keeps_unfinished)
        return MEMORIES_OK;
    return FIRST_FAILURE(write_note(bucket, operation->key, upload), abort_abandoned(bucket));
}

static int32_t send_round(const struct bucket_call *bucket, struct bucket_operation *operation,
                          const struct bucket_upload *upload)
{
    struct bucket_request requests[BUCKET_ROUND_PARTS];
    int64_t bytes = bucket_part_bytes(bucket->ops, upload->bytes);
    size_t width = bucket->ops->needs_parts_in_order ? 1 : MAX(1, BUCKET_ROUND_BYTES / (size_t)bytes);
    size_t sent = json_count(upload->receipts), count = MIN(width, upload->part_count - sent);
    for (size_t i = 0; i < count; i++) {
        requests[i] = new_request(BUCKET_PUT_PART, operation, upload);
        requests[i].part = sent + i + 1;
        requests[i].offset = (int64_t)(sent + i) * bytes;
        requests[i].body_bytes = (size_t)MIN(bytes, upload->bytes - requests[i].offset);
        int32_t code = bucket_read_part(bucket, operation, &requests[i]);
        if (code)
            return code;
    }
    int32_t code = bucket_send_patiently(bucket, requests, count);
    for (size_t i = 0; !code && i < count; i++) {
        if (requests[i].outcome != BUCKET_DONE)
            code = settle(bucket, operation, &requests[i]);
        else if (json_add_string(upload->receipts, requests[i].token ? requests[i].token : ""))
            code = plugin_no_memory(bucket->call);
    }
    return code;
}

static int32_t finish(const struct bucket_call *bucket, struct bucket_operation *operation,
                      const struct bucket_upload *upload)
{
    struct bucket_request request = new_request(BUCKET_FINISH, operation, upload);
    int32_t code = bucket_send_patiently(bucket, &request, 1);
    /* A try whose answer was lost may have finished it, and ended its id. */
    if (!code && request.outcome == BUCKET_ABSENT && upload->id) {
        request = new_request(BUCKET_CONFIRM, operation, upload);
        code = bucket_send_patiently(bucket, &request, 1);
    }
    return code ? code : settle(bucket, operation, &request);
}

int32_t bucket_upload_parts(const struct bucket_call *bucket, struct bucket_operation *operation)
{
    AUTO_JSON json_object *receipts = json_object_new_array();
    int64_t part_bytes = bucket_part_bytes(bucket->ops, operation->bytes);
    struct bucket_upload upload = { .bytes = operation->bytes,
                                    .part_count = (size_t)howmany(operation->bytes, part_bytes),
                                    .receipts = receipts };
    int32_t code = begin(bucket, operation, &upload);
    while (!code && !bucket_is_settled(operation)) {
        const void *round = plugin_round_begin(bucket->call);
        code = json_count(receipts) < upload.part_count ? send_round(bucket, operation, &upload)
                                                        : finish(bucket, operation, &upload);
        plugin_round_end(bucket->call, round);
    }
    if (!upload.id)
        return code;
    int32_t end_code = json_says(operation->result, "outcome", "done")
                           ? delete_note(bucket, upload.mark)
                           : abort_upload(bucket, operation->key, upload.id, upload.mark);
    return code ? code : end_code;
}
