/* alarms.c - finds and disarms etcd's alarms */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"

/* AlarmRequest.AlarmAction of rpc.proto */
#define ALARM_DEACTIVATE 2

const char *alarm_name(enum alarm alarm)
{
    return alarm == ALARM_NOSPACE ? "NOSPACE" : "CORRUPT";
}

/* A member's errors have all alarms of the cluster, as "memberID:457698568038022572 alarm:NOSPACE ". */
static bool is_alarm(json_object *error, enum alarm alarm, uint64_t *raised_by)
{
    char name[32];
    const char *text = json_object_get_string(error);
    return text && sscanf(text, "memberID:%" SCNu64 " alarm:%31s", raised_by, name) == 2 &&
           !strcmp(name, alarm_name(alarm));
}

bool alarm_is_known_to(const struct member *member, enum alarm alarm, uint64_t *raised_by)
{
    uint64_t unused;
    json_each(member->errors, error)
        if (is_alarm(error, alarm, raised_by ? raised_by : &unused))
            return true;
    return false;
}

bool alarm_find(const struct cluster *cluster, enum alarm alarm, uint64_t *raised_by)
{
    array_each(cluster->members, cluster->count, member)
        if (alarm_is_known_to(member, alarm, raised_by))
            return true;
    return false;
}

int32_t alarm_disarm(struct cluster *cluster, enum alarm alarm, bool *is_disarmed)
{
    *is_disarmed = true;
    json_each(cluster->spokesman->errors, error) {
        const struct memories_http_response *response;
        uint64_t id;
        if (!is_alarm(error, alarm, &id))
            continue;
        const char *body = plugin_format(cluster->call, "{\"action\":%d,\"memberID\":\"%" PRIu64 "\",\"alarm\":%d}",
                                         ALARM_DEACTIVATE, id, alarm);
        int32_t code = cluster_post(cluster, cluster->spokesman, "/v3/maintenance/alarm", body, &response);
        if (code)
            return code;
        *is_disarmed &= response->status == 200;
    }
    return MEMORIES_OK;
}
