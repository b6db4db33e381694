/* record.c - an entry or a snapshot as objects */
#include "operations/log/record.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "common/base/hex.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "operations/log/team_private.h"

#define PARTS_AT_ONCE 4

void log_record_clear(struct log_record *record)
{
    plain_wipe(&record->payload);
}

static size_t payload_bytes(const struct log_trailer *trailer)
{
    uint32_t bytes;
    memcpy(&bytes, trailer->payload_bytes, sizeof bytes);
    return ntohl(bytes);
}

static size_t part_bytes(size_t total, size_t offset)
{
    return total - offset < LOG_PART_BYTES ? total - offset : LOG_PART_BYTES;
}

static struct object_name part_name(const struct log *log, int64_t number, const struct log_trailer *trailer,
                                    size_t offset)
{
    char mark[2 * sizeof trailer->parts + 1], suffix[64];
    hex_write(trailer->parts, sizeof trailer->parts, mark);
    snprintf(suffix, sizeof suffix, ".part.%s.%zu", mark, offset / LOG_PART_BYTES);
    return layout_record(log, number, suffix);
}

/* ---- Writing ---- */

static int add_sealed(struct object_batch *batch, const struct key *key, const char *name, const void *bytes,
                      size_t count, memories_error **error)
{
    AUTO_BUFFER struct buffer object = { 0 };
    int number = envelope_seal(key, name, bytes, count, &object);
    if (number)
        return error_set_errno(error, number, "can't encrypt %s", name);
    objects_add_creation(batch, name, &object);
    return 0;
}

int log_record_prepare(const struct log *log, int64_t number, const char *suffix, const unsigned char *follows,
                       enum log_end end, struct log_payload payload, struct object_batch *batch,
                       struct place_limits limits, memories_error **error)
{
    if (payload.count > LOG_PAYLOAD_MAX)
        return error_set(error, MEMORIES_UNSUPPORTED, "the records of %s exceed the shared state's limit of %zu MiB",
                         log->id, LOG_PAYLOAD_MAX >> 20);
    struct log_trailer trailer = { .end = (unsigned char)end };
    memcpy(trailer.follows, follows, LOG_HASH_BYTES);
    memcpy(trailer.payload_bytes, &(uint32_t){ htonl((uint32_t)payload.count) }, sizeof trailer.payload_bytes);
    AUTO_KEY struct key key;
    int code =
        FIRST_FAILURE(team_newest_key(log->team, &key, error), random_fill(trailer.parts, sizeof trailer.parts, error));
    for (size_t offset = LOG_PART_BYTES; !code && offset < payload.count;) {
        AUTO_BATCH struct object_batch parts = { 0 };
        for (; !code && offset < payload.count && parts.count < PARTS_AT_ONCE; offset += LOG_PART_BYTES)
            code = add_sealed(&parts, &key, part_name(log, number, &trailer, offset).text,
                              (const char *)payload.bytes + offset, part_bytes(payload.count, offset), error);
        if (!code)
            code = objects_send(log->team->place, &parts, limits, error);
    }
    if (code)
        return code;

    AUTO_PLAIN struct buffer plain = { 0 };
    if (payload.count > 0)
        buffer_add_bytes(&plain, payload.bytes, part_bytes(payload.count, 0));
    buffer_add_bytes(&plain, &trailer, sizeof trailer);
    if (plain.failed)
        return error_no_memory(error);
    return add_sealed(batch, &key, layout_record(log, number, suffix).text, plain.data, plain.length, error);
}

/* ---- Reading ---- */

static int add_opened(struct team *team, const struct place_request *object, struct buffer *plain,
                      memories_error **error)
{
    if (object->outcome == PLACE_ABSENT)
        return object_missing(team->place, object->name, error);
    AUTO_KEY struct key key;
    int number = EBADMSG;
    if (team_key(team, envelope_key(object->found, object->found_bytes), &key))
        number = envelope_open(&key, object->name, object->found, object->found_bytes, plain);
    if (number == EBADMSG)
        return object_unreadable(team->place, object->name, object->found, object->found_bytes, error);
    return number ? error_no_memory(error) : 0;
}

static bool take_trailer(struct log_record *record)
{
    if (record->payload.length < sizeof record->trailer)
        return false;
    size_t length = record->payload.length - sizeof record->trailer;
    memcpy(&record->trailer, record->payload.data + length, sizeof record->trailer);
    buffer_truncate(&record->payload, length);
    size_t total = payload_bytes(&record->trailer);
    return record->trailer.end <= LOG_MOVED_OUT && total <= LOG_PAYLOAD_MAX && length == part_bytes(total, 0);
}

int log_record_open(const struct log *log, int64_t number, const struct place_request *object,
                    struct log_record *record, memories_error **error)
{
    record->number = number;
    record->key = envelope_key(object->found, object->found_bytes);
    int code = add_opened(log->team, object, &record->payload, error);
    if (!code && !take_trailer(record))
        code = object_unreadable(log->team->place, object->name, NULL, 0, error);
    return code;
}

int log_record_complete(const struct log *log, struct log_record *record, struct place_limits limits,
                        memories_error **error)
{
    struct buffer *payload = &record->payload;
    size_t total = payload_bytes(&record->trailer);
    int code = 0;
    while (!code && payload->length < total) {
        AUTO_BATCH struct object_batch parts = { 0 };
        for (size_t offset = payload->length; offset < total && parts.count < PARTS_AT_ONCE; offset += LOG_PART_BYTES)
            objects_add(&parts, PLACE_GET, part_name(log, record->number, &record->trailer, offset).text);
        code = objects_send(log->team->place, &parts, limits, error);
        for (size_t i = 0; !code && i < parts.count; i++) {
            size_t expected = payload->length + part_bytes(total, payload->length);
            code = add_opened(log->team, &parts.requests[i], payload, error);
            if (!code && payload->length != expected)
                code = object_unreadable(log->team->place, parts.requests[i].name, NULL, 0, error);
        }
    }
    return code;
}
