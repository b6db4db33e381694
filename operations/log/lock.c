/* lock.c - tests whether the place still honours "create if absent", see log.h */
#include "operations/log/log.h"

#include "core/base/error.h"

#define TRIES 3 /* the first may create the object, and so may the next one after a rekey */

void lock_add_test(struct object_batch *batch)
{
    const struct place_request creation = {
        .verb = PLACE_CREATE, .name = LAYOUT_LOCK_TEST, .content = "1\n", .content_bytes = 2, .skips_comparison = true
    };
    objects_add_request(batch, creation);
}

bool lock_has_passed(const struct object_batch *batch)
{
    return batch->requests[batch->count - 1].outcome == PLACE_EXISTS;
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
    error_set(error, MEMORIES_UNSUPPORTED,
              "%s no longer honours conditional writes (\"create if absent\"), so memories makes no "
              "changes there",
              place_address(place));
    error_cause(error, "it has replaced " LAYOUT_LOCK_TEST
                       ", so two memories commands could overwrite each other's changes there");
    error_hint(error, "some storage services lose conditional writes when versioning is enabled; copy all objects "
                      "to a bucket that supports such writes, and use its address (see "
                      "docs/operating/team/places.md)");
    return MEMORIES_UNSUPPORTED;
}
