/* json.c - JSON with errors of the core, see json.h */
#include "core/base/json.h"

#include <string.h>

#include "core/base/error.h"

json_object *json_parse(const char *text, const char *name, memories_error **error)
{
    struct json_tokener *tokener = json_tokener_new_ex(JSON_DEPTH_MAX);
    if (!tokener)
        return error_null(error);
    json_tokener_set_flags(tokener, JSON_TOKENER_STRICT | JSON_TOKENER_VALIDATE_UTF8);
    /* The text is given with its final NUL, which ends a number that is the whole document. */
    json_object *json = json_tokener_parse_ex(tokener, text, (int)strlen(text) + 1);
    enum json_tokener_error reason = json_tokener_get_error(tokener);
    size_t at = json_tokener_get_parse_end(tokener);
    json_tokener_free(tokener);
    if (reason == json_tokener_success)
        return json;
    json_object_put(json);
    error_set(error, MEMORIES_INVALID, "%s is not JSON: %s at byte %zu", name,
              reason == json_tokener_continue ? "it ends too early" : json_tokener_error_desc(reason), at);
    return NULL;
}

char *json_result(json_object *json, memories_error **error)
{
    char *text = json ? json_text(json) : NULL;
    return text || !json ? text : error_null(error);
}

int json_add_missing(json_object *array, json_object *values)
{
    int failed = !array;
    for (size_t i = 0; !failed && i < json_count(values); i++)
        failed = !json_has(array, json_at(values, i)) && json_add(array, json_ref(json_at(values, i)));
    return failed;
}
