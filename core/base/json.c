/* json.c - JSON with errors of the core, see json.h */
#include "core/base/json.h"

#include <errno.h>

#include "common/base/json_strict.h"
#include "core/base/error.h"

json_object *json_parse(const char *text, const char *name, memories_error **error)
{
    json_object *json;
    struct json_syntax_error syntax;
    int failed = json_parse_strict(text, JSON_DEPTH_MAX, &json, &syntax);
    if (failed == ENOMEM)
        return error_null(error);
    if (failed)
        error_set(error, MEMORIES_INVALID, "%s is not JSON: %s at byte %zu", name, syntax.reason, syntax.offset_bytes);
    return json;
}

char *json_result(json_object *json, memories_error **error)
{
    char *text = json ? json_text(json) : NULL;
    return text || !json ? text : error_null(error);
}
