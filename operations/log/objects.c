/* objects.c - requests that the files of this folder share, and the words for an object that can't be used */
#include "operations/log/objects.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "operations/log/envelope.h"

void object_batch_clear(struct object_batch *batch)
{
    place_requests_clear(batch->requests, batch->count);
    free(batch->requests);
    arena_clear(&batch->arena);
    *batch = (struct object_batch){ 0 };
}

static const char *keep(struct object_batch *batch, const void *bytes, size_t count)
{
    const char *copy = arena_copy(&batch->arena, bytes, count);
    batch->failed |= !copy;
    return copy;
}

void objects_add_request(struct object_batch *batch, struct place_request request)
{
    if (!ARRAY_RESERVE(batch->requests, batch->capacity, batch->count + 1)) {
        batch->failed = true;
        return;
    }
    request.name = keep(batch, request.name, strlen(request.name));
    if (request.content)
        request.content = keep(batch, request.content, request.content_bytes);
    if (request.file)
        request.file = keep(batch, request.file, strlen(request.file));
    batch->requests[batch->count++] = request;
}

void objects_add(struct object_batch *batch, enum place_verb verb, const char *name)
{
    objects_add_request(batch, (struct place_request){ .verb = verb, .name = name });
}

void objects_add_creation(struct object_batch *batch, const char *name, const struct buffer *content)
{
    struct place_request request = {
        .verb = PLACE_CREATE, .name = name, .content = content->data, .content_bytes = content->length
    };
    objects_add_request(batch, request);
}

void objects_delete_before(struct object_batch *batch, const struct place_request *listing, const char *folder,
                           int64_t number)
{
    for (size_t i = 0; i < listing->object_count; i++) {
        int64_t listed = layout_number(listing->objects[i].name, folder, NULL);
        if (listed > 0 && listed < number)
            objects_add(batch, PLACE_DELETE, listing->objects[i].name);
    }
}

int objects_send(struct place *place, struct object_batch *batch, struct place_limits limits, memories_error **error)
{
    int code = batch->failed ? error_no_memory(error) : 0;
    for (size_t sent = 0; !code && sent < batch->count; sent += OBJECTS_AT_ONCE) {
        size_t left = batch->count - sent;
        code =
            place_send(place, batch->requests + sent, left < OBJECTS_AT_ONCE ? left : OBJECTS_AT_ONCE, limits, error);
    }
    return code;
}

int objects_remove_folder(struct place *place, const char *folder, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch list = { 0 }, deletions = { 0 };
    objects_add(&list, PLACE_LIST, folder);
    int code = objects_send(place, &list, limits, error);
    if (code)
        return code;
    for (size_t i = 0; i < list.requests->object_count; i++)
        objects_add(&deletions, PLACE_DELETE, list.requests->objects[i].name);
    return objects_send(place, &deletions, limits, error);
}

void objects_discard_log(struct place *place, const struct log *log, struct place_limits limits)
{
    if (objects_remove_folder(place, layout_files(log).text, limits, NULL) == 0)
        objects_remove_folder(place, layout_log(log).text, limits, NULL);
}

int object_damaged(struct place *place, const char *name, const char *fault, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "the shared state at %s is damaged: %s %s", place_address(place), name, fault);
    error_hint(error, "restore the object from the bucket's versions, or run `memories state push --from-cache` on "
                      "the machine that last used the state; make sure that no lifecycle rule or other program "
                      "changes objects there");
    return MEMORIES_FAILED;
}

int object_missing(struct place *place, const char *name, memories_error **error)
{
    return object_damaged(place, name, "is missing", error);
}

int object_unreadable(struct place *place, const char *name, const void *bytes, size_t count, memories_error **error)
{
    uint32_t format = envelope_format(bytes, count);
    if (format <= ENVELOPE_FORMAT)
        return object_damaged(place, name, "was changed, or swapped for another object", error);
    error_set(error, MEMORIES_UNSUPPORTED, "a newer version of memories wrote the shared state at %s",
              place_address(place));
    error_cause(error, "%s has format %" PRIu32 ", and this version reads format %d", name, format, ENVELOPE_FORMAT);
    error_hint(error, "upgrade memories on this machine");
    return MEMORIES_UNSUPPORTED;
}

int object_set_back(struct place *place, const char *name, const char *fault, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "the shared state at %s differs from what this machine last read there: %s %s",
              place_address(place), name, fault);
    error_hint(error, "the shared state was reverted or has lost objects, and this machine's cache may be the last "
                      "copy: upload the cache with `memories state push --from-cache`; to accept the older state "
                      "instead, run `memories state reset`, which sets the cache aside");
    return MEMORIES_FAILED;
}

int object_foreign(struct place *place, const char *name, memories_error **error)
{
    return error_with_hint(
        error, MEMORIES_FAILED,
        "this machine's cache may be the last copy of the previous shared state: extract each deployment with "
        "`memories state pull ID --from-cache`, then run `memories state leave`, join again, and push the deployments",
        "the shared state at %s differs from what this machine last read there: %s belongs to another shared state",
        place_address(place), name);
}
