/* kinds.c - the list of kinds, see kinds.h */
#include "plugins/providers/azure/kinds/kinds.h"

#include "common/base/json.h"

const struct kind *const kinds[KINDS_COUNT] = { KINDS(KIND_ADDRESS) };

int kind_set_link(json_object *body, const char *name, const char *id)
{
    return id ? json_set_string(json_set_new_object(body, name), "id", id) : 0;
}
