/*
 * release.c - `release`: takes nodes out of the swarm before they are deleted, or lets them rest
 *
 * A node that goes gets no new tasks; other nodes take over what it runs, and its gateway drains; only then is it
 * emptied, leaves, and is forgotten. One that only rests for a restart keeps its role, and stays when it is empty.
 * Each node goes at its own pace. Like converge, this looks at what is there and does the next thing.
 */
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/rules.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/nodes/nodes.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"

#define POLL_MS 200
/* Managers without a leader take 20 s to say so. */
#define LIST_TIMEOUT_MS 5000
#define FORCE_TIMEOUT_MS 60000
/* Docker kills a task that does not end by itself within 10 s, or within the time that its service sets. A task that is
 * there for so much longer never ends, because its engine hangs. */
#define EMPTY_MS 60000
/* Nodes can't rest without managers, and their restart may be what brings those back. An election is over by then. */
#define UNLED_MS 30000

struct release {
    struct swarm swarm;
    const char *waiting_on; /* a node that stays and has not done its part, or NULL */
    bool *leaving;          /* by position in swarm.nodes */
    bool *released;
    bool is_resting;
    int64_t *remains;                 /* running or not ended yet */
    bool settled;                     /* other nodes run by now what the leaving nodes run */
    const struct swarm_node *demoted; /* the manager that stops being one now; NULL: none */
    struct swarm_node *survivor;      /* forms the swarm again after the majority was lost; NULL: not asked for */
    json_object *losses;              /* of a check: [{"node", "reason"}], or NULL */
};

static void release_close(struct release *release)
{
    swarm_close(&release->swarm);
    json_object_put(release->losses);
}
#define AUTO_RELEASE __attribute__((cleanup(release_close)))

static int32_t open_release(struct release *release, struct memories_call *call, const char *request)
{
    struct swarm *swarm = &release->swarm;
    int32_t code = swarm_open(swarm, call, request);
    if (code)
        return code;
    release->leaving = plugin_host->allocate(call, swarm->count);
    release->released = plugin_host->allocate(call, swarm->count);
    release->remains = plugin_host->allocate(call, swarm->count * sizeof *release->remains);
    if (!release->leaving || !release->released || !release->remains)
        return plugin_no_memory(call);
    json_each_string(json_get_array(swarm->request, "leaving"), name) {
        struct swarm_node *node = swarm_find(swarm, name);
        if (node)
            release->leaving[node - swarm->nodes] = true;
    }
    release->is_resting = json_get_bool(swarm->request, "resting", false);
    release->survivor = swarm_find(swarm, json_get_string(swarm->request, "force_new_cluster"));
    return MEMORIES_OK;
}

/* The manager that gets the requests must be one that stays, as all do that rest. */
static void choose_manager(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    const struct swarm_node *chosen = NULL;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        if ((release->leaving[i] && !release->is_resting) || !node->is_manager || strcmp(node->swarm_state, "active"))
            continue;
        if (!chosen || (chosen->problem && !node->problem))
            chosen = node;
    }
    swarm->manager = chosen;
}

/* ---- what runs where ---- */

/* One service of the spec whose number of tasks is fixed. */
struct load {
    json_object *listed;
    json_object *service; /* of the spec; NULL: somebody else's */
    int64_t wanted;
    int64_t staying; /* tasks that run on nodes which stay */
    int64_t leaving;
    int64_t youngest_ms; /* for how long all of them have been running */
    bool has_no_room;    /* Docker finds no node for another one */
    bool keeps_ending;   /* one has ended by itself since this work began */
};

static void count_task(struct release *release, struct load *load, json_object *task, const struct swarm_node *node)
{
    const char *state = task_state(task);
    size_t at = node ? (size_t)(node - release->swarm.nodes) : 0;
    if (node)
        release->remains[at] += !task_has_ended(task);
    if (!strcmp(state, "failed") || !strcmp(state, "complete"))
        load->keeps_ending |= task_age_ms(&release->swarm, task) < release->swarm.elapsed_ms;
    if (!task_is_wanted(task))
        return;
    if (!strcmp(state, "running") && node) {
        int64_t age_ms = task_age_ms(&release->swarm, task);
        *(release->leaving[at] ? &load->leaving : &load->staying) += 1;
        load->youngest_ms = age_ms < load->youngest_ms ? age_ms : load->youngest_ms;
    }
    const char *said = task_problem(task);
    load->has_no_room |= !strcmp(state, "pending") && said && strstr(said, "no suitable node");
}

/* ---- making room elsewhere ---- */

static int32_t set_replicas(struct release *release, const struct load *load, int64_t replicas)
{
    AUTO_JSON json_object *spec = json_copy(service_listed_spec(load->listed));
    if (service_set_replicas(spec, replicas))
        return plugin_no_memory(release->swarm.call);
    return service_update(&release->swarm, load->listed, spec);
}

/* Docker calls a task running before its program listens. So new tasks have to pass the gateways' check, or else to
 * keep running for as long as after an update; unless they never do. */
static bool are_starting(const struct swarm *swarm, const struct load *load, const struct verdict *verdict)
{
    if (!verdict->node)
        return !load->keeps_ending && load->youngest_ms < services_watch_ms(swarm);
    return verdict->working < load->staying + load->leaving &&
           load->youngest_ms <= pace_patience_ms(swarm, load->service);
}

static int32_t await_working(struct release *release, const struct load *load)
{
    struct swarm *swarm = &release->swarm;
    struct verdict verdict;
    int32_t code = gateway_reports_judge(swarm, load->service, &verdict);
    if (code || !are_starting(swarm, load, &verdict))
        return code;
    swarm_wait(swarm, "waiting for the new tasks of %s to become healthy", json_get_string(load->service, "name"));
    release->settled = false;
    return MEMORIES_OK;
}

/* Before tasks are taken away others must run. When no node has room for more, the service has to do with fewer until
 * its tasks have moved. */
static int32_t make_room(struct release *release, const struct load *load)
{
    int64_t replicas = service_replicas(json_get_object(load->listed, "Spec"));
    if (!load->leaving)
        return replicas > load->wanted ? set_replicas(release, load, load->wanted) : MEMORIES_OK;
    if (load->staying >= load->wanted || load->has_no_room)
        return await_working(release, load);
    release->settled = false;
    swarm_wait(&release->swarm, "moving service %s to other nodes: %lld of %lld tasks", service_name(load->listed),
               (long long)load->staying, (long long)load->wanted);
    if (replicas >= load->wanted + load->leaving)
        return MEMORIES_OK;
    return set_replicas(release, load, load->wanted + load->leaving);
}

static int32_t settle(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    AUTO_JSON json_object *services = json_object_new_object();
    size_t count = json_count(swarm->services_listed);
    struct load *loads = plugin_host->allocate(swarm->call, (count + 1) * sizeof *loads);
    int failed = loads ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; !failed && i < count; i++) {
        loads[i] = (struct load){ .listed = json_at(swarm->services_listed, i), .youngest_ms = INT64_MAX };
        failed |= json_set_int(services, json_get_string(loads[i].listed, "ID"), (int64_t)i);
    }
    if (failed)
        return plugin_no_memory(swarm->call);
    json_each(swarm->tasks_listed, task) {
        const char *id = json_get_string(task, "ServiceID");
        struct load stranger = { 0 };
        int64_t at = id ? json_get_int(services, id, -1) : -1;
        count_task(release, at < 0 ? &stranger : &loads[at], task, swarm_node_of(swarm, task));
    }
    release->settled = true;
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        loads[i].service = service_of_spec(swarm, service_name(loads[i].listed));
        loads[i].wanted = json_get_int(loads[i].service, "replicas", -1);
        /* The data of a node that rests come back, and a task elsewhere would not have them. */
        if (loads[i].wanted >= 0 && !(release->is_resting && json_get(loads[i].service, "volumes")))
            code = make_room(release, &loads[i]);
    }
    return code;
}

/* ---- one node ---- */

/* Whether the node is a manager that votes, and was not demoted. A node whose join broke off is listed as a manager,
 * but never was one. */
static bool is_listed_manager(const struct swarm_node *node)
{
    return !strcmp(listed_role(node->listed), "manager") && listed_is_member(node->listed);
}

/* Managers are demoted one at a time, because each demotion changes how many make a majority. Dead ones come first: as
 * long as they count, the living ones are needed. */
static void choose_demoted(struct release *release)
{
    const struct swarm *swarm = &release->swarm;
    release->demoted = NULL;
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        if (!release->leaving[i] || !node->listed)
            continue;
        if (is_listed_manager(node)) {
            if (!release->demoted || (swarm_node_is_gone(node) && !swarm_node_is_gone(release->demoted)))
                release->demoted = node;
        } else if (node->is_manager || listed_is_member(node->listed)) {
            release->demoted = NULL; /* this one was demoted, and is a manager for some seconds more */
            return;
        }
    }
}

/* The next thing for a node that goes; false: there is nothing to do but wait. First no new tasks; a manager stops
 * being one in its turn; and once others have taken over, the node is emptied. */
static bool next_change(const struct release *release, const struct swarm_node *node, struct node_change *change)
{
    const char *availability = listed_availability(node->listed);
    bool demotes = node == release->demoted;
    *change = (struct node_change){ .listed = node->listed, .role = demotes ? "worker" : NULL, .leaving = true };
    if (!strcmp(availability, "active"))
        change->availability = "pause";
    else if (strcmp(availability, "drain") && release->settled && !swarm_node_is_gone(node))
        change->availability = "drain";
    return demotes || change->availability || !listed_is_leaving(node->listed);
}

/* The longest time that any service gives its tasks to end. */
static int64_t longest_grace_ms(const struct swarm *swarm)
{
    int64_t longest_ns = 0;
    json_each(swarm->services_listed, listed)
        longest_ns =
            MAX(longest_ns, json_get_int(service_container(service_listed_spec(listed)), "StopGracePeriod", 0));
    return longest_ns / 1000000;
}

/* A gateway serves from all nodes' tasks, so it drains while the node's own move. One that hangs is not waited for. */
static int32_t await_gateways(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    const struct swarm_node *draining;
    int32_t code = gateways_drain(swarm, release->leaving, &draining);
    if (code || !draining)
        return code;
    if (!swarm->waiting)
        swarm_wait(swarm, "draining the gateway on %s", draining->name);
    if (swarm->elapsed_ms < EMPTY_MS + longest_grace_ms(swarm))
        release->settled = false;
    else if (release->settled)
        swarm->waiting = NULL;
    return MEMORIES_OK;
}

/* The managers know it from their list of tasks, the engine from its containers: one of them is enough. Other nodes run
 * by now what runs there, so a node that does not get empty in time is deleted all the same. */
static bool is_empty(struct release *release, size_t at)
{
    struct swarm *swarm = &release->swarm;
    if (!release->remains[at] || json_get_int(swarm->nodes[at].info, "ContainersRunning", 1) == 0)
        return true;
    if (swarm->waiting)
        return false;
    swarm_wait(swarm, "stopping the tasks on %s", swarm->nodes[at].name);
    if (swarm_waits_for_ms(swarm) < EMPTY_MS + longest_grace_ms(swarm))
        return false;
    swarm->waiting = NULL;
    return true;
}

/* A node may leave when it is not a manager and runs no more tasks. */
static bool may_leave(struct release *release, size_t at)
{
    const struct swarm_node *node = &release->swarm.nodes[at];
    /* After one manager has formed the swarm again the others are no longer managers, whatever the list says. */
    if (release->survivor && swarm_wants_manager(node) && !listed_is_member(node->listed))
        return true;
    if (is_listed_manager(node))
        return false;
    return swarm_node_is_gone(node) ||
           (!node->is_manager && !strcmp(listed_availability(node->listed), "drain") && is_empty(release, at));
}

/* First the nodes leave the swarm, then the managers remove them from their list. */
static int32_t forget(struct release *release, const size_t *goers, size_t count)
{
    struct swarm *swarm = &release->swarm;
    struct batch leaves = { .swarm = swarm }, removals = { .swarm = swarm };
    for (size_t i = 0; i < count; i++) {
        const struct swarm_node *node = &swarm->nodes[goers[i]];
        const char *path = swarm_format(swarm, "/nodes/%s?force=true", json_get_string(node->listed, "ID"));
        if (!swarm_node_is_gone(node) && node->swarm_state)
            batch_add(&leaves, node, swarm_leave(swarm, node));
        batch_add(&removals, node, swarm_request(swarm, swarm->manager, "DELETE", path, NULL));
    }
    int32_t code = FIRST_FAILURE(batch_send(&leaves), batch_send(&removals));
    for (size_t i = 0; !code && i < count; i++) {
        if (swarm_removed(removals.responses[i]))
            release->released[goers[i]] = true;
        else
            swarm_wait(swarm, "removing %s from the swarm: %s", removals.nodes[i]->name,
                       http_problem(swarm->call, removals.responses[i]));
    }
    return code;
}

static int32_t release_nodes(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    size_t *goers = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *goers), count = 0;
    struct node_change *changes = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *changes);
    size_t change_count = 0, unlisted = 0;
    if (!goers || !changes)
        return plugin_no_memory(swarm->call);
    choose_demoted(release);
    for (size_t i = 0; i < swarm->count; i++) {
        if (!release->leaving[i])
            continue;
        if (!swarm->nodes[i].listed)
            unlisted++;
        else if (may_leave(release, i))
            goers[count++] = i;
        else
            change_count += next_change(release, &swarm->nodes[i], &changes[change_count]);
    }
    int32_t code = swarm_update_nodes(swarm, changes, change_count);
    /* The tokens come first: once a node is released, no later call would know that they are due. */
    bool rotated = false;
    if (!code && (count || unlisted))
        code = credentials_rotate_tokens(swarm, &rotated);
    for (size_t i = 0; rotated && i < swarm->count; i++)
        release->released[i] = release->leaving[i] && !swarm->nodes[i].listed;
    return rotated && count ? forget(release, goers, count) : code;
}

static int32_t rest_nodes(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    struct node_change *changes = plugin_allocate(swarm->call, swarm->count * sizeof *changes);
    size_t count = 0;
    if (!changes)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < swarm->count; i++) {
        const struct swarm_node *node = &swarm->nodes[i];
        if (!release->leaving[i])
            continue;
        if (!node->listed || swarm_node_is_gone(node))
            release->released[i] = true;
        else if (next_change(release, node, &changes[count]))
            count++;
        else
            release->released[i] = !strcmp(listed_availability(node->listed), "drain") && is_empty(release, i);
    }
    return swarm_update_nodes(swarm, changes, count);
}

/* ---- a majority that is lost for ever ---- */

/* The survivor becomes the only manager and keeps the swarm's state: services and tokens stay, and workers find it
 * again. */
static int32_t form_again(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    const struct swarm_node *node = release->survivor;
    AUTO_JSON json_object *body = json_object_new_object();
    int failed = form_set_addresses(swarm, node, body) | json_set_bool(body, "ForceNewCluster", true);
    struct memories_http_request request = swarm_post(swarm, node, "/swarm/init", failed ? NULL : body);
    const struct memories_http_response *response;
    request.timeout_ms = FORCE_TIMEOUT_MS;
    int32_t code = swarm_send(swarm, request, &response);
    if (code)
        return code;
    if (response->status >= 400 && response->status < 500)
        return plugin_fail(swarm->call, MEMORIES_FAILED, node->name,
                           "run `memories heal` again, and give --force-new-cluster the name of another manager that "
                           "has not lost its data",
                           "%s can't recreate the swarm: %s", node->name, http_problem(swarm->call, response));
    release->waiting_on = node->name;
    swarm_wait(swarm, "recreating the swarm on %s%s%s", node->name, swarm_accepted(response) ? "" : ": ",
               swarm_accepted(response) ? "" : http_problem(swarm->call, response));
    return MEMORIES_OK;
}

/* Managers that have lost their majority give lists for some seconds more, in which the lost ones are members. */
static bool has_majority(const struct swarm *swarm)
{
    size_t members = 0, answering = 0;
    for (size_t i = 0; i < json_count(swarm->nodes_listed); i++)
        members += listed_is_member(json_at(swarm->nodes_listed, i));
    array_each(swarm->nodes, swarm->count, node)
        answering += node->is_manager && listed_is_member(node->listed);
    return answering > members / 2;
}

static int32_t check_survivor(struct release *release)
{
    const struct swarm_node *node = release->survivor;
    const char *id = release->swarm.deployment;
    if (!swarm_wants_manager(node))
        return plugin_fail(release->swarm.call, MEMORIES_INVALID, node->name, "name a manager",
                           "only a manager has the state needed to recreate the swarm, and %s is a worker", node->name);
    if (!strcmp(node->state, "ready"))
        return MEMORIES_OK;
    return plugin_fail(release->swarm.call, MEMORIES_CONFLICT, node->name,
                       plugin_format(release->swarm.call, "start the node first: memories start %s", id),
                       "%s is not running: it is %s", node->name, node->state);
}

/* ---- the slot ---- */

static int32_t answer(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    AUTO_JSON json_object *document = json_object_new_object();
    json_object *names = json_set_new_array(document, "released");
    int failed = names ? 0 : MEMORIES_NO_MEMORY;
    size_t left = 0, going = 0;
    for (size_t i = 0; i < swarm->count; i++) {
        going += release->leaving[i];
        left += release->leaving[i] && !release->released[i];
        if (release->leaving[i] && release->released[i] && !release->is_resting)
            failed |= json_add_string(names, swarm->nodes[i].name);
    }
    if (left && !swarm->waiting)
        swarm_wait(swarm, "%zu of %zu nodes are drained%s", going - left, going,
                   release->is_resting ? "" : " and removed");
    if (json_count(release->losses))
        failed |= json_set(document, "data_loss", json_object_get(release->losses));
    failed |= json_fill(document, JSON_BOOL("done", !left), JSON_TEXT("message", left ? swarm->waiting : NULL),
                        JSON_INT("poll_after_ms", POLL_MS));
    if (left) {
        tasks_note_ending(swarm);
        failed |= json_set_optional_ref(document, "progress", swarm->progress);
        json_object *waiting_on = json_set_new_array(document, "waiting_on");
        if (release->waiting_on)
            failed |= json_add_string(waiting_on, release->waiting_on);
    }
    return plugin_result(swarm->call, failed || swarm->out_of_memory ? NULL : STEAL(document));
}

static int32_t go_on(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    bool is_check = json_get_bool(swarm->request, "check", false);
    swarm->timeout_ms = release->survivor || is_check ? LIST_TIMEOUT_MS : 0;
    int32_t code = swarm->manager ? swarm_read(swarm) : MEMORIES_OK;
    if (code)
        return code;
    if (is_check)
        return release->survivor ? MEMORIES_OK : release_check(swarm, release->leaving, &release->losses);
    if (release->survivor && (!swarm->manager || swarm->problem || !has_majority(swarm)))
        return form_again(release);
    if (!swarm->manager) {
        swarm_wait(swarm, "waiting for one of the remaining managers");
        return MEMORIES_OK;
    }
    if (swarm->problem) {
        swarm_wait_steadily(swarm, "waiting for the managers", swarm->problem);
        return MEMORIES_OK;
    }
    code = pace_take_back(swarm);
    if (code || swarm->waiting)
        return code;
    return FIRST_FAILURE(settle(release), await_gateways(release),
                         release->settled ? api_stop_before_database(swarm, release->leaving) : 0,
                         release->is_resting ? rest_nodes(release) : release_nodes(release));
}

/* No node is left to take over. Without managers the nodes stop as they are. */
static int32_t rest_all(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    swarm->timeout_ms = LIST_TIMEOUT_MS;
    int32_t code = swarm->manager ? swarm_read(swarm) : MEMORIES_OK;
    if (!code && swarm->manager && !swarm->problem)
        code = wind_down(swarm);

    if (!swarm->waiting)
        memcpy(release->released, release->leaving, swarm->count);
    return code;
}

/* Nothing has to move, but the nodes' volumes are lost all the same. With earlier defaults, `heal --forget` replaces
 * such nodes without consent, which a reported loss would prevent. */
static int32_t release_at_once(struct release *release)
{
    struct swarm *swarm = &release->swarm;
    memcpy(release->released, release->leaving, swarm->count);

    bool checks_replacement =
        json_get_bool(swarm->request, "check", false) && !json_get_bool(swarm->request, "keep_data", false);
    if (!checks_replacement || !later_rule_applies(swarm->spec, RULE_HEAL_NEEDS_CONSENT))
        return MEMORIES_OK;
    return release_check_without_managers(swarm, release->leaving, &release->losses);
}

static bool waits_in_vain(const struct swarm *swarm)
{
    return (!swarm->manager || swarm->problem) && swarm_waits_for_ms(swarm) > UNLED_MS;
}

int32_t swarmed_release(struct memories_call *call, const char *request)
{
    AUTO_RELEASE struct release release = { 0 };
    int32_t code = open_release(&release, call, request);
    if (code)
        return code;
    if (release.survivor && (code = check_survivor(&release)))
        return code;
    choose_manager(&release);
    bool any_stays = memchr(release.leaving, false, release.swarm.count);
    bool needs_time = release.is_resting && wind_down_is_needed(&release.swarm);
    /* Without a balancer the requests of a node that restarts are lost anyway. */
    bool is_in_vain = release.is_resting && !needs_time && !json_get(release.swarm.spec, "load_balancer");
    if (needs_time && !any_stays)
        code = rest_all(&release);
    else if (swarm_is_absent(&release.swarm) || !any_stays || is_in_vain)
        code = release_at_once(&release);
    else
        code = go_on(&release);
    if (release.is_resting && waits_in_vain(&release.swarm))
        memcpy(release.released, release.leaving, release.swarm.count);
    return code ? code : answer(&release);
}
