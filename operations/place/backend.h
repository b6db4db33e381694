/* backend.h - what place.c needs of a kind of place: one try of some requests */
#ifndef OPERATIONS_PLACE_BACKEND_H
#define OPERATIONS_PLACE_BACKEND_H

#include "core/loader/call.h"
#include "operations/context/context.h"
#include "operations/place/place.h"

/* The requests of one try. */
#define PLACE_BATCH_MAX 64
/* Of one listing, so that memory is bounded whatever the place holds. */
#define PLACE_OBJECTS_MAX 1000000

struct place_ops {
    /* Sets the outcomes that it learns; PLACE_EXISTS comes without `found`. It fails if one stays unknown: with
     * MEMORIES_TRANSIENT, MEMORIES_THROTTLED or MEMORIES_TIMEOUT if another try may help. */
    int (*try)(struct place *place, struct place_request *const *requests, size_t count, struct place_limits limits,
               memories_error **error);
    void (*close)(void *backend);
};

struct place {
    const struct place_ops *ops;
    void *backend;
    char address[];
};

/* Takes `backend` over, which is NULL if its allocation has failed. */
struct place *place_new(const char *address, const struct place_ops *ops, void *backend, memories_error **error);

struct place *place_open_directory(const char *path, memories_error **error);

/* Adds to the answer of a listing. */
int place_add_object(struct place_request *listing, const char *name, int64_t bytes, int64_t modified_ms,
                     memories_error **error);
void place_sort_objects(struct place_request *listing);

int place_check_cancel(const struct place *place, struct place_limits limits, memories_error **error);

/* ---- scheme.c: finds the provider that serves an address ---- */

/* The first provider on the plugin path whose description has the scheme of this URL. The context owns it. */
const struct plugin *scheme_provider(memories_context *context, const char *url, memories_error **error);

/* ---- provided.c: a place of a given provider, for those who have no context ---- */

struct place_provider {
    const struct plugin *plugin;
    struct call_environment environment; /* but for `cancel`, which comes with each request */
    const char *state_dir;
    size_t page_objects; /* the most that one listing asks for; 0: 1000 */
};

/* address: in its normal form. */
struct place *place_open_provided(const struct place_provider *provider, const char *address, memories_error **error);

#endif
