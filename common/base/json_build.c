/* json_build.c - builds objects from lists of their members, see json.h */
#include "common/base/json.h"

static int set_pair(json_object *object, const struct json_pair *pair)
{
    switch (pair->kind) {
    case JSON_PAIR_TEXT:
        return pair->is_optional && !pair->text ? 0 : json_set_string(object, pair->key, pair->text);
    case JSON_PAIR_INT:
        return json_set_int(object, pair->key, pair->number);
    case JSON_PAIR_BOOL:
        return json_set_bool(object, pair->key, pair->flag);
    case JSON_PAIR_REF:
        return pair->is_optional && !pair->json ? 0 : json_set(object, pair->key, json_ref(pair->json));
    default:
        return json_set_new(object, pair->key, pair->json);
    }
}

int json_fill_pairs(json_object *object, const struct json_pair *pairs)
{
    int failed = object ? 0 : MEMORIES_NO_MEMORY;
    for (; pairs->kind != JSON_PAIRS_END; pairs++)
        failed |= set_pair(object, pairs);
    return failed;
}

json_object *json_build_pairs(const struct json_pair *pairs)
{
    AUTO_JSON json_object *object = json_object_new_object();
    return json_fill_pairs(object, pairs) ? NULL : json_ref(object);
}
