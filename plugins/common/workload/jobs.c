/* jobs.c - the commands that a workload's node runs at set times, see workload.h */
#include "plugins/common/workload/workload.h"

#include <limits.h>
#include <sys/stat.h>

#include "common/base/json.h"
#include "common/base/text.h"

#define TIMEOUT_S 3600
#define CATCH_UP_S 3600

static const char *key_of(struct spec *spec, const char *job, const char *member)
{
    return plugin_format(spec->call, "config.workload.jobs.%s.%s", job, member);
}

static bool has_zone(const char *name)
{
    struct stat info;
    return !stat(SHORT_TEXT(PATH_MAX, "/usr/share/zoneinfo/%s", name), &info) && S_ISREG(info.st_mode);
}

static int32_t read_job(struct spec *spec, const char *name, json_object *asked, json_object *services,
                        json_object *job)
{
    static const char *const kept[] = { "at", "service", NULL };
    const char *service = json_get_string(asked, "service"), *zone = json_get_string(asked, "time_zone");
    if (service && !json_find(services, "name", service))
        return plugin_fail(spec->call, MEMORIES_INVALID, key_of(spec, name, "service"),
                           "name a service from workload.services, or remove the key", "there is no service \"%s\"",
                           service);
    if (zone && !has_zone(zone) && has_zone("Europe/Berlin")) /* without a tz database here, only the node can tell */
        return plugin_fail(spec->call, MEMORIES_INVALID, key_of(spec, name, "time_zone"),
                           "use a name such as Europe/Berlin; /usr/share/zoneinfo lists the valid names",
                           "there is no time zone \"%s\"", zone);
    int32_t code = command_check(spec, json_get(asked, "command"), key_of(spec, name, "command"));
    if (code)
        return code;
    json_object *schedule = json_set_new_object(job, "schedule");
    spec->failed |= json_set_string(job, "name", name) || json_take_members(job, asked, kept) ||
                    json_set_new(job, "command", command_of(spec, json_get(asked, "command"))) ||
                    json_set_int(job, "timeout_s", json_get_int(asked, "timeout_s", TIMEOUT_S)) ||
                    json_set_int(job, "catch_up_s", json_get_int(asked, "catch_up_s", CATCH_UP_S)) ||
                    json_set_string(schedule, "time_zone", zone ? zone : "UTC");
    return cron_read(spec->call, json_get_string(asked, "at"), key_of(spec, name, "at"), schedule);
}

int32_t jobs_plan(struct spec *spec, json_object *workload, json_object *services, json_object *shipment)
{
    json_object *all = json_get_object(workload, "jobs");
    if (!all)
        return MEMORIES_OK;
    json_object *jobs = json_set_new_array(shipment, "jobs"), *health = json_get(workload, "health");
    spec->failed |= json_set_int(shipment, "jobs_wait_s", json_get_int(health, "start_period_s", START_PERIOD_S));
    json_each_member(all, name, asked) {
        json_object *job = json_add_new_object(jobs);
        spec->failed |= json_set_bool(job, "paused", json_get_bool(workload, "jobs_paused", false));
        int32_t code = read_job(spec, name, asked, services, job);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}
