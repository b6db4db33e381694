/* topology.c - cases for topologies */
#include <string.h>
#include <sys/stat.h>

#include <memories/kit/spec.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"

#define SSH_PORT 22

/* ---- plan -------------------------------------------------------------------------------------------------------- */

static void check_key_modes(struct check *check, json_object *files)
{
    json_each(files, file) {
        const char *secret = json_get_string(file, "secret");
        const char *mode = json_get_string(file, "mode");
        if (secret && mode &&
            (text_equals(strrchr(secret, '/'), "/key") || text_begins_with(secret, "secret:token/")) &&
            (strtol(mode, NULL, 8) & S_IROTH))
            check_break(check, RULE_SECRETS, "plan", "give the file the mode 0600",
                        "the file that contains %s is world-readable", secret);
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
            check_fail(check, "plan", "use one of the subnets in network.subnets",
                       "node %s is in the subnet %s, which does not exist", name, subnet);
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
    if (port != SSH_PORT && port != MEMORIES_KIT_SPEC_RECEIVER_PORT && !json_get(spec, "load_balancer"))
        check_break(check, RULE_PORTS, "plan", NULL,
                    "the firewall opens port %d to %s, but no node's bootstrap lists that port in `ports`", port, whom);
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
                check_fail(check, "plan",
                           "add the port to `client_ports`; otherwise, with a cloud provider, only the computer that "
                           "runs the deploy can reach the port",
                           "the variables that the topology exports to clients contain the port %s, but the spec's "
                           "`client_ports` does not list that port",
                           port);
        }
    }
}

static void check_rotated(struct check *check, json_object *spec, const char *token)
{
    AUTO_FREE char *reference = token ? text_format("secret:token/%s", token) : NULL;
    json_each(json_get(spec, "nodes"), node)
        if (!reference || json_find(json_get(json_get(node, "bootstrap"), "files"), "secret", reference))
            return;
    check_fail(check, "plan", NULL,
               "the spec's `rotation` lists the token (generated password) %s, but no node's bootstrap has "
               "a file that contains that token",
               token);
}

static void check_promises(struct check *check, json_object *spec)
{
    json_each_member(check->plugin->abi_minor >= 4 ? json_get(spec, "rotation") : NULL, token, spare) {
        check_rotated(check, spec, token);
        check_rotated(check, spec, json_object_get_string(spare));
    }
    if (json_get(spec, "scaling") && !check->plugin->ops.topology.release)
        check_fail(check, "plan", "implement the slot `release`; it may simply return `done` as true at once",
                   "the spec has the field `scaling`, so the plugin must implement the slot `release`, even if "
                   "nodes are only added");
}

static void plan_for(struct check *check, const char *name)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, name)) {
        const char *topology = json_get_string(scene.spec, "topology");
        if (topology && strcmp(topology, check->plugin->name))
            check_fail(check, "plan", NULL, "the spec's field `topology` is \"%s\", expected \"%s\"", topology,
                       check->plugin->name);
        check_nodes(check, scene.spec);
        check_ports(check, scene.spec);
        check_promises(check, scene.spec);
    }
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
        check_fail(check, slot,
                   "return {\"done\": false, \"message\", \"poll_after_ms\"} or "
                   "{\"done\": true, \"result\"}",
                   "when the nodes are %s, the plugin's result has no boolean field `done`", state);
    else if (!json_object_get_boolean(done) && !json_get_string(answer, "message"))
        check_fail(check, slot, "return a message that explains what the plugin is waiting for: the operator sees it",
                   "when the nodes are %s, the plugin's result has `done` set to false, but has no `message`", state);
    else if (json_object_get_boolean(done) && json_get(answer, "result") && !json_get_object(answer, "result"))
        check_fail(check, slot, NULL,
                   "when the nodes are %s, the field `result` that the plugin returns is not an object", state);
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
            check_fail(check, slot, memories_error_hint(error), "when the nodes are %s, the plugin fails: %s", state,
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
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "converge"))
        for_each_state(check, &scene, "converge", judge_converge);
}

static void judge_status(struct check *check, struct scene *scene, json_object *answer, const char *state)
{
    const char *status = json_get_string(answer, "status");
    json_object *members = json_get_array(answer, "members");
    bool none_is_ready = strcmp(state, "ready") && strcmp(state, "in different states");
    if (!text_is_listed(status, (const char *const[]){ "running", "degraded", "unavailable", "stopped", NULL }))
        check_fail(check, "status", "set `status` to \"running\", \"degraded\", \"unavailable\" or \"stopped\"",
                   "when the nodes are %s, the plugin reports the invalid status \"%s\"", state,
                   status ? status : "(none)");
    else if (none_is_ready && !strcmp(status, "running"))
        check_fail(check, "status", "take the `state` of each node in the request into account",
                   "when the nodes are %s, the plugin wrongly reports the status \"running\"", state);
    if (!members)
        check_fail(check, "status", "return one member for each node: {\"name\", \"role\", \"healthy\", …}",
                   "when the nodes are %s, the plugin's result has no array `members`", state);
    json_object *nodes = json_get_array(scene->spec, "nodes");
    json_each_while(nodes, node, members) {
        const char *name = json_get_string(node, "name");
        if (!json_find(members, "name", name))
            check_fail(check, "status", "return one member for each node: {\"name\", \"role\", \"healthy\", …}",
                       "when the nodes are %s, the reported status omits node %s", state, name);
    }
    for (size_t i = 0; i < json_count(members); i++) {
        const char *name = json_get_string(json_object_array_get_idx(members, i), "name");
        if (!json_find(nodes, "name", name))
            check_fail(check, "status", NULL,
                       "when the nodes are %s, member %zu of the status is called \"%s\", which is not the name of "
                       "a node",
                       state, i, name ? name : "");
    }
}

void case_status(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "status"))
        for_each_state(check, &scene, "status", judge_status);
}

/* ---- keys -------------------------------------------------------------------------------------------------------- */

/* The spec with this value for a key, or without the key for NULL. NULL if the configuration is refused. */
static json_object *spec_with(struct check *check, const char *key, json_object *value)
{
    const struct check_subject *own = check->subject;
    struct check_subject changed = *own;
    AUTO_JSON json_object *config = changed.config = json_copy(own->config);
    struct scene scene = { .check = check };
    json_object_object_del(config, key);
    check->subject = &changed;
    if (!json_set_optional_ref(config, key, value) && sample_is_taken(check, config, key) &&
        scene_begin(&scene, check, "keys")) {
        check_nodes(check, scene.spec);
        if (check->plugin->ops.topology.status)
            for_each_state(check, &scene, "status", judge_status);
    }
    json_object *spec = json_ref(scene.spec);
    scene_end(&scene);
    check->subject = own;
    return spec;
}

void case_keys(struct check *check)
{
    enum { NUMBER_MAX = 100 }; /* it may be a number of nodes */
    json_each_member(json_get(json_get(check->plugin->description, "schema"), "properties"), key, property) {
        json_object *usual = json_get(property, "default");
        AUTO_JSON json_object *with = usual ? spec_with(check, key, usual) : NULL;
        AUTO_JSON json_object *without = with ? spec_with(check, key, NULL) : NULL;
        if (without && !json_equal(json_get(with, "nodes"), json_get(without, "nodes")))
            check_fail(check, "plan", "apply the default in the plugin, because the core does not fill in defaults",
                       "if the configuration key %s is omitted, the plugin plans different nodes than with the "
                       "key's default value",
                       key);
        if (json_get(property, "minimum"))
            json_object_put(spec_with(check, key, json_get(property, "minimum")));
        if (json_get_int(property, "maximum", INT64_MAX) <= NUMBER_MAX)
            json_object_put(spec_with(check, key, json_get(property, "maximum")));
    }
}

/* ---- release ----------------------------------------------------------------------------------------------------- */

void case_release(struct check *check)
{
    AUTO_SCENE struct scene scene;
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
}

/* ---- restore ----------------------------------------------------------------------------------------------------- */

/* Whether the slot succeeds with this file, and with targets in this directory. */
static bool restores(struct scene *scene, const char *file, const char *directory)
{
    struct check *check = scene->check;
    AUTO_JSON json_object *request = scene_nodes_request(scene, "ready");
    AUTO_ERROR memories_error *error = NULL;
    json_object *targets = json_set_new_object(request, "targets");
    json_each(json_get(scene->spec, "nodes"), node)
        json_each_string(json_get(node, "data"), place)
            json_set_format(json_ensure_object(targets, json_get_string(node, "name")), place, "%s/%08x", directory,
                            arc4random());
    json_fill(request, JSON_TEXT("file", file), JSON_TEXT("token", "0123456789abcdef"));
    call_document(check->plugin, &check->environment, "restore", request, NULL, &error);
    if (!plugin_is_program(check->plugin->path) || !access(directory, F_OK)) /* an exception does refuse the rest */
        check_refusal(check, "restore", error);
    return !error && json_first_entry(targets) && !json_get_bool(check->plugin->description, "live_data", false);
}

void check_restore_of(struct scene *scene, const char *file)
{
    if (restores(scene, file, "/proc/nowhere"))
        check_fail(scene->check, "restore", "check the result of each write",
                   "the plugin reports a successful restore although it can't write to any of the request's "
                   "`targets`");
    else if (restores(scene, file, scene->check->subject->state_dir) && access(file, F_OK))
        check_fail(scene->check, "restore", "do not delete the backup file, because a resumed restore needs it again",
                   "the plugin removes the backup file that the request names in `file`");
}

void case_restore(struct check *check)
{
    static const char *const contents[] = { "\377\376 no backup", "\"no backup, although it is JSON\"" };
    AUTO_FREE char *file = text_format("%s/foreign", check->subject->state_dir);
    struct scene scene;
    bool is_begun = scene_begin(&scene, check, "restore") && file;
    array_each_while(contents, ARRAY_COUNT(contents), content, is_begun)
        if (!file_write(file, *content, strlen(*content), 0600, false, NULL) &&
            restores(&scene, file, check->subject->state_dir))
            check_fail(check, "restore",
                       "refuse an invalid backup file in the slot `restore`, before the nodes are stopped",
                       "the plugin reports a successful restore from a file that is not a valid backup");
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
        check_fail(check, "converge", "return {\"done\": false}, or fail with MEMORIES_TRANSIENT",
                   "an invalid response from a node makes the plugin fail permanently: %s",
                   memories_error_message(error));
}

static void ask_status(struct check *check, struct scene *scene)
{
    AUTO_JSON json_object *request = scene_nodes_request(scene, "ready");
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *answer = request ? check_call(check, check_slot("status"), NULL, request, &error) : NULL;
    if (answer)
        judge_status(check, scene, answer, "ready");
    else if (error)
        check_fail(check, "status",
                   "report that member as unhealthy instead, so that the caller still gets the "
                   "status of the other members",
                   "an invalid or missing response from a node makes the plugin fail: %s",
                   memories_error_message(error));
}

void case_http(struct check *check)
{
    static const enum probe_http ways[] = { PROBE_HTTP_UNREACHABLE, PROBE_HTTP_EMPTY,   PROBE_HTTP_RUBBISH,
                                            PROBE_HTTP_ERROR,       PROBE_HTTP_TIMEOUT, PROBE_HTTP_OK };
    AUTO_SCENE struct scene scene;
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
        check_not_applicable(check, "the plugin sends no HTTP requests");
}
