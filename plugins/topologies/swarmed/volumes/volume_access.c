/*
 * volume_access.c - the content of volumes through their engines
 *
 * An engine gives and takes archives of what a container sees, whether that runs or not (Docker's reference: "Get an
 * archive of a filesystem resource in a container"). So on each node there is for a while one that has the volumes, of
 * an image with nothing in it, and that never runs.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/tar.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"

#define IMAGE VOLUME_CONTAINER ":1"
/* For how long services wait until leftovers are removed. */
#define SWEEP_MS 30000

/* The engine creates a container's working directory. */
static int add_directory(struct swarm *swarm, const struct volume_access *access, json_object *body, json_object *host)
{
    int failed = json_set_string(body, "WorkingDir", access->directory);
    if (!access->part)
        return failed;
    const char *target = plugin_format(swarm->call, "%s%s", access->directory, strrchr(access->part, '/'));
    return failed || !container_add_mount(host, "bind", access->part, target);
}

static int add_volumes(const struct volume_access *access, json_object *host)
{
    int failed = 0;
    json_object_object_foreach(access->volumes, path, volume) {
        json_object *mount = container_add_mount(host, "volume", json_object_get_string(volume), path);
        json_object *options = json_set_new_object(mount, "VolumeOptions");
        failed |= json_set_bool(options, "NoCopy", true) | volume_add_lineage(options);
    }
    return failed;
}

static json_object *container_of(struct swarm *swarm, const struct volume_access *access)
{
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = json_set_string(body, "Image", IMAGE);
    failed |= json_add_string(json_set_new_array(body, "Cmd"), "it never runs");
    failed |= json_set_string(json_set_new_object(body, "Labels"), LABEL_DEPLOYMENT, swarm->deployment);
    json_object *host = json_set_new_object(body, "HostConfig");
    failed |= !json_set_new_array(host, "Mounts") || json_set_string(host, "NetworkMode", "none");
    failed |= access->directory ? add_directory(swarm, access, body, host) : add_volumes(access, host);
    return failed ? NULL : STEAL(body);
}

int32_t volume_send(struct batch *batch, const char *what, bool may_lack)
{
    struct swarm *swarm = batch->swarm;
    int32_t code = batch_send(batch);
    for (size_t i = 0; !code && i < batch->count; i++) {
        const struct memories_http_response *response = batch->responses[i];
        if (may_lack ? swarm_removed(response) : swarm_accepted(response))
            continue;
        const char *name = batch->nodes[i]->name;
        bool is_used = response->status == 409, is_silent = response->status == 0;
        return plugin_fail(swarm->call,
                           is_used     ? MEMORIES_CONFLICT
                           : is_silent ? MEMORIES_TRANSIENT
                                       : MEMORIES_FAILED,
                           name,
                           is_used     ? "remove the containers on that node that do not belong to the deployment's "
                                         "services"
                           : is_silent ? "run the command again"
                                       : "check whether the disk of that node is full, and run the command again",
                           "%s can't %s: %s", name, what, http_problem(swarm->call, response));
    }
    return code;
}

size_t volume_access_pack(struct swarm *swarm, struct volume_access *list)
{
    size_t count = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        json_object *volumes = list[i].volumes;
        list[i].volumes = NULL;
        if (volumes)
            list[count++] = (struct volume_access){ .node = &swarm->nodes[i], .volumes = volumes };
    }
    return count;
}

enum step { MAKE_IMAGE, MAKE_CONTAINER, REMOVE_CONTAINER, REMOVE_IMAGE };

static struct memories_http_request step_request(struct swarm *swarm, enum step step,
                                                 const struct volume_access *access)
{
    static const char nothing[TAR_END_BYTES] = { 0 };
    static const char *const tar[] = { "Content-Type: application/x-tar", NULL };

    if (step == MAKE_CONTAINER) {
        AUTO_JSON json_object *body = container_of(swarm, access);
        return swarm_post(swarm, access->node, "/containers/create?name=" VOLUME_CONTAINER, body);
    }
    if (step == REMOVE_CONTAINER)
        return swarm_request(swarm, access->node, "DELETE", "/containers/" VOLUME_CONTAINER "?force=1", NULL);
    if (step == REMOVE_IMAGE)
        return swarm_request(swarm, access->node, "DELETE", "/images/" IMAGE "?force=1", NULL);

    struct memories_http_request request =
        swarm_request(swarm, access->node, "POST", "/images/create?fromSrc=-&repo=" VOLUME_CONTAINER "&tag=1", nothing);
    request.body_bytes = sizeof nothing;
    request.headers = tar;
    return request;
}

static int32_t take_step(struct swarm *swarm, enum step step, const char *what, const struct volume_access *list,
                         size_t count)
{
    struct batch batch = { .swarm = swarm, .timeout_ms = VOLUME_TIMEOUT_MS };
    for (size_t i = 0; i < count; i++)
        batch_add(&batch, list[i].node, step_request(swarm, step, &list[i]));
    return volume_send(&batch, what, step != MAKE_IMAGE && step != MAKE_CONTAINER);
}

int32_t volume_access_open(struct swarm *swarm, const struct volume_access *list, size_t count, bool empties)
{
    return FIRST_FAILURE(
        take_step(swarm, REMOVE_CONTAINER, "remove the temporary container that an earlier backup left behind", list,
                  count),
        empties ? volumes_empty(swarm, list, count) : 0,
        take_step(swarm, MAKE_IMAGE, "create the empty Docker image that is used to access the volumes", list, count),
        take_step(swarm, MAKE_CONTAINER, "create a temporary container that mounts the volumes", list, count));
}

int32_t volume_access_close(struct swarm *swarm, const struct volume_access *list, size_t count)
{
    int32_t code =
        take_step(swarm, REMOVE_CONTAINER, "remove the temporary container that mounts the volumes", list, count);
    return code ? code
                : take_step(swarm, REMOVE_IMAGE, "remove the empty Docker image that was used to access the volumes",
                            list, count);
}

/* ---- Leftovers ---- */

static int32_t sweep(struct swarm *swarm, enum step step)
{
    struct batch batch = { .swarm = swarm, .timeout_ms = VOLUME_TIMEOUT_MS };
    for (const struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++)
        if (node->role && node->swarm_state)
            batch_add(&batch, node, step_request(swarm, step, &(struct volume_access){ .node = node }));
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && !swarm->waiting && i < batch.count; i++)
        if (!swarm_removed(batch.responses[i]))
            swarm_wait(swarm, "removing the leftovers of a backup on %s: %s", batch.nodes[i]->name,
                       http_problem(swarm->call, batch.responses[i]));
    return code;
}

int32_t volume_access_sweep(struct swarm *swarm)
{
    int32_t code = sweep(swarm, REMOVE_CONTAINER);
    if (!code && !swarm->waiting)
        code = sweep(swarm, REMOVE_IMAGE);
    if (!code && swarm_waits_for_ms(swarm) >= SWEEP_MS) {
        plugin_log(swarm->call, MEMORIES_LOG_WARNING, "the next backup will retry this unfinished step: %s",
                   swarm->waiting);
        swarm->waiting = NULL;
    }
    return code;
}
