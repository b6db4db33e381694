/*
 * check.c - `converge` with "check": what an update would do to the swarm, and whether it can be done
 *
 * The engines are asked only if the specs leave a question open. Where they do not answer, the specs decide.
 */

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

/* A plan does not wait for the end of an election. */
#define CHECK_TIMEOUT_MS 5000

struct check {
    struct swarm *swarm; /* its spec is the one on record */
    json_object *wanted;
    json_object *proven; /* with which the deployment has last worked; NULL: it never has */
    json_object *result;
    bool has_asked;
};

static int32_t ask(struct check *check)
{
    struct swarm *swarm = check->swarm;
    if (check->has_asked)
        return MEMORIES_OK;
    check->has_asked = true;
    swarm->timeout_ms = CHECK_TIMEOUT_MS;
    int32_t code = swarm_ask(swarm);
    return !code && swarm->manager ? swarm_read(swarm) : code;
}

static json_object *setting_of(json_object *spec, const char *key)
{
    return json_get(json_get_object(spec, "swarm"), key);
}

/* The way back from an update that has not worked is always open. */
static bool is_new(const struct check *check, const char *key)
{
    json_object *wanted = setting_of(check->wanted, key);
    return !json_object_equal(wanted, setting_of(check->swarm->spec, key)) &&
           !json_object_equal(wanted, setting_of(check->proven, key));
}

static bool is_switched_on(const struct swarm *swarm)
{
    return ARRAY_FIND(swarm->nodes, swarm->count, state, "ready");
}

/* Another network replaces all nodes, and the swarm begins again. */
static bool begins_again(const struct check *check)
{
    return !json_object_equal(json_get(json_get_object(check->wanted, "network"), "cidr"),
                              json_get(json_get_object(check->swarm->spec, "network"), "cidr"));
}

/* ---- What can't be changed ---- */

static int32_t check_engine_port(struct check *check)
{
    const struct swarm *swarm = check->swarm;
    if (!is_new(check, "engine_port") || !is_switched_on(swarm) || begins_again(check))
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_UNSUPPORTED, "config.swarm.engine_port",
                       plugin_format(swarm->call,
                                     "run memories stop %s, then repeat this update, then run memories start %s",
                                     swarm->deployment, swarm->deployment),
                       "the Docker engines listen on port %d, and must all change to port %d at the same time",
                       json_object_get_int(setting_of(swarm->spec, "engine_port")),
                       json_object_get_int(setting_of(check->wanted, "engine_port")));
}

static int32_t check_address_pool(struct check *check)
{
    const struct swarm *swarm = check->swarm;
    if (!is_new(check, "address_pool") || begins_again(check))
        return MEMORIES_OK;
    int32_t code = ask(check);
    json_object *told = json_at(json_get_array(swarm_cluster(swarm), "DefaultAddrPool"), 0);
    const char *present = json_object_get_string(told ? told : setting_of(swarm->spec, "address_pool"));
    if (code || json_object_equal(told, setting_of(check->wanted, "address_pool")))
        return code;
    return plugin_fail(
        swarm->call, MEMORIES_UNSUPPORTED, "config.swarm.address_pool",
        plugin_format(swarm->call,
                      "keep `address_pool: %s`, or save the data with memories backup and create another swarm "
                      "with: memories deploy FILE --from BACKUP",
                      present),
        "Docker can't change the address pool of an existing swarm; the current pool is %s", present);
}

static int32_t check_archives(struct check *check)
{
    int32_t code = MEMORIES_OK;
    json_each_while(json_get_array(check->wanted, "services"), service, !code && is_switched_on(check->swarm))
        code = image_require(check->swarm, check->wanted, service);
    return code;
}

/* ---- What is changed ---- */

static int32_t add_settings(struct check *check)
{
    struct memories_call *call = check->swarm->call;
    int before = json_object_get_int(setting_of(check->swarm->spec, "heartbeat_period_s"));
    int after = json_object_get_int(setting_of(check->wanted, "heartbeat_period_s"));
    if (before == after)
        return MEMORIES_OK;
    json_object *change = json_add_new_object(json_set_new_array(check->result, "settings"));
    int failed = json_set_string(change, "input", "swarm.heartbeat_period_s");
    failed |= json_set_int(change, "before", before) | json_set_int(change, "after", after);
    failed |= json_set_string(change, "text", plugin_format(call, "swarm.heartbeat_period_s: %d -> %d", before, after));
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* A rollback goes further back than the nodes keep images. The new build may differ from the one that has worked. */
static int32_t add_new_build(struct check *check)
{
    struct swarm *swarm = check->swarm;
    json_object *service = workload_image_service(check->wanted);
    const char *before = json_get_string(workload_image_service(swarm->spec), "image");
    const char *after = json_get_string(service, "image");
    if (!after || text_equals(before, after))
        return MEMORIES_OK;

    int32_t code = ask(check);
    if (code || !old_images_had_build(swarm, after))
        return code;
    bool is_held;
    code = workload_image_is_held(swarm, service, &is_held);
    if (code || is_held)
        return code;

    const char *text =
        swarm_format(swarm, "workload: no node has this version's image any more, so %s builds the image again",
                     json_get_string(service, "built_on"));
    int failed = json_add_object(json_ensure_array(check->result, "settings"), JSON_TEXT("input", "workload"),
                                 JSON_TEXT("before", before), JSON_TEXT("after", after), JSON_TEXT("text", text));
    return failed ? plugin_no_memory(swarm->call) : MEMORIES_OK;
}

static int32_t add_losses(struct check *check)
{
    if (!volumes_are_affected(check->proven, check->wanted))
        return MEMORIES_OK;
    json_object *losses = json_set_new_array(check->result, "data_loss");
    int32_t code = losses ? ask(check) : plugin_no_memory(check->swarm->call);
    return code ? code : volumes_find_losses(check->swarm, check->proven, check->wanted, losses);
}

/* A spec from before images were pinned does not say which ones run, and their archives may have been built again. */
static int32_t add_pinned(struct check *check)
{
    struct swarm *swarm = check->swarm;
    if (json_get(swarm->spec, "pinned") || !json_get(check->wanted, "pinned"))
        return MEMORIES_OK;
    int32_t code = MEMORIES_OK;
    json_each_while(json_get_array(swarm->spec, "services"), service, !code) {
        const char *name = json_get_string(service, "name");
        if (!json_get(service, "image_archive"))
            continue;
        code = ask(check);
        json_object *container = service_container(service_listed_spec(service_listed(swarm, name)));
        const char *image = json_get_string(container, "Image");
        if (!code && image && image_pin(check->result, name, image))
            code = plugin_no_memory(swarm->call);
    }
    return code;
}

int32_t swarm_check_update(struct swarm *swarm)
{
    static int32_t (*const steps[])(struct check * check) = {
        check_engine_port, check_address_pool, check_archives, add_settings, add_new_build, add_losses, add_pinned,
    };
    AUTO_JSON json_object *result = json_object_new_object();
    struct check check = { .swarm = swarm,
                           .wanted = json_get_object(swarm->request, "wanted"),
                           .proven = json_get_object(swarm->request, "proven"),
                           .result = result };
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < ARRAY_COUNT(steps); i++)
        code = steps[i](&check);
    return code ? code : plugin_result(swarm->call, swarm->out_of_memory ? NULL : STEAL(result));
}
