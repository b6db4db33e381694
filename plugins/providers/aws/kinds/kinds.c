/* kinds.c - the list of kinds, and what many of them have in common, see kinds.h */
#include "plugins/providers/aws/kinds/kinds.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

const struct kind *const kinds[KINDS_COUNT] = { KINDS(KIND_ADDRESS) };

int kind_compare_text(const struct object *object, const char *input, const char *present, json_object *names)
{
    const char *wanted = json_get_string(object->inputs, input);
    return wanted && present && strcmp(wanted, present) != 0 ? json_add_string(names, input) : 0;
}

int kind_compare_number(const struct object *object, const char *input, json_object *present, json_object *names)
{
    json_object *wanted = json_get(object->inputs, input);
    bool differs = wanted && present && json_object_get_double(wanted) != json_object_get_double(present);
    return differs ? json_add_string(names, input) : 0;
}

json_object *kind_seen(const struct snapshot *snapshot, const struct object *object, const char *id_member)
{
    const char *id = json_get_string(object->outputs, "id");
    json_object *items = snapshot->lists[object->kind->list].items;
    if (id)
        return snapshot_find(snapshot, object->kind->list, id_member, id);
    for (size_t i = 0; i < json_count(items); i++)
        if (object_is_marked(object, json_get_array(json_at(items, i), "tagSet")))
            return json_at(items, i);
    return NULL;
}

static json_object *outputs_with_id(const char *id)
{
    AUTO_JSON json_object *outputs = json_object_new_object();
    return !id || json_set_string(outputs, "id", id) ? NULL : STEAL(outputs);
}

json_object *kind_made(json_object *reply, const char *container, const char *id_member)
{
    return outputs_with_id(json_get_string(container ? json_get_object(reply, container) : reply, id_member));
}

void kind_look(const struct snapshot *snapshot, const struct object *object, const char *id_member,
               struct observed *observed)
{
    json_object *found = kind_seen(snapshot, object, id_member);
    if (!found)
        return;
    observed->state = MEMORIES_STATE_READY;
    if (!object->outputs)
        observed->outputs = outputs_with_id(json_get_string(found, id_member));
}

json_object *kind_tie(const struct object *object, const char *const *members, size_t count)
{
    AUTO_JSON json_object *outputs = json_object_new_object();
    for (size_t i = 0; i < count; i++)
        if (json_set_string(outputs, members[i], object_text(object, members[i])))
            return NULL;
    return STEAL(outputs);
}
