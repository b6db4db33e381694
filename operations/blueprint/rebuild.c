/* rebuild.c - when a deployment last asked for newer base images and packages, see rebuild.h */
#include "operations/blueprint/rebuild.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"

int rebuild_renew(json_object *config)
{
    return json_set_string(config, REBUILT_KEY, CLOCK_TEXT(clock_now_ms(), true));
}

int rebuild_keep(json_object *config, json_object *former)
{
    if (!json_object_is_type(config, json_type_object))
        return 0;

    json_object_object_del(config, REBUILT_KEY);
    return json_set_optional_ref(config, REBUILT_KEY, json_get(former, REBUILT_KEY));
}

int rebuild_mark_shipments(json_object *spec, json_object *config)
{
    const char *time = json_get_string(config, REBUILT_KEY);
    if (!time)
        return 0;

    json_each(json_get_array(spec, "nodes"), node)
        if (shipment_builds(shipment_of(node)) && json_set_string(shipment_of(node), "rebuilt", time))
            return MEMORIES_NO_MEMORY;
    return 0;
}

int rebuild_check(json_object *spec, const char *id, memories_error **error)
{
    json_each(json_get_array(spec, "nodes"), node)
        if (shipment_builds(shipment_of(node)))
            return 0;

    error_set(error, MEMORIES_INVALID, "%s has nothing to rebuild", id);
    error_cause(error, "only a workload with the key `build`, or with a service that runs an image, can be rebuilt");
    error_hint(error, "run the update without --rebuild");
    return MEMORIES_INVALID;
}
