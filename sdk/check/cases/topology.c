/* topology.c - cases for topologies */
#include <string.h>
#include <sys/stat.h>

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"

/* ---- plan -------------------------------------------------------------------------------------------------------- */

static void check_key_modes(struct check *check, json_object *files)
{
    json_each(files, file) {
        const char *secret = json_get_string(file, "secret");
        const char *mode = json_get_string(file, "mode");
        if (secret && mode &&
            (text_equals(strrchr(secret, '/'), "/key") || text_begins_with(secret, "secret:token/")) &&
            (strtol(mode, NULL, 8) & S_IROTH))
            check_break(check, RULE_SECRETS, "plan", "give it the mode 0600", "everybody may read the file of %s",
                        secret);
    }
}

static void check_nodes(struct check *check, json_object *spec)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    json_each(json_get_array(spec, "nodes"), node) {
        const char *name = json_get_string(node, "name"), *subnet = json_get_string(node, "subnet");
        if (json_get(seen, name))
            check_fail(check, "plan", NULL, "two nodes are called %s", name);
        json_set_bool(seen, name, true);
        check_key_modes(check, json_get(json_get(node, "bootstrap"), "files"));
        if (subnet && !json_find(json_get(json_get(spec, "network"), "subnets"), "name", subnet))
            check_fail(check, "plan", "name one of network.subnets", "node %s is in the subnet %s, which is not there",
                       name, subnet);
    }
}

/* A provider may forward only the `ports` of bootstraps. Those of gateways and shipments are added by the core. */
static void check_port(struct check *check, json_object *spec, int port, const char *whom)
{
    json_each(json_get(spec, "nodes"), node) {
        json_object *bootstrap = json_get(node, "bootstrap");
        if (json_has_int(json_get(bootstrap, "ports"), port) ||
            json_get_int(json_get(bootstrap, "shipment"), "port", 0) == port)
            return;
    }
    if (port != 22 && !json_get(spec, "load_balancer"))
        check_break(check, RULE_PORTS, "plan", NULL, "port %d is open to %s, and in the `ports` of no bootstrap", port,
                    whom);
}

static json_object *rules_of(json_object *spec)
{
    return json_get(json_get(json_get(spec, "network"), "firewall"), "rules");
}

static bool is_for_operators(json_object *spec, json_object *rule)
{
    return json_has(json_get(json_get(spec, "operators"), "rules"), json_get(rule, "name"));
}

static void check_ports(struct check *check, json_object *spec)
{
    json_each(json_get(spec, "client_ports"), port)
        check_port(check, spec, json_object_get_int(port), "users");
    json_each(rules_of(spec), rule)
        json_each(is_for_operators(spec, rule) ? json_get(rule, "ports") : NULL, port)
            check_port(check, spec, json_object_get_int(port), "operators");
}

void check_client_ports(struct check *check, json_object *spec, const char *variables)
{
    json_each(rules_of(spec), rule) {
        json_each_string(is_for_operators(spec, rule) ? json_get(rule, "ports") : NULL, port) {
            AUTO_FREE char *in_address = text_format("}:%s", port);
            if (in_address && strstr(variables, in_address) &&
                !json_has_int(json_get(spec, "client_ports"), atoi(port)))
                check_fail(check, "plan", "on a cloud, only the deploying machine would get in",
                           "its variables have the port %s, and `client_ports` has not", port);
        }
    }
}

static void plan_for(struct check *check, const char *name)
{
    struct scene scene;
    if (scene_begin(&scene, check, name)) {
        const char *topology = json_get_string(scene.spec, "topology");
        if (topology && strcmp(topology, check->plugin->name))
            check_fail(check, "plan", NULL, "the spec is of the topology \"%s\", expected \"%s\"", topology,
                       check->plugin->name);
        check_nodes(check, scene.spec);
        check_ports(check, scene.spec);
    }
    scene_end(&scene);
}

void case_plan(struct check *check)
{
    plan_for(check, "plan");
    if (!check->failed)
        plan_for(check, "plan-for-a-deployment-whose-id-is-as-long-as-an-id-can-get");
}

/* ---- converge, status -------------------------------------------------------------------------------------------- */

/* The states of the nodes with which a topology may be called; NULL: each node has another one. */
static const char *const states[] = { "ready", "stopped", "absent", "pending", "broken", NULL };

void check_step_answer(struct check *check, const char *slot, json_object *answer, const char *state)
{
    json_object *done = json_get(answer, "done");
    if (!json_object_is_type(done, json_type_boolean))
        check_fail(check, slot, "{\"done\": false, \"message\", \"poll_after_ms\"} or {\"done\": true, \"result\"}",
                   "with nodes that are %s, its result has no boolean `done`", state);
    else if (!json_object_get_boolean(done) && !json_get_string(answer, "message"))
        check_fail(check, slot, "say what it waits for: the operator sees it",
                   "with nodes that are %s, it is not done and has no message", state);
    else if (json_object_get_boolean(done) && json_get(answer, "result") && !json_get_object(answer, "result"))
        check_fail(check, slot, NULL, "with nodes that are %s, `result` is not an object", state);
}

/* Calls one slot with the nodes in each of the states. The slot may fail, but has to say why. */
typedef void answer_check(struct check *check, struct scene *scene, json_object *answer, const char *state);

static void for_each_state(struct check *check, struct scene *scene, const char *slot, answer_check *judge)
{
    for (size_t i = 0; i < ARRAY_COUNT(states); i++) {
        const char *state = states[i] ? states[i] : "in different states";
        AUTO_JSON json_object *request = scene_nodes_request(scene, states[i]);
        AUTO_ERROR memories_error *error = NULL;
        AUTO_JSON json_object *answer = request ? check_call(check, check_slot(slot), NULL, request, &error) : NULL;
        if (answer)
            judge(check, scene, answer, state);
        else if (memories_error_code(error) == MEMORIES_INTERNAL)
            check_fail(check, slot, memories_error_hint(error), "with nodes that are %s: %s", state,
                       memories_error_message(error));
        else
            check_told_error(check, slot, error);
    }
}

static void judge_converge(struct check *check, struct scene *scene, json_object *answer, const char *state)
{
    check_step_answer(check, "converge", answer, state);
}

void case_converge(struct check *check)
{
    struct scene scene;
    if (scene_begin(&scene, check, "converge"))
        for_each_state(check, &scene, "converge", judge_converge);
    scene_end(&scene);
}

static void judge_status(struct check *check, struct scene *scene, json_object *answer, const char *state)
{
    const char *status = json_get_string(answer, "status");
    json_object *members = json_get_array(answer, "members");
    bool none_is_ready = strcmp(state, "ready") && strcmp(state, "in different states");
    if (!text_is_listed(status, (const char *const[]){ "running", "degraded", "unavailable", "stopped", NULL }))
        check_fail(check, "status", "running, degraded, unavailable or stopped",
                   "with nodes that are %s, its status is \"%s\"", state, status ? status : "(none)");
    else if (none_is_ready && !strcmp(status, "running"))
        check_fail(check, "status", "look at the nodes' states", "with nodes that are %s, its status is \"running\"",
                   state);
    if (!members)
        check_fail(check, "status", "one for each node: {\"name\", \"role\", \"healthy\", …}",
                   "with nodes that are %s, its result has no array `members`", state);
    json_object *nodes = json_get_array(scene->spec, "nodes");
    json_each_while(nodes, node, members) {
        const char *name = json_get_string(node, "name");
        if (!json_find(members, "name", name))
            check_fail(check, "status", "one for each node: {\"name\", \"role\", \"healthy\", …}",
                       "with nodes that are %s, it doesn't tell of node %s", state, name);
    }
    for (size_t i = 0; i < json_count(members); i++) {
        const char *name = json_get_string(json_object_array_get_idx(members, i), "name");
        if (!json_find(nodes, "name", name))
            check_fail(check, "status", NULL, "with nodes that are %s, member %zu is called \"%s\", like no node",
                       state, i, name ? name : "");
    }
}

void case_status(struct check *check)
{
    struct scene scene;
    if (scene_begin(&scene, check, "status"))
        for_each_state(check, &scene, "status", judge_status);
    scene_end(&scene);
}

/* ---- release ----------------------------------------------------------------------------------------------------- */

void case_release(struct check *check)
{
    struct scene scene;
    bool begun = scene_begin(&scene, check, "release");
    for (size_t i = 0; begun && i < 2 * ARRAY_COUNT(states); i++) {
        const char *state = states[i / 2] ? states[i / 2] : "in different states";
        AUTO_JSON json_object *request = scene_release_request(&scene, states[i / 2]);
        if (i % 2) /* the first node in place of the last */
            json_add_string(json_set_new_array(request, "leaving"),
                            json_get_string(json_at(json_get(request, "nodes"), 0), "name"));
        AUTO_ERROR memories_error *error = NULL;
        AUTO_JSON json_object *answer =
            request ? check_call(check, check_slot("release"), NULL, request, &error) : NULL;
        if (answer)
            check_step_answer(check, "release", answer, state);
        else if (memories_error_code(error) == MEMORIES_INTERNAL)
            check_fail_error(check, "release", error_copy(error));
        else if (error)
            check_told_error(check, "release", error);
    }
    scene_end(&scene);
}

/* ---- restore ----------------------------------------------------------------------------------------------------- */

/* The file is the plugin's own. */
void case_restore(struct check *check)
{
    struct scene scene;
    AUTO_JSON json_object *request =
        scene_begin(&scene, check, "restore") ? scene_nodes_request(&scene, "ready") : NULL;
    AUTO_ERROR memories_error *error = NULL;
    json_object *targets = json_set_new_object(request, "targets");
    json_each(json_get(scene.spec, "nodes"), node) {
        json_each_string(json_get(node, "data"), place) {
            AUTO_FREE char *path = text_format("%s/target-%08x", check->subject->state_dir, arc4random());
            json_set_string(json_ensure_object(targets, json_get_string(node, "name")), place, path);
        }
    }
    if (!json_set_string(request, "file", check->subject->file) &&
        !json_set_string(request, "token", "0123456789abcdef"))
        call_document(check->plugin, &check->environment, "restore", check->plugin->ops.topology.restore, request, NULL,
                      &error);
    check_refusal(check, "restore", error);
    scene_end(&scene);
}

/* ---- http -------------------------------------------------------------------------------------------------------- */

/* Nodes that are starting may give strange answers for a while. Then converge may say "not yet", or fail with an error
 * after which it is called again. */
static void ask_converge(struct check *check, struct scene *scene)
{
    AUTO_JSON json_object *request = scene_nodes_request(scene, "ready");
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *answer = request ? check_call(check, check_slot("converge"), NULL, request, &error) : NULL;
    if (answer)
        check_step_answer(check, "converge", answer, "ready");
    else if (error && !memories_error_retryable(error))
        check_fail(check, "converge", "answer {\"done\": false}, or fail with MEMORIES_TRANSIENT",
                   "a node that answers strangely makes it fail for good: %s", memories_error_message(error));
}

static void ask_status(struct check *check, struct scene *scene)
{
    AUTO_JSON json_object *request = scene_nodes_request(scene, "ready");
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *answer = request ? check_call(check, check_slot("status"), NULL, request, &error) : NULL;
    if (answer)
        judge_status(check, scene, answer, "ready");
    else if (error)
        check_fail(check, "status", "say that the member is not healthy: whoever asks wants to know of the others",
                   "a node that answers strangely or not at all makes it fail: %s", memories_error_message(error));
}

void case_http(struct check *check)
{
    static const enum probe_http ways[] = { PROBE_HTTP_UNREACHABLE, PROBE_HTTP_EMPTY,   PROBE_HTTP_RUBBISH,
                                            PROBE_HTTP_ERROR,       PROBE_HTTP_TIMEOUT, PROBE_HTTP_OK };
    struct scene scene;
    bool begun = scene_begin(&scene, check, "http");
    probe_reset_counts();
    for (size_t i = 0; begun && i < ARRAY_COUNT(ways); i++) {
        probe.http = ways[i];
        if (check->plugin->ops.topology.converge)
            ask_converge(check, &scene);
        if (check->plugin->ops.topology.status)
            ask_status(check, &scene);
    }
    if (begun && !check->failed && !probe_counts().requests)
        check_not_applicable(check, "it sends no HTTP requests");
    scene_end(&scene);
}
