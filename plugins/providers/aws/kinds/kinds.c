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

json_object *kind_find(const struct snapshot *snapshot, const struct object *object)
{
    const struct kind *kind = object->kind;
    const char *id = json_get_string(object->outputs, "id");
    json_object *items = snapshot->lists[kind->list].items;
    if (kind->find)
        return kind->find(snapshot, object);
    if (id)
        return json_find(items, kind->id_member, id);
    json_each(items, item)
        if (object_is_marked(object, json_get_array(item, "tagSet")))
            return item;
    return NULL;
}

json_object *kind_find_only(const struct snapshot *snapshot, const struct object *object)
{
    return json_at(snapshot->lists[object->kind->list].items, 0);
}

json_object *kind_outputs(const struct object *object, json_object *seen)
{
    const struct kind *kind = object->kind;
    AUTO_JSON json_object *outputs = json_object_new_object();
    int failed = 0;
    for (size_t i = 0; i < ARRAY_COUNT(kind->kept) && kind->kept[i]; i++)
        failed |= json_set_string(outputs, kind->kept[i], object_text(object, kind->kept[i]));
    if (kind->id_member) {
        const char *id = json_get_string(seen, kind->id_member);
        failed |= !id || json_set_string(outputs, "id", id);
    }
    return failed || (kind->tell && kind->tell(seen, outputs)) ? NULL : STEAL(outputs);
}

void kind_observe(const struct object *object, json_object *seen, struct observed *observed)
{
    if (!seen)
        return;
    observed->state = MEMORIES_STATE_READY;
    observed->outputs = object->outputs ? NULL : kind_outputs(object, seen);
}

void kind_look(const struct snapshot *snapshot, const struct object *object, struct observed *observed)
{
    if (object->kind->look)
        object->kind->look(snapshot, object, observed);
    else
        kind_observe(object, kind_find(snapshot, object), observed);
}
