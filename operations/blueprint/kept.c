/* kept.c - what a design has in addition while it keeps addresses that DNS names, see kept.h */
#include "operations/blueprint/kept.h"

#include "core/base/json.h"
#include "core/store/resource.h"

#define ON_NODES "sites_on_nodes"

json_object *kept_get(json_object *spec, const char *member)
{
    return json_get(json_get(spec, KEPT), member);
}

/* Gateways that have had the sites' own ports behind a balancer stay there: other ports would interrupt the sites. */
int kept_tell(json_object *request, json_object *kept, json_object *earlier)
{
    json_object *network = json_get(kept, "network");
    bool is_on_nodes =
        json_get_bool(kept, ON_NODES, false) || json_get_bool(json_get(earlier, "load_balancer"), ON_NODES, false);
    return (kept && json_set(request, KEPT, json_ref(kept))) ||
           (is_on_nodes && json_set_bool(request, ON_NODES, true)) ||
           (network && json_set_all(json_ensure_object(json_get(request, "config"), "network"), network));
}

int kept_note(json_object *request, json_object *spec)
{
    return json_get(request, KEPT) && json_set(spec, KEPT, json_ref(json_get(request, KEPT)));
}

int kept_add_resources(json_object *spec, json_object *resources)
{
    int failed = 0;
    json_each_while(kept_get(spec, "resources"), resource, !failed)
        if (!json_find(resources, "key", resource_key(resource)))
            failed = json_add(resources, json_ref(resource));
    return failed;
}
