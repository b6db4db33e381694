/* task.c - what Docker's list tells of one task */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/services/services.h"

const char *task_state(json_object *task)
{
    return json_get_string_or(json_get_object(task, "Status"), "State", "");
}

bool task_is_wanted(json_object *task)
{
    return json_says(task, "DesiredState", "running");
}

bool task_runs(json_object *task)
{
    return task_is_wanted(task) && !strcmp(task_state(task), "running");
}

bool task_has_ended(json_object *task)
{
    static const char *const ends[] = { "complete", "shutdown", "failed", "rejected", "remove", "orphaned" };
    return text_is_among(task_state(task), ends, ARRAY_COUNT(ends));
}

int64_t swarm_time_ms(const char *text)
{
    int64_t ms;
    return text && !clock_parse(text, &ms) ? ms : 0;
}

const char *task_problem(json_object *task)
{
    return text_or_null(json_get_string(json_get_object(task, "Status"), "Err"));
}

const char *task_container(json_object *task)
{
    json_object *status = json_get_object(json_get_object(task, "Status"), "ContainerStatus");
    return text_or_null(json_get_string(status, "ContainerID"));
}

bool task_is_ending(json_object *task)
{
    return !task_has_ended(task) && !task_is_wanted(task) && !json_says(task, "DesiredState", "ready");
}

bool task_is_lost(const struct swarm *swarm, json_object *task)
{
    const struct swarm_node *node = swarm_node_of(swarm, task);
    return node ? swarm_node_is_gone(node) : json_get(task, "NodeID") && !task_is_wanted(task);
}

bool task_is_former(json_object *listed, json_object *task)
{
    static const char *const keys[] = { "ContainerSpec", "Resources", "Networks" };
    json_object *made_by = json_get_object(task, "Spec");
    json_object *present = json_get_object(service_listed_spec(listed), "TaskTemplate");
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!json_object_equal(json_get(made_by, keys[i]), json_get(present, keys[i])))
            return true;
    return service_restarts(made_by) != service_restarts(present);
}

int64_t task_age_ms(struct swarm *swarm, json_object *task)
{
    int64_t since_ms = swarm_time_ms(json_get_string(json_get_object(task, "Status"), "Timestamp"));
    int64_t now_ms = plugin_host->now_ms(swarm->call);
    return since_ms && since_ms <= now_ms ? now_ms - since_ms : INT64_MAX;
}

bool tasks_note_ending(struct swarm *swarm)
{
    int64_t now_ms = plugin_host->now_ms(swarm->call), left_ms = 0;
    json_each(swarm->tasks_listed, task) {
        json_object *container = json_get_object(json_get_object(task, "Spec"), "ContainerSpec");
        int64_t grace_ms = json_get_int(container, "StopGracePeriod", 0) / 1000000;
        int64_t deadline_ms = swarm_time_ms(json_get_string(task, "UpdatedAt")) + grace_ms;
        if (grace_ms > ENGINE_GRACE_MS && task_is_ending(task) && !task_is_lost(swarm, task))
            left_ms = MAX(left_ms, MIN(deadline_ms - now_ms, grace_ms));
    }

    if (left_ms)
        swarm_note_progress(swarm, "ending", left_ms / ENGINE_GRACE_MS);
    return left_ms;
}
