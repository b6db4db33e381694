/* discover.c - the objects that a provider finds by their tags, see discover.h */
#include "operations/session/discover.h"

#include "core/base/error.h"
#include "core/base/json.h"

json_object *provider_discover(const struct plugin *provider, void *instance,
                               const struct call_environment *environment, json_object *resources,
                               memories_error **error)
{
    if (!provider->ops.provider.discover) {
        error_set(error, MEMORIES_UNSUPPORTED, "provider %s can't search for resources that are not recorded",
                  provider->name);
        error_hint(error, "restore memories' state directory from a backup, or remove the deployment manually");
        return NULL;
    }
    AUTO_JSON json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", environment->deployment),
                   JSON_OPTIONAL_REF("resources", resources));
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        error_no_memory(error);
    else if (!call_instance_question(provider, environment, "discover", instance, request, &answer, error) &&
             !json_get_array(answer, "resources"))
        error_set(error, MEMORIES_INTERNAL,
                  "provider %s: `discover` returned no resources; the plugin is defective, because "
                  "this callback must return a list in the field `resources`",
                  provider->name);
    return json_get_array(answer, "resources") ? STEAL(answer) : NULL;
}
