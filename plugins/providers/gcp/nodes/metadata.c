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
    return json_fill(item ? item : json_add_new_object(items), JSON_TEXT("key", key), JSON_TEXT("value", value));
}

void metadata_remove(json_object *items, const char *key)
{
    for (size_t i = json_count(items); i-- > 0;)
        if (text_equals(json_get_string(json_at(items, i), "key"), key))
            json_object_array_del_idx(items, i, 1);
}

json_object *metadata_copy(json_object *seen, json_object **items)
{
    AUTO_JSON json_object *metadata = json_copy(json_get_object(seen, "metadata"));
    *items = json_ensure_array(metadata, "items");
    return *items ? STEAL(metadata) : NULL;
}

const char *metadata_of(json_object *seen, const char *key)
{
    return metadata_get(json_get_array(json_get_object(seen, "metadata"), "items"), key);
}
