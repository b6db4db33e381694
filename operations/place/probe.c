/* probe.c - finds out whether a place keeps the promises that shared state depends on, see place.h */
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "operations/place/place.h"

#define CONTENT "memories tries this place\n"
#define OTHER_CONTENT "this must be refused\n"
#define OBJECTS 4 /* the last is for the race */
#define CLEANUP_MS 5000
/* Older objects were left by a probe that was killed. */
#define PROBE_LIFE_MS (3600 * 1000)
/* Between the time of a new object and that of a listing, which may come from two servers. */
#define CLOCKS_APART_MS 5000

struct probe {
    struct place *place;
    struct place_limits limits;
    char folder[32], names[OBJECTS][48];
};

static int refuse(const struct probe *probe, const char *fault, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED, "%s can't store shared state: %s", place_address(probe->place), fault);
    error_hint(error, "two commands could overwrite each other's changes at this location; choose another storage "
                      "service, or a later version of this service. The location can still store backups");
    return MEMORIES_UNSUPPORTED;
}

static struct place_request creation(const char *name, const char *content)
{
    return (struct place_request){
        .verb = PLACE_CREATE, .name = name, .content = content, .content_bytes = strlen(content)
    };
}

static int send_for_each(const struct probe *probe, size_t count, struct place_request request, memories_error **error)
{
    struct place_request requests[OBJECTS];
    for (size_t i = 0; i < count; i++) {
        requests[i] = request;
        requests[i].name = probe->names[(i + 1) % count]; /* neither in their order nor against it */
    }
    int failed = place_send(probe->place, requests, count, probe->limits, error);
    place_requests_clear(requests, count);
    return failed;
}

/* A service may look for the object first and write it then, which shows only when several requests come at once. */
static int check_race(const struct probe *probe, memories_error **error)
{
    const char *name = probe->names[OBJECTS - 1];
    struct place_request requests[] = { creation(name, "1"), creation(name, "2"), creation(name, "3"),
                                        creation(name, "4") };
    int failed = place_send(probe->place, requests, ARRAY_COUNT(requests), probe->limits, error);
    size_t winners = 0;
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++)
        winners += requests[i].outcome == PLACE_DONE;
    place_requests_clear(requests, ARRAY_COUNT(requests));
    return !failed && winners > 1
               ? refuse(probe, "the storage service does not honour \"create if absent\" for concurrent requests",
                        error)
               : failed;
}

static const char *judge(const struct probe *probe, const struct place_request *again, const struct place_request *read,
                         const struct place_request *listing)
{
    if (!text_equals((const char *)again->found, CONTENT))
        return "the storage service does not honour \"create if absent\", and has replaced an object";
    if (!text_equals((const char *)read->found, CONTENT))
        return "a new object can't be read immediately after it was written";
    if (listing->object_count != listing->limit)
        return "new objects are not listed immediately";
    for (size_t i = 0; i < listing->object_count; i++) {
        int64_t age_ms = listing->now_ms - listing->objects[i].modified_ms;
        if (strcmp(listing->objects[i].name, probe->names[i]))
            return "the storage service does not list objects in the order of their names";
        if (age_ms < -CLOCKS_APART_MS || age_ms >= PROBE_LIFE_MS)
            return "the timestamps of the storage service's objects do not agree with its own clock";
    }
    return NULL;
}

static int check_created(const struct probe *probe, memories_error **error)
{
    struct place_request requests[] = {
        creation(probe->names[0], OTHER_CONTENT),
        { .verb = PLACE_GET, .name = probe->names[1] },
        { .verb = PLACE_LIST, .name = probe->folder, .limit = OBJECTS - 2 },
    };
    int failed = place_send(probe->place, requests, ARRAY_COUNT(requests), probe->limits, error);
    const char *fault = failed ? NULL : judge(probe, &requests[0], &requests[1], &requests[2]);
    place_requests_clear(requests, ARRAY_COUNT(requests));
    return fault ? refuse(probe, fault, error) : failed;
}

static int check_deleted(const struct probe *probe, memories_error **error)
{
    struct place_request listing = { .verb = PLACE_LIST, .name = PLACE_PROBE_FOLDER, .limit = 1000 };
    int failed = place_send(probe->place, &listing, 1, probe->limits, error);
    array_each_while(listing.objects, listing.object_count, object, !failed) {
        struct place_request deletion = { .verb = PLACE_DELETE, .name = object->name };
        if (text_begins_with(object->name, probe->folder))
            failed = refuse(probe, "the storage service still lists an object that was deleted", error);
        else if (text_begins_with(object->name, PLACE_PROBE_PREFIX) &&
                 listing.now_ms - object->modified_ms > PROBE_LIFE_MS)
            failed = place_send(probe->place, &deletion, 1, probe->limits, error);
    }
    place_requests_clear(&listing, 1);
    return failed;
}

int place_probe(struct place *place, struct place_limits limits, memories_error **error)
{
    const struct place_request deletion = { .verb = PLACE_DELETE };
    struct probe probe = { .place = place, .limits = limits };
    uint32_t mark = arc4random();
    snprintf(probe.folder, sizeof probe.folder, PLACE_PROBE_PREFIX "%08x/", mark);
    for (int i = 0; i < OBJECTS; i++)
        snprintf(probe.names[i], sizeof probe.names[i], PLACE_PROBE_PREFIX "%08x/%d", mark, i);
    int failed;
    if ((failed = send_for_each(&probe, OBJECTS - 1, creation(NULL, CONTENT), error)) ||
        (failed = check_created(&probe, error)) || (failed = check_race(&probe, error)) ||
        (failed = send_for_each(&probe, OBJECTS, deletion, error))) {
        probe.limits = (struct place_limits){ .timeout_ms = CLEANUP_MS };
        if (failed != MEMORIES_TRANSIENT)
            send_for_each(&probe, OBJECTS, deletion, NULL);
        return failed;
    }
    return check_deleted(&probe, error);
}
