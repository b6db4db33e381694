/* lock.c - tests whether the place still honours "create if absent", see lock.h */
#include "operations/log/lock.h"

#include <string.h>

#include "core/base/cleanup.h"
#include "core/base/error.h"

#define TRIES 2 /* a rekey may delete the object between the two creations of one */

static const char *const contents[] = { "1\n", "2\n" };

void lock_add_test(struct object_batch *batch)
{
    for (size_t i = 0; i < ARRAY_COUNT(contents); i++)
        objects_add_request(batch, (struct place_request){ .verb = PLACE_CREATE,
                                                           .name = LAYOUT_LOCK_TEST,
                                                           .content = contents[i],
                                                           .content_bytes = strlen(contents[i]),
                                                           .skips_comparison = true });
}

bool lock_has_passed(const struct object_batch *batch)
{
    for (size_t i = batch->count - ARRAY_COUNT(contents); i < batch->count; i++)
        if (batch->requests[i].outcome == PLACE_EXISTS)
            return true;
    return false;
}

int lock_test_beside(struct place *place, struct object_batch *reads, bool *has_passed, struct place_limits limits,
                     memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    size_t count = reads->count;
    lock_add_test(reads);
    int code = objects_send(place, reads, limits, &problem);
    *has_passed = !code && lock_has_passed(reads);
    if (!code || code == MEMORIES_TRANSIENT || code == MEMORIES_CANCELLED)
        return error_move(error, STEAL(problem));
    place_requests_clear(reads->requests, reads->count);
    reads->count = count;
    return objects_send(place, reads, limits, error);
}

int lock_test(struct place *place, struct place_limits limits, memories_error **error)
{
    for (int i = 0; i < TRIES; i++) {
        AUTO_BATCH struct object_batch test = { 0 };
        lock_add_test(&test);
        int code = objects_send(place, &test, limits, error);
        if (code || lock_has_passed(&test))
            return code;
    }
    error_set(error, MEMORIES_UNSUPPORTED, "%s does not honour \"create if absent\" any more, so nothing is changed",
              place_address(place));
    error_cause(error, "it has replaced " LAYOUT_LOCK_TEST ", and would let two commands overwrite each other's work");
    error_hint(error, "some services lose this with versioning; copy all objects to a bucket that honours it, and use "
                      "that address. team/places.md of the documentation lists the services");
    return MEMORIES_UNSUPPORTED;
}
