/* fake_place.h - one place in memory, instead of operations/place; and an scrypt that takes no time */
#ifndef TESTS_UNIT_OPERATIONS_LOG_FAKE_PLACE_H
#define TESTS_UNIT_OPERATIONS_LOG_FAKE_PLACE_H

#include "operations/place/place.h"

#define FAKE_OBJECTS_MAX 2000

struct fake_object {
    char *name;
    unsigned char *bytes;
    size_t count;
    int64_t modified_ms;
};

struct place {
    struct fake_object objects[FAKE_OBJECTS_MAX]; /* in the order of their names */
    size_t count;
    int64_t now_ms;
    unsigned round_trips, scrypts;
    bool has_real_scrypt;
    /* If set, it serves the requests of a round trip, with fake_serve. false: the place can't be reached. */
    bool (*serve)(struct place_request *requests, size_t count);
};
extern struct place fake;

void fake_reset(void);
void fake_serve(struct place_request *request);
struct fake_object *fake_find(const char *name);
void fake_put(const char *name, const void *bytes, size_t count);
void fake_remove(const char *name);
size_t fake_count(const char *folder);

#endif
