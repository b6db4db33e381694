/* call_driver.c - runs one of a machine driver's own functions by hand, see call.h */
#include "sdk/tool/call.h"

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/driver/driver.h"

bool caller_is_driver_function(const struct plugin *plugin, const char *name)
{
    static const char *const functions[] = { "create", "list", "delete", "power", NULL };
    return driver_is(plugin) && text_is_listed(name, functions);
}

static int require_id(const struct caller *caller, memories_error **error)
{
    bool needs_id = text_equals(caller->slot, "delete") || text_equals(caller->slot, "power");
    if (!needs_id || json_get_string(caller->given, "id"))
        return 0;

    return error_with_hint(error, MEMORIES_INVALID, "get the id from `list`, and add --request '{\"id\": \"ID\"}'",
                           "the request for %s requires a machine's `id`, as a string", caller->slot);
}

/* New reference; NULL: no memory. */
static json_object *order_of(const struct caller *caller, bool only_request)
{
    AUTO_JSON json_object *request = json_copy(caller->given);
    if (!request)
        return NULL;

    json_object_object_del(request, "instance");
    json_object_object_del(request, "deployment");
    return json_build(JSON_INT("version", 1), JSON_TEXT("function", caller->slot), JSON_REF("request", request),
                      JSON_BOOL("only_request", only_request));
}

json_object *caller_driver_function(struct caller *caller, bool only_request, memories_error **error)
{
    if (!only_request && require_id(caller, error))
        return NULL;

    AUTO_JSON json_object *order = order_of(caller, only_request);
    if (!order)
        return error_null(error);

    AUTO_JSON json_object *answer = NULL;
    call_instance_report(caller->plugin, &caller->environment, "doctor", caller->instance, order, &answer, error);

    json_object *request = json_get(answer, "request");
    if (only_request)
        return json_ref(request);
    if (request && text_equals(caller->slot, "create"))
        return json_build(JSON_REF("name", json_get(request, "name")), JSON_REF("labels", json_get(request, "labels")));
    return json_ref(json_get(answer, "result"));
}
