/* alerts.c - what nodes report of the alerts in `monitoring`, see report.h */
#include "operations/status/report.h"

#include <math.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/json.h"

static char *describe(json_object *raised)
{
    const char *node = json_get_string(raised, "node"), *type = json_get_string(raised, "type");
    if (json_says(raised, "type", "space"))
        return text_format("disk space of %s: %s", node, json_get_string(raised, "message"));
    bool is_share = type && (!strcmp(type, "cpu") || !strcmp(type, "memory"));
    const char *unit = is_share ? "%" : "bytes per second";
    return text_format("%s of %s was at %.1f %s over %lld s, above the alert threshold of %.10g %s",
                       type ? type : "a value", node ? node : "a node", json_get_double(raised, "value"), unit,
                       (long long)json_get_int(raised, "duration_s", 0), json_get_double(raised, "threshold"), unit);
}

static int add_alert(json_object *status, json_object *raised)
{
    static const char *const copied[] = { "node", "type", "threshold", "duration_s", NULL };
    json_object *alert = json_add_new_object(json_ensure_array(status, "alerts"));
    AUTO_FREE char *message = describe(raised);
    const char *since = CLOCK_TEXT(json_get_int(raised, "since_ms", 0), false);
    double value = json_get_double(raised, "value");
    return !message || json_take_members(alert, raised, copied) ||
           json_set(alert, "value", json_object_new_double(round(value * 1e4) / 1e4)) ||
           json_set_string(alert, "since", since) || json_set_string(alert, "message", message);
}

int alerts_put(json_object *status, json_object *raised)
{
    int failed = 0;
    json_each_while(raised, alert, !failed)
        failed = add_alert(status, alert);
    return failed ? MEMORIES_NO_MEMORY : 0;
}

int alerts_put_space(json_object *status, json_object *rules, json_object *disk)
{
    int failed = 0;
    json_each(rules, rule) {
        json_object *value = json_get(disk, "used_percent");
        if (json_says(rule, "type", "space") && json_object_get_double(value) > json_get_double(rule, "threshold"))
            failed |= json_set_all(rule, disk) || json_set(rule, "value", json_ref(value)) ||
                      json_set_int(rule, "since_ms", clock_now_ms()) || add_alert(status, rule);
    }
    return failed;
}

int alerts_put_silent(json_object *status, json_object *spec, json_object *silent)
{
    bool matters = json_count(silent) && json_count(json_get(json_get(spec, "monitoring"), "alerts"));
    return matters ? json_set(status, "silent_nodes", json_ref(silent)) : 0;
}
