/* monitoring.c - what a spec asks of a cloud's services for metrics, alerts and logs, see lowering.h */
#include "plugins/common/cloud/lower/lowering.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define ALERT_DURATION_S 300

static json_object *if_enabled(json_object *settings)
{
    return json_get_bool(settings, "enabled", true) ? settings : NULL;
}

json_object *monitoring_alerts(json_object *spec)
{
    return json_get_array(if_enabled(json_get_object(spec, "monitoring")), "alerts");
}

bool monitoring_needs_memory(json_object *spec)
{
    json_object *monitoring = if_enabled(json_get_object(spec, "monitoring"));
    json_object *metrics = json_get_array(monitoring, "metrics");
    if (json_find(monitoring_alerts(spec), "type", "memory"))
        return true;
    return monitoring && (!metrics || json_has_string(metrics, "memory_usage"));
}

json_object *monitoring_receivers(json_object *spec)
{
    AUTO_JSON json_object *receivers = json_object_new_array();
    json_each(monitoring_alerts(spec), alert)
        json_each_string(json_get_array(alert, "notify"), address)
            if (!json_has_string(receivers, address) && json_add_string(receivers, address))
                return NULL;
    return STEAL(receivers);
}

int64_t alert_duration_s(json_object *alert)
{
    return json_get_int(alert, "duration", ALERT_DURATION_S);
}

json_object *logging_settings(json_object *spec, const char *service)
{
    return if_enabled(json_get_object(json_get_object(spec, "logging"), service));
}
