/* environment.c - memories_environment: the variables with which this machine's programs connect to a deployment */
#include "operations/session/addresses.h"

#include "core/base/json.h"
#include "operations/session/forwarding.h"

char *memories_environment(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    AUTO_JSON json_object *document = session ? environment_describe(session, NULL, error) : NULL;
    if (document && forwarding_apply(session, document, error))
        return NULL;
    return json_result(document, error);
}
