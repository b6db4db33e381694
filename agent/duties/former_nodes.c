/*
 * former_nodes.c - stops a replaced node whose machine was given up and has returned, so that nothing runs twice
 *
 * Each call that changes the deployment does that. But such a call takes the lease and is an event, so this looks
 * first.
 *
 * State: "last_ms", when it has last looked.
 */
#include "agent/duties/duties.h"
#include "agent/visit/act.h"

/* A look takes as long as the provider waits for a machine that is still away. */
#define EVERY_MS (2 * MINUTE_MS)

/* The answer of memories_discover, as a new reference; NULL: it is not known. */
static json_object *discover(const struct visit *visit)
{
    AUTO_ERROR memories_error *error = NULL;
    memories_config *config = memories_export(visit->context, visit->id, &error);
    json_object *found = config ? document_take(memories_discover(visit->context, config, &error)) : NULL;
    memories_config_free(config);
    if (error && !*visit->is_ending)
        log_error(visit->id, error);
    return found;
}

static const char *running_address(json_object *resources, json_object *abandoned)
{
    json_each(resources, node) {
        const char *address = json_get_string(json_get(node, "outputs"), "private_address");
        if (address && json_has_string(abandoned, address) && !json_says(node, "state", "stopped"))
            return address;
    }
    return NULL;
}

void former_nodes_run(struct visit *visit)
{
    json_object *abandoned = json_get_array(visit->care, "abandoned");
    if (!abandoned) {
        json_object_object_del(visit->state, "last_ms");
        act_forget(visit);
        return;
    }
    bool is_at_rest = visit_is_undisturbed(visit) || json_says(visit->record, "status", "stopped");
    if (!is_at_rest || !clock_has_passed(json_get_int(visit->state, "last_ms", 0), visit->now_ms, EVERY_MS))
        return;
    json_set_int(visit->state, "last_ms", visit->now_ms);
    AUTO_JSON json_object *found = discover(visit);
    json_object *resources = json_get_array(json_find(found, "deployment_id", visit->id), "resources");
    const char *address = running_address(resources, abandoned);
    if (found && !address)
        act_forget(visit);
    if (!address ||
        !act_begin(visit, "stopping the old node at %s, which was replaced and whose machine is reachable again",
                   address))
        return;
    memories_error *error = NULL;
    memories_deployment_free(memories_resume(visit->context, visit->id, 0, &error));
    act_end(visit, error);
}
