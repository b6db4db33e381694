/* service.c - the services of the swarm: making them as the spec says */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"

/* Docker stops what is in a network that ends, and tells so late. */
#define NETWORK_MS 30000

/* Docker can't change a network that is there. The other kind has another name, to which each service moves. */
const char *services_network(const struct swarm *swarm)
{
    return swarm_is_encrypted(swarm) ? ENCRYPTED_NETWORK : SERVICE_NETWORK;
}

/* ---- existing services ---- */

json_object *service_listed_spec(json_object *listed)
{
    return json_get_object(listed, "Spec");
}

const char *service_name(json_object *listed)
{
    return json_get_string(service_listed_spec(listed), "Name");
}

json_object *service_listed(const struct swarm *swarm, const char *name)
{
    for (size_t i = 0; i < json_count(swarm->services_listed); i++)
        if (text_equals(service_name(json_at(swarm->services_listed, i)), name))
            return json_at(swarm->services_listed, i);
    return NULL;
}

int64_t service_replicas(json_object *spec)
{
    return json_get_int(json_get_object(json_get_object(spec, "Mode"), "Replicated"), "Replicas", -1);
}

int64_t service_age_ms(struct swarm *swarm, json_object *listed)
{
    return plugin_host->now_ms(swarm->call) - swarm_time_ms(json_get_string(listed, "CreatedAt"));
}

bool service_is_job(json_object *listed)
{
    json_object *spec = service_listed_spec(listed), *mode = json_get_object(spec, "Mode");
    return json_get(mode, "ReplicatedJob") || json_get(mode, "GlobalJob") || label_in(spec, LABEL_RELEASE);
}

int service_set_replicas(json_object *spec, int64_t replicas)
{
    return json_set_int(json_get_object(json_get_object(spec, "Mode"), "Replicated"), "Replicas", replicas);
}

json_object *service_container(json_object *spec)
{
    return json_get_object(json_get_object(spec, "TaskTemplate"), "ContainerSpec");
}

json_object *container_data_mounts(json_object *container)
{
    return json_get(json_get(container, "Labels"), LABEL_ROUTES) ? NULL : json_get_array(container, "Mounts");
}

bool service_has_volumes(json_object *spec)
{
    json_each(container_data_mounts(service_container(spec)), mount)
        if (!text_equals(json_get_string(mount, "Type"), "bind"))
            return true;
    return false;
}

/* ---- restarts ---- */

const char *service_restart_at(const struct swarm *swarm, const char *name)
{
    json_object *restart = json_get_object(swarm->request, "restart");
    return json_says(restart, "service", name) ? json_get_string(restart, "at") : NULL;
}

int64_t service_restarts(json_object *task_spec)
{
    return json_get_int(task_spec, "ForceUpdate", 0);
}

/* Docker replaces the tasks when their number of restarts is another one. So each spec has the number of the one before
 * it, and the label tells which restart has been counted. */
static int count_restarts(struct swarm *swarm, json_object *listed, json_object *spec)
{
    json_object *former = service_listed_spec(listed);
    const char *counted = label_in(former, LABEL_RESTART);
    const char *asked = service_restart_at(swarm, json_get_string(spec, "Name"));
    bool is_due = asked && !text_is_same(asked, counted);
    int64_t restarts = service_restarts(json_get_object(former, "TaskTemplate")) + is_due;
    int failed = restarts ? json_set_int(json_get_object(spec, "TaskTemplate"), "ForceUpdate", restarts) : 0;
    if (asked || counted)
        failed |= json_set_string(json_get_object(spec, "Labels"), LABEL_RESTART, asked ? asked : counted);
    return failed;
}

/* Replicas are compared too: a release of nodes raises them for a while, and may have been called off. A paced update
 * sets them itself at its end. */
static bool is_as_wanted(json_object *listed, json_object *wanted)
{
    return definition_is_same(service_listed_spec(listed), wanted) &&
           !label_in(service_listed_spec(listed), LABEL_RECREATED) &&
           text_is_same(label_in(service_listed_spec(listed), LABEL_RESTART), label_in(wanted, LABEL_RESTART)) &&
           text_is_same(label_in(service_listed_spec(listed), LABEL_LOGIN), label_in(wanted, LABEL_LOGIN)) &&
           text_is_same(label_in(service_listed_spec(listed), LABEL_VERSION), label_in(wanted, LABEL_VERSION)) &&
           (pace_is_on(listed) || service_replicas(service_listed_spec(listed)) == service_replicas(wanted));
}

bool service_is_ours(const struct swarm *swarm, json_object *listed)
{
    return text_equals(label_in(service_listed_spec(listed), LABEL_DEPLOYMENT), swarm->deployment);
}

/* ---- making it so ---- */

int32_t service_update(struct swarm *swarm, json_object *listed, json_object *spec)
{
    const char *path = swarm_update_path(swarm, "services", listed);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_post(swarm, swarm->manager, path, spec), &response);
    if (!code && !swarm_accepted(response))
        swarm_wait(swarm, "updating %s: %s", service_name(listed), http_problem(swarm->call, response));
    return code;
}

/* Docker assumes the MTU of Ethernet, unless it is told another one. It subtracts what VXLAN and ESP take itself. */
static int add_mtu(struct swarm *swarm, json_object *body)
{
    int64_t mtu = json_get_int(swarm->request, "mtu", ETHERNET_MTU);
    if (mtu >= ETHERNET_MTU)
        return 0;
    return json_set_string(json_ensure_object(body, "Options"), "com.docker.network.driver.mtu",
                           swarm_format(swarm, "%lld", (long long)mtu));
}

static bool is_network_wanted(const struct swarm *swarm, const char *name)
{
    json_each_while(json_get_array(swarm->spec, "services"), service, !strcmp(name, MODEL_NETWORK))
        if (json_has_string(json_get_array(service, "networks"), name))
            return true;
    return !strcmp(name, services_network(swarm));
}

/* The models' network is not "Internal": Docker 20.10 would make it the worker's way out even so. */
static int describe_network(const char *name, json_object *body)
{
    if (!strcmp(name, MODEL_NETWORK))
        return json_set_string(body, "Driver", "bridge") | json_set_string(body, "Scope", "swarm");
    int failed = json_set_string(body, "Driver", "overlay") | json_set_bool(body, "Attachable", true);
    if (!strcmp(name, ENCRYPTED_NETWORK))
        failed |= json_set_string(json_ensure_object(body, "Options"), "encrypted", "");
    return failed;
}

/* A network is made once, and never changed. */
static int32_t ensure_network(struct swarm *swarm, const char *name)
{
    const char *path = swarm_format(swarm, "/networks/%s?scope=swarm", name);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "GET", path, NULL), &response);
    if (code || response->status == 200)
        return code;
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = json_set_string(body, "Name", name) | json_set_bool(body, "CheckDuplicate", true);
    failed |= json_set_string(json_set_new_object(body, "Labels"), LABEL_DEPLOYMENT, swarm->deployment);
    failed |= describe_network(name, body) | add_mtu(swarm, body);
    code = swarm_send(swarm, swarm_post(swarm, swarm->manager, "/networks/create", failed ? NULL : body), &response);
    if (!code && !swarm_accepted(response) && response->status != 409)
        swarm_wait(swarm, "creating the services' network: %s", http_problem(swarm->call, response));
    return code;
}

struct change {
    json_object *listed; /* NULL: to be created */
    json_object *spec;   /* owned; NULL: to be removed */
};

static int32_t note_changes(struct swarm *swarm, struct change *changes, size_t *count)
{
    json_object *services = json_get_array(swarm->spec, "services");
    AUTO_JSON json_object *wanted = json_name_set(services, "name");
    if (!wanted)
        return plugin_no_memory(swarm->call);
    json_each(services, service) {
        const char *name = json_get_string(service, "name");
        json_object *listed = service_listed(swarm, name);
        AUTO_JSON json_object *spec = NULL;
        if (listed && !service_is_ours(swarm, listed))
            return plugin_fail(swarm->call, MEMORIES_CONFLICT, name,
                               "remove the existing service, or give the configured service another name",
                               "the swarm already has a service %s, which does not belong to the deployment %s", name,
                               swarm->deployment);
        int32_t code = definition_make(swarm, service, &spec);
        if (code)
            return code;
        if (count_restarts(swarm, listed, spec))
            return plugin_no_memory(swarm->call);
        if (!listed || !is_as_wanted(listed, spec))
            changes[(*count)++] = (struct change){ listed, STEAL(spec) };
    }
    json_each(swarm->services_listed, listed) {
        if (service_is_ours(swarm, listed) && !json_get(wanted, service_name(listed)))
            changes[(*count)++] = (struct change){ listed, NULL };
    }
    return MEMORIES_OK;
}

static struct memories_http_request change_request(struct swarm *swarm, const struct change *change)
{
    if (change->spec) {
        const char *path = change->listed ? swarm_update_path(swarm, "services", change->listed) : "/services/create";
        struct memories_http_request request = swarm_post(swarm, swarm->manager, path, change->spec);
        registry_add_header(swarm, change->listed, change->spec, &request);
        return request;
    }
    const char *path = swarm_format(swarm, "/services/%s", json_get_string(change->listed, "ID"));
    return swarm_request(swarm, swarm->manager, "DELETE", path, NULL);
}

static int32_t send_changes(struct swarm *swarm, const struct change *changes, size_t count)
{
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++)
        batch_add(&batch, NULL, change_request(swarm, &changes[i]));
    int32_t code = batch_send(&batch);
    const struct memories_http_response **responses = batch.responses;
    for (size_t i = 0; !code && i < count; i++) {
        const char *name =
            json_get_string(changes[i].spec ? changes[i].spec : service_listed_spec(changes[i].listed), "Name");
        if (responses[i]->status == 400 || responses[i]->status == 501)
            return plugin_fail(swarm->call, MEMORIES_INVALID, name, "correct the service's configuration",
                               "Docker rejects service %s: %s", name, http_problem(swarm->call, responses[i]));
        if (!swarm_accepted(responses[i]))
            swarm_wait(swarm, "service %s: %s", name, http_problem(swarm->call, responses[i]));
    }
    size_t all = json_count(json_get_array(swarm->spec, "services"));
    if (!code && !swarm->waiting)
        swarm_wait(swarm, "%zu service%s being created", all, all == 1 ? " is" : "s are");
    return code;
}

/* Every node that stays gets new images before a task needs them. */
static int32_t load_everywhere(struct swarm *swarm)
{
    const struct swarm_node **nodes = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *nodes);
    size_t count = 0;
    if (!nodes)
        return plugin_no_memory(swarm->call);
    array_each(swarm->nodes, swarm->count, node)
        if (node->role && node->swarm_state)
            nodes[count++] = node;
    return images_load(swarm, nodes, count);
}

/* Docker can't change the mode of a service. And the volumes of a service that goes may be those of one that comes. */
static bool goes_first(const struct change *change)
{
    json_object *present = service_listed_spec(change->listed);
    if (!change->spec)
        return service_has_volumes(present);
    return present && (service_replicas(present) < 0) != (service_replicas(change->spec) < 0);
}

/* Removes the services that are in the way of the other changes. These follow in a later call. */
static int32_t make_way(struct swarm *swarm, const struct change *changes, size_t count)
{
    struct change *removals = plugin_host->allocate(swarm->call, count * sizeof *removals);
    size_t removed = 0;
    if (!removals)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++)
        if (goes_first(&changes[i]))
            removals[removed++] = (struct change){ .listed = changes[i].listed };
    return removed ? send_changes(swarm, removals, removed) : MEMORIES_OK;
}

/* Nothing else may have the volumes that tasks are about to get. Services with volumes are created after each backup
 * and each restore, which remove them before they begin. */
static int32_t free_volumes(struct swarm *swarm, const struct change *changes, size_t count)
{
    bool mounts = false, creates = false;
    for (size_t i = 0; i < count; i++) {
        mounts |= service_has_volumes(changes[i].spec);
        creates |= service_has_volumes(changes[i].spec) &&
                   (!changes[i].listed || label_in(service_listed_spec(changes[i].listed), LABEL_RECREATED));
    }
    int32_t code = mounts ? volumes_await_removed(swarm) : MEMORIES_OK;
    if (!code && !swarm->waiting && creates)
        code = volume_access_sweep(swarm);
    return !code && !swarm->waiting && mounts ? volumes_begin(swarm) : code;
}

/* No service is changed before all have their files, and logins that work. */
static int32_t provide(struct swarm *swarm, const struct change *changes, size_t count)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !swarm->waiting && i < count; i++) {
        if (!changes[i].spec)
            continue;
        code = FIRST_FAILURE(registry_try_login(swarm, changes[i].listed, changes[i].spec),
                             files_bring(swarm, changes[i].spec));
    }
    return code;
}

/* What the tasks of the changed services need on the nodes and in the swarm, apart from volumes. */
static int32_t supply(struct swarm *swarm, const struct change *changes, size_t count)
{
    int32_t code = load_everywhere(swarm);
    if (!code && !swarm->waiting)
        code = provide(swarm, changes, count);
    if (!code && !swarm->waiting)
        code = ensure_network(swarm, services_network(swarm));
    if (!code && !swarm->waiting && is_network_wanted(swarm, MODEL_NETWORK))
        code = ensure_network(swarm, MODEL_NETWORK);
    return code;
}

int32_t service_prepare(struct swarm *swarm, json_object *definition)
{
    const struct change change = { .spec = definition };
    int32_t code = supply(swarm, &change, 1);
    return code || swarm->waiting ? code : free_volumes(swarm, &change, 1);
}

static int32_t make_changes(struct swarm *swarm, const struct change *changes, size_t count)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !swarm->waiting && i < count; i++)
        if (changes[i].listed && changes[i].spec && !goes_first(&changes[i]))
            code = pace_begin(swarm, changes[i].listed, changes[i].spec);
    if (!code && !swarm->waiting)
        code = supply(swarm, changes, count);
    if (!code && !swarm->waiting)
        code = make_way(swarm, changes, count);
    if (!code && !swarm->waiting)
        code = free_volumes(swarm, changes, count);
    return code || swarm->waiting ? code : send_changes(swarm, changes, count);
}

static struct change *find_change(struct change *changes, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++)
        if (text_equals(json_get_string(changes[i].spec, "Name"), name))
            return &changes[i];
    return NULL;
}

static void drop_change(struct change *changes, size_t *count, struct change *change)
{
    json_object_put(change->spec);
    *count -= 1;
    memmove(change, change + 1, (size_t)(changes + *count - change) * sizeof *change);
}

/* A new task of memories-api has no notes until it has reached memories-db. So the former tasks go on answering as long
 * as that is being replaced. */
static int32_t put_database_first(struct swarm *swarm, struct change *changes, size_t *count)
{
    struct change *api = server_is_planned(swarm->spec) ? find_change(changes, *count, SERVER_API) : NULL;
    if (!api || !api->listed)
        return MEMORIES_OK;
    bool stays = find_change(changes, *count, SERVER_DATABASE);
    int32_t code = stays ? MEMORIES_OK : service_await(swarm, SERVER_DATABASE);
    if (!code && !stays && !swarm->waiting)
        code = copies_check_change(swarm, &stays);
    if (stays)
        drop_change(changes, count, api);
    return code;
}

/* Many programs end if they can't reach their database at the start, and that would fail the update. */
static int32_t put_route_first(struct swarm *swarm, struct change *changes, size_t *count)
{
    if (!*count || !service_is_route(service_of_spec(swarm, GATEWAY_ROUTE_HOST)))
        return MEMORIES_OK;
    if (!find_change(changes, *count, GATEWAY_ROUTE_HOST))
        return service_await(swarm, GATEWAY_ROUTE_HOST);
    for (size_t i = *count; i-- > 0;)
        if (!json_says(changes[i].spec, "Name", GATEWAY_ROUTE_HOST))
            drop_change(changes, count, &changes[i]);
    return MEMORIES_OK;
}

static bool precedes_release(const struct swarm *swarm, const struct change *change)
{
    json_object *service = change->spec ? service_of_spec(swarm, json_get_string(change->spec, "Name")) : NULL;
    return service_is_route(service) || (!change->listed && release_command_may_need(swarm, service));
}

/* While the release command is due, the only changes are those that it may need. It starts when they are made. */
static int32_t put_release_first(struct swarm *swarm, struct change *changes, size_t *count)
{
    bool is_due;
    int32_t code = release_command_settle(swarm, &is_due);
    if (code || !is_due)
        return code;

    for (size_t i = *count; i-- > 0;)
        if (!precedes_release(swarm, &changes[i]))
            drop_change(changes, count, &changes[i]);
    if (*count)
        return MEMORIES_OK;

    if (service_is_route(service_of_spec(swarm, GATEWAY_ROUTE_HOST)))
        code = service_await(swarm, GATEWAY_ROUTE_HOST);
    return code || swarm->waiting ? code : release_command_start(swarm);
}

/* After a backup only those come back that it has removed. */
static void keep_stopped(const struct swarm *swarm, struct change *changes, size_t *count)
{
    json_object *stopped = json_get_object(swarm->request, "stopped");
    for (size_t i = *count; stopped && i-- > 0;)
        if (changes[i].listed || !json_get(stopped, json_get_string(changes[i].spec, "Name")))
            drop_change(changes, count, &changes[i]);
}

bool service_is_put_off(const struct swarm *swarm, const char *name)
{
    return json_get(swarm->put_off, name);
}

/* The gateways judge the new tasks of the others, and must have targets when they are replaced themselves. */
static bool comes_later(struct swarm *swarm, const struct change *change, bool is_gateways_turn)
{
    json_object *service = change->spec ? service_of_spec(swarm, json_get_string(change->spec, "Name")) : NULL;
    if (service && service == gateways_service(swarm))
        return change->listed && !is_gateways_turn;
    return gateways_hold_port_of(swarm, service);
}

static int32_t put_off(struct swarm *swarm, struct change *changes, size_t *count, bool is_gateways_turn)
{
    json_replace(&swarm->put_off, json_object_new_object());
    for (size_t i = *count; i-- > 0;) {
        if (!comes_later(swarm, &changes[i], is_gateways_turn))
            continue;
        if (json_set_bool(swarm->put_off, json_get_string(changes[i].spec, "Name"), true))
            return plugin_no_memory(swarm->call);
        drop_change(changes, count, &changes[i]);
    }
    return MEMORIES_OK;
}

static int32_t apply(struct swarm *swarm, bool is_gateways_turn)
{
    size_t most = json_count(json_get_array(swarm->spec, "services")) + json_count(swarm->services_listed), count = 0;
    struct change *changes = plugin_host->allocate(swarm->call, (most + 1) * sizeof *changes);
    if (!changes)
        return plugin_no_memory(swarm->call);
    int32_t code = note_changes(swarm, changes, &count);
    keep_stopped(swarm, changes, &count);
    if (!code)
        code = put_off(swarm, changes, &count, is_gateways_turn);
    if (!code && !json_get(swarm->request, "stopped"))
        code = put_release_first(swarm, changes, &count);
    if (!code && !swarm->waiting && !json_get(swarm->request, "stopped"))
        code = put_route_first(swarm, changes, &count);
    if (!code && !swarm->waiting)
        code = put_database_first(swarm, changes, &count);
    if (!code && count && !swarm->waiting)
        code = make_changes(swarm, changes, count);
    for (size_t i = 0; i < count; i++)
        json_object_put(changes[i].spec);
    return code;
}

int32_t services_apply(struct swarm *swarm)
{
    return apply(swarm, false);
}

/* As on a standalone, a workload's first deployment fails unless its site serves. pace.c judges the later versions. */
static int32_t await_first_answer(struct swarm *swarm)
{
    json_object *service = json_find_having(json_get(swarm->spec, "services"), "http");
    if (!json_get_bool(swarm->request, "never_worked", false) || !json_get_int(service, "replicas", 0))
        return MEMORIES_OK;

    struct verdict verdict;
    int32_t code = gateway_reports_judge(swarm, service, &verdict);
    if (code || !verdict.node || verdict.is_served)
        return code;

    const char *name = json_get_string(service, "name");
    int64_t patience_ms = pace_patience_ms(swarm, service);
    swarm_wait(swarm, "waiting for service %s to pass its health check", name);
    if (swarm_waits_for_ms(swarm) < patience_ms)
        return MEMORIES_OK;

    json_object *port = json_find_int(json_get(service, "balanced_ports"), "published",
                                      json_get_int(json_get(service, "http"), "port", 0));
    const char *path = json_get_string(json_get(service, "http"), "check");
    return plugin_fail(swarm->call, MEMORIES_FAILED, name,
                       "make the program listen on all addresses at the port in the variable PORT, or set `port` to "
                       "the image's port; if the program starts slowly, raise workload.health.start_period_s",
                       "after %lld s no task of service %s %s%s at its port %d", (long long)patience_ms / 1000, name,
                       path ? "passes the health check of " : "accepts connections", path ? path : "",
                       (int)json_get_int(port, "target", 0));
}

int32_t services_apply_gateways(struct swarm *swarm)
{
    if (service_is_put_off(swarm, GATEWAY_SERVICE) && gateways_service(swarm))
        return apply(swarm, true);
    int32_t code = gateways_service(swarm) ? service_await(swarm, GATEWAY_SERVICE) : MEMORIES_OK;
    bool are_leaving = !gateways_service(swarm) && gateways_exist(swarm);
    if (!code && !swarm->waiting && (are_leaving || (swarm->put_off && json_object_object_length(swarm->put_off))))
        swarm_wait(swarm, "draining the old gateways");
    return code || swarm->waiting ? code : await_first_answer(swarm);
}

static const char *former_network(const struct swarm *swarm)
{
    json_each(swarm->networks_listed, network) {
        const char *name = json_get_string(network, "Name"), *owner = label_in(network, LABEL_DEPLOYMENT);
        if (name && text_equals(owner, swarm->deployment) && !is_network_wanted(swarm, name))
            return json_get_string(network, "Id");
    }
    return NULL;
}

/* Containers of others may be in it, and stay so: then the next change tries again. */
int32_t services_leave_network(struct swarm *swarm)
{
    const char *id = former_network(swarm);
    if (!id)
        return MEMORIES_OK;
    const char *path = swarm_format(swarm, "/networks/%s", id);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "DELETE", path, NULL), &response);
    if (code || swarm_removed(response))
        return code;
    swarm_wait(swarm, "waiting to remove the services' previous Docker network, which is still in use");
    if (swarm_waits_for_ms(swarm) >= NETWORK_MS)
        swarm->waiting = NULL;
    return MEMORIES_OK;
}
