/* verdict.c - lowers what a topology has said in a status, see topology_request.h */
#include "operations/session/topology_request.h"

#include <memories/plugin.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

static int explain(json_object *document, const char *why)
{
    const char *known = json_get_string(document, "message");
    AUTO_FREE char *text = why ? text_format("%s%s%s", why, known ? "; " : "", known ? known : "") : NULL;
    return text ? json_set_string(document, "message", text) : MEMORIES_NO_MEMORY;
}

int verdict_lower(json_object *status, const char *word, const char *why)
{
    json_object_object_del(status, "can_roll");
    json_object_object_del(status, "degraded_by"); /* that is no longer the only cause */
    if (!json_says(status, "status", "running"))
        return explain(status, why);
    json_object_object_del(status, "message"); /* it said that all is well */
    return json_set_string(status, "status", word) ? MEMORIES_NO_MEMORY : explain(status, why);
}

int verdict_blame(json_object *member, const char *why)
{
    return json_set_bool(member, "healthy", false) ? MEMORIES_NO_MEMORY : explain(member, why);
}

int verdict_warn(json_object *status, const char *text)
{
    return text ? json_add_string(json_ensure_array(status, "warnings"), text) : MEMORIES_NO_MEMORY;
}
