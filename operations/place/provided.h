/* provided.h - a place of a given provider, for those who have no context */
#ifndef OPERATIONS_PLACE_PROVIDED_H
#define OPERATIONS_PLACE_PROVIDED_H

#include "core/loader/call.h"
#include "operations/place/place.h"

struct place_provider {
    const struct plugin *plugin;
    struct call_environment environment; /* but for `cancel`, which comes with each request */
    const char *state_dir;
    size_t page_objects; /* the most that one listing asks for; 0: 1000 */
};

/* address: in its normal form. */
struct place *place_open_provided(const struct place_provider *provider, const char *address, memories_error **error);

#endif
