/* metadata.c - an instance's metadata, see instance.h */
#include "plugins/providers/gcp/nodes/instance.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

const char *metadata_get(json_object *items, const char *key)
{
    return json_get_string(json_find(items, "key", key), "value");
}

int metadata_set(json_object *items, const char *key, const char *value)
{
    json_object *item = json_find(items, "key", key);
    if (!value)
        return MEMORIES_NO_MEMORY;
    if (item)
        return json_set_string(item, "value", value);
    item = json_add_new_object(items);
    return json_set_string(item, "key", key) | json_set_string(item, "value", value);
}

void metadata_remove(json_object *items, const char *key)
{
    for (size_t i = json_count(items); i-- > 0;)
        if (text_equals(json_get_string(json_at(items, i), "key"), key))
            json_object_array_del_idx(items, i, 1);
}

json_object *metadata_copy(json_object *seen, json_object **items)
{
    AUTO_JSON json_object *metadata = NULL;
    json_object *known = json_get_object(seen, "metadata");
    if (!known || json_object_deep_copy(known, &metadata, NULL))
        return NULL;
    *items = json_get_array(metadata, "items");
    if (!*items)
        *items = json_set_new_array(metadata, "items");
    return *items ? STEAL(metadata) : NULL;
}

const char *metadata_of(json_object *seen, const char *key)
{
    return metadata_get(json_get_array(json_get_object(seen, "metadata"), "items"), key);
}
