/* report.c - warns of variables that no longer lead to a used deployment, see core/blueprint/uses.h */
#include <ctype.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/json.h"
#include "core/blueprint/uses.h"
#include "core/session/session.h"

static bool has_address(json_object *variables, const char *address)
{
    json_each_member(variables, name, value) {
        const char *text = json_object_get_string(value);
        for (const char *at = text; (at = strstr(at, address)); at++)
            if ((at == text || !isdigit((unsigned char)at[-1])) && !isdigit((unsigned char)at[strlen(address)]))
                return true;
    }
    return false;
}

/* Variables for `client_ports` have the balancer's address, or else those of all nodes. */
static bool has_moved(struct session *other, json_object *variables)
{
    AUTO_JSON json_object *resources = session_recorded(other, NULL);
    bool lacks_node = false;
    for (size_t i = 0; i < json_count(resources); i++) {
        json_object *resource = json_at(resources, i);
        const char *address = json_get_string(json_get(resource, "outputs"), "address");
        if (!address || !*address)
            continue;
        if (session_type_is(other, resource, "is_balancer"))
            return !has_address(variables, address);
        lacks_node |= session_type_is(other, resource, "is_node") && !has_address(variables, address);
    }
    return lacks_node;
}

/* By its records alone, so that a database which hangs does not hold up the status. NULL: nothing is known. */
static const char *find_change(memories_context *context, json_object *used, size_t index)
{
    AUTO_ERROR memories_error *problem = NULL;
    const char *id = json_string_at(json_get(used, "ids"), index);
    AUTO_JSON json_object *record = context_find_record(context, id, &problem);
    if (!text_equals(record_id(record), id))
        return record || memories_error_code(problem) == MEMORIES_NOT_FOUND ? "is not on record any more" : NULL;
    AUTO_SESSION struct session *other = session_for_record(context, record, NULL);
    const char *authority = other ? secrets_get(other->secrets, "secret:ca/certificate", NULL, NULL) : NULL;
    if (authority && !json_says(json_at(json_get(used, "files"), index), "content", authority))
        return "has a new certificate authority";
    bool is_listed = other && json_get(record_spec(record), "client_ports");
    return is_listed && has_moved(other, json_get(used, "environment")) ? "has other addresses now" : NULL;
}

int uses_report(struct session *session, json_object *status, memories_error **error)
{
    json_object *used = uses_get(record_spec(session->record), "used"), *names = json_get(used, "names");
    for (size_t i = 0; i < json_count(names); i++) {
        const char *change = find_change(session->context, used, i);
        if (!change)
            continue;
        AUTO_FREE char *warning = text_format("the deployment that it uses as %s %s; read the variables again with: "
                                              "memories update %s",
                                              json_string_at(names, i), change, session->id);
        if (!warning || json_add_string(json_ensure_array(status, "warnings"), warning))
            return error_no_memory(error);
    }
    return 0;
}
