/* kinds.c - a provider's table of kinds, see kinds.h */
#include "plugins/common/cloud/kinds/kinds.h"

#include <string.h>

#include "common/base/json.h"

/* A pointer to a struct also points to its first member (C23, 6.7.3.2). */
const char *kind_type(const struct kind *kind)
{
    return *(const char *const *)(const void *)kind;
}

const struct kind *kinds_find(const struct kind *const *table, size_t count, const char *type)
{
    for (size_t i = 0; i < count; i++)
        if (!strcmp(kind_type(table[i]), type))
            return table[i];
    return NULL;
}

size_t kinds_index(const struct kind *const *table, const struct kind *kind)
{
    size_t i = 0;
    while (table[i] != kind)
        i++;
    return i;
}

int kind_copy(json_object *request, const char *name, const struct object *object, const char *input)
{
    return json_set_optional_ref(request, name, json_get(object->inputs, input));
}
