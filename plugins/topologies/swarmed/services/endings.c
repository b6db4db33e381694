/*
 * endings.c - how often the containers of failing services have ended
 *
 * The swarm remembers only one former task of a replica. But each engine keeps its last 256 events, of which a
 * container that starts and ends causes about six.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/services/services.h"

/* {"event":["die"]} */
#define ONLY_ENDINGS "%7B%22event%22%3A%5B%22die%22%5D%7D"

/* {name: entry} of the services that have failed, and the time of the latest failure. New reference. */
static json_object *find_failing(json_object *services, int64_t *latest_ms)
{
    AUTO_JSON json_object *failing = json_object_new_object();
    json_each(services, service) {
        int64_t failed_ms = json_get_int(service, "failed_ms", 0);
        if (failed_ms && json_set(failing, json_get_string(service, "name"), json_ref(service)))
            return NULL;
        *latest_ms = failed_ms > *latest_ms ? failed_ms : *latest_ms;
    }
    return STEAL(failing);
}

/* events: one JSON object a line. */
static int count_endings(json_object *failing, const char *events)
{
    int failed = 0;
    for (const char *line = events; line && *line; line = strchr(line + 1, '\n')) {
        AUTO_JSON json_object *event = json_tokener_parse(line);
        json_object *labels = json_get_object(json_get_object(event, "Actor"), "Attributes");
        json_object *service = json_get(failing, json_get_string(labels, SERVICE_LABEL));
        if (service)
            failed |= json_set_int(service, "endings", json_get_int(service, "endings", 0) + 1);
    }
    return failed;
}

int services_count_endings(struct swarm *swarm, json_object *services)
{
    int64_t until_ms = 0;
    AUTO_JSON json_object *failing = find_failing(services, &until_ms);
    if (!failing || !until_ms)
        return failing ? 0 : MEMORIES_NO_MEMORY;
    /* An engine answers only when its clock has passed `until`. */
    const char *path = swarm_format(swarm, "/events?since=1&until=%lld.%03d&filters=%s", (long long)(until_ms / 1000),
                                    (int)(until_ms % 1000), ONLY_ENDINGS);
    struct batch batch = { .swarm = swarm };
    array_each(swarm->nodes, swarm->count, node)
        if (node->info)
            batch_ask(&batch, node, "GET", path);
    int failed = batch_send(&batch);
    for (size_t i = 0; !failed && i < batch.count; i++)
        failed = batch.responses[i]->status == 200 ? count_endings(failing, batch.responses[i]->body) : 0;
    return failed;
}
