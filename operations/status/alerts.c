/* alerts.c - what nodes report of the alerts in `monitoring`, see report.h */
#include "operations/status/report.h"

#include <math.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/json.h"

static char *describe(json_object *raised)
{
    const char *node = json_get_string(raised, "node"), *type = json_get_string(raised, "type");
    bool is_share = type && (!strcmp(type, "cpu") || !strcmp(type, "memory"));
    const char *unit = is_share ? "%" : "bytes a second";
    return text_format("%s of %s was at %.1f %s over %lld s, above %.10g %s", type ? type : "a value",
                       node ? node : "a node", json_object_get_double(json_get(raised, "value")), unit,
                       (long long)json_get_int(raised, "duration_s", 0),
                       json_object_get_double(json_get(raised, "threshold")), unit);
}

static int add_alert(json_object *alerts, json_object *raised)
{
    static const char *const copied[] = { "node", "type", "threshold", "duration_s" };
    AUTO_JSON json_object *alert = json_object_new_object();
    AUTO_FREE char *message = describe(raised);
    char since[CLOCK_TEXT_BYTES];
    clock_format(json_get_int(raised, "since_ms", 0), false, since);
    int failed = !alert || !message;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(copied); i++)
        failed = json_set(alert, copied[i], json_ref(json_get(raised, copied[i])));
    double value = json_object_get_double(json_get(raised, "value"));
    return failed || json_set(alert, "value", json_object_new_double(round(value * 1e4) / 1e4)) ||
           json_set_string(alert, "since", since) || json_set_string(alert, "message", message) ||
           json_add(alerts, STEAL(alert));
}

int alerts_put(json_object *status, json_object *raised)
{
    AUTO_JSON json_object *alerts = json_object_new_array();
    int failed = !alerts;
    for (size_t i = 0; !failed && i < json_count(raised); i++)
        failed = add_alert(alerts, json_object_array_get_idx(raised, i));
    return failed || (json_count(alerts) && json_set(status, "alerts", STEAL(alerts))) ? MEMORIES_NO_MEMORY : 0;
}

int alerts_put_silent(json_object *status, json_object *spec, json_object *silent)
{
    bool matters = json_count(silent) && json_count(json_get(json_get(spec, "monitoring"), "alerts"));
    return matters ? json_set(status, "silent_nodes", json_ref(silent)) : 0;
}
