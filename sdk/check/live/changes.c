/* changes.c - the live cases in which a person deploys, changes and uses the deployment, see live.h */
#include "sdk/check/live/live.h"

#include <stdio.h>
#include <string.h>

#include <memories/actions.h>

#include "common/base/cleanup.h"
#include "common/base/tcp.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"

#define USER_NAME "user"

static const char user_config[] = "{uses: [" LIVE_NAME "], workload: {command: [sleep, infinity],"
                                  " environment: {MEMORIES_CA_CERTIFICATE: '%c/uses/" LIVE_NAME ".crt'}}}";

/* Only those with an IPv4 address and a port are tried. */
static void reach_endpoints(struct live *live, const memories_deployment *deployment)
{
    for (size_t i = 0; i < memories_deployment_endpoint_count(deployment); i++) {
        const char *endpoint = memories_deployment_endpoint(deployment, i), *scheme_end = strstr(endpoint, "://");
        char address[INET_ADDRSTRLEN];
        int port;
        if (sscanf(scheme_end ? scheme_end + strlen("://") : endpoint, "%15[0-9.]:%5d", address, &port) != 2 ||
            text_begins_with(endpoint, "udp:"))
            continue;
        int result = tcp_probe(address, port, 5000);
        if (result != TCP_ANSWERED && result != TCP_SILENT)
            check_fail(live->check, "converge", NULL, "the deployment's endpoint %s can't be reached: %s", endpoint,
                       tcp_result_text(result));
    }
}

/* Nodes of `local` see this machine's programs, and so work without the packages that a new machine would lack. */
static void expect_packages(struct live *live, json_object *bootstrap)
{
    static const char *const of_every_node[] = {
        "sh", "bash", "env", "sleep", "tail", "setpriv", "flock", "nice", NULL
    };
    const char *config = json_object_to_json_string(record_config(live->session->record));
    bool installs = json_count(json_get(bootstrap, "packages")) || json_count(json_get(bootstrap, "commands"));
    json_each(installs ? NULL : json_get(bootstrap, "services"), service) {
        const char *program = json_string_at(json_get(service, "command"), 0);
        if (!strchr(program, '/') && !text_is_listed(program, of_every_node) && !strstr(config, program))
            check_fail(live->check, "plan", "see nodes.md",
                       "a service runs the program %s, but the node's bootstrap lists no `packages` that could "
                       "install it",
                       program);
    }
}

void live_deploy(struct live *live)
{
    struct check *check = live->check;
    json_object *own = json_get(json_get(check->plugin->description, "live_check"), "config");
    const char *text = check->subject->options->config_file ? NULL
                       : own ? json_object_to_json_string_ext(own, JSON_C_TO_STRING_NOSLASHESCAPE)
                             : "{}";
    if (!check->plugin->ops.topology.status) {
        check_skip(check, "without the slot `status`, the check can't determine whether the deployment works");
        return;
    }
    memories_config *config = live_config(live, check->plugin->name, LIVE_NAME, text);
    memories_deployment *deployment = config ? memories_deploy(live->context, config, 0, &live->error) : NULL;
    memories_config_free(config);
    reach_endpoints(live, deployment);
    const char *problem =
        live_did(live, "with the spec's firewall enforced, the command `deploy`", deployment) ? live_write(live) : NULL;
    if (problem)
        check_fail(check, "converge",
                   "make `converge` report `done` only when clients can be served, or fix the test commands "
                   "(--write, --read) or the `environment` that they use",
                   "deploy has finished, but %s", problem);
    if (live_works(live, "after deploy"))
        json_each(json_get(live->scene.spec, "nodes"), node)
            expect_packages(live, json_get(node, "bootstrap"));
}

/* Whether an update would do anything. assignment: as for --set, or NULL. If `applies`, the update is done. */
static bool update(struct live *live, const char *assignment, bool applies)
{
    memories_config *config = memories_config_recorded(&live->error);
    bool is_set = config && (!assignment || !memories_config_set(config, assignment, &live->error));
    AUTO_JSON json_object *plan =
        live_result(live, "plan", is_set ? memories_plan_update(live->context, live->id, config, &live->error) : NULL);
    if (plan && applies)
        live_did(live, "update", memories_update(live->context, live->id, config, 0, &live->error));
    memories_config_free(config);
    return json_get_bool(plan, "has_effect", false);
}

void live_plan(struct live *live)
{
    if (update(live, NULL, false))
        check_fail(live->check, "plan", "make the spec depend only on the configuration",
                   "the plan shows changes although the configuration is unchanged");
}

void live_stop(struct live *live)
{
    if (!live_did(live, "stop", memories_stop(live->context, live->id, 0, &live->error)) ||
        !live_await(live, live_look, "after stop"))
        return;
    if (!json_says(live->status, "status", "stopped"))
        check_fail(live->check, "status", NULL,
                   "after the deployment was stopped, the reported status is not \"stopped\"");
    else if (live_did(live, "start", memories_start(live->context, live->id, 0, &live->error)))
        live_works(live, "after the deployment was stopped and started");
}

void live_update(struct live *live)
{
    size_t nodes = json_count(json_get(live->scene.spec, "nodes"));
    int64_t at_once = json_get_int(json_get(live->scene.spec, "rollout"), "max_unavailable", 0);
    bool is_replicated =
        live_current_copy(live) && live_has_other_copies(live, json_get_string(live_current_copy(live), "node"));
    if (nodes > 1 && (!at_once || (size_t)at_once >= nodes))
        (is_replicated ? check_fail : check_advise)(live->check, "plan", "set rollout.max_unavailable",
                                                    "an update takes all nodes down at once");
    const struct memories_rotate_options passwords = { sizeof passwords, MEMORIES_ROTATE_PASSWORDS };
    if (live->check->plugin->abi_minor >= 4 && json_get(live->scene.spec, "rotation") &&
        live_did(live, "rotate --passwords", memories_rotate(live->context, live->id, &passwords, 0, &live->error)))
        live_works(live, "after rotate --passwords");
    if (!update(live, live->change ? live->change : "hardware.cpu.vcpus=3", true) && live->change &&
        !live->check->failed)
        check_fail(live->check, "plan", NULL, "the configuration change %s has no effect", live->change);
    if (live_works(live, "after update") &&
        live_did(live, "restart", memories_restart(live->context, live->id, NULL, 0, &live->error)) &&
        live_works(live, "after restart"))
        live_plan(live);
}

static void expect_size(struct live *live, const struct memories_group_size *size)
{
    uint32_t count = 0;
    json_each(json_get(live->scene.spec, "nodes"), node)
        count += json_says(node, "role", size->group);
    json_object *group = json_get(json_get(json_get(live->scene.spec, "scaling"), "groups"), size->group);
    if (count != size->count || count != json_get_int(group, "count", 0))
        check_fail(live->check, "plan",
                   "name each group in the spec's `scaling` after a node role, and set the group's field "
                   "`config` to the configuration key that controls the group's node count",
                   "%u nodes of the group %s were requested, but the spec has %u such nodes, and the group's "
                   "`count` is %d",
                   size->count, size->group, count, (int)json_get_int(group, "count", 0));
}

/* False, without a failure, if the number is refused and `may_refuse`. */
static bool scale(struct live *live, struct memories_group_size size, bool may_refuse)
{
    memories_deployment *scaled = memories_scale(live->context, live->id, &size, 1, 0, &live->error);
    if (may_refuse && (memories_error_code(live->error) == MEMORIES_INVALID ||
                       memories_error_code(live->error) == MEMORIES_CONFLICT)) {
        memories_error_free(STEAL(live->error));
        return false;
    }
    if (!live_was_refused(live) && live_did(live, "scale", scaled) && live_works(live, "after scale"))
        expect_size(live, &size);
    return scaled && !live->check->failed;
}

void live_scale(struct live *live)
{
    AUTO_JSON json_object *groups = json_ref(json_get(json_get(live->scene.spec, "scaling"), "groups"));
    if (!json_first_entry(groups))
        check_not_applicable(live->check, "the topology's spec has no `scaling`");
    json_each_member(groups, name, group) {
        uint32_t count = (uint32_t)json_get_int(group, "count", 0);
        int step = count < json_get_int(group, "max", INT64_MAX) ? 1 : -1;
        expect_size(live, &(struct memories_group_size){ name, count });
        /* Some clusters take only odd numbers. */
        for (int steps = 1; steps <= 2 && !live->check->failed; steps++) {
            if (scale(live, (struct memories_group_size){ name, (uint32_t)((int)count + steps * step) }, steps == 1)) {
                if (count > 1 && !json_get(group, "min") && !json_get(group, "fewest") && live_current_copy(live))
                    scale(live, (struct memories_group_size){ name, 1 }, true);
                scale(live, (struct memories_group_size){ name, count }, false);
                break;
            }
        }
    }
    if (!live->check->failed)
        live_plan(live);
}

/* What an action reads from each node by a command can't be the same when one of them fails. */
static void try_reading(struct live *live, const char *name)
{
    AUTO_JSON json_object *request = scene_action_request(&live->scene, name, "ready");
    json_object *nodes = json_get(request, "nodes");
    probe_reset_counts();
    AUTO_JSON json_object *usual = check_call(live->check, check_slot("act"), NULL, request, NULL);
    bool asks_each = usual && probe_counts().logins == json_count(nodes);
    json_each_while(nodes, node, asks_each) {
        probe = (struct probe){ .is_live = true, .http = PROBE_HTTP_ERROR, .only_node = node };
        AUTO_JSON json_object *answer = check_call(live->check, check_slot("act"), NULL, request, NULL);
        const char *told = json_get_string(json_get(answer, "result"), json_get_string(node, "name"));
        if (json_equal(answer, usual) || text_equals(told, PROBE_ERROR_BODY))
            check_fail(live->check, "act", "check the exit code of each command that the action runs",
                       "%s does not detect that a command on a node has failed", name);
    }
    probe = (struct probe){ .is_live = true };
    live_expect_no_change(live, "act", json_ref(request));
}

/* An action that changes something may be meant to delete the mark, so it runs only if the author lists it. */
void live_actions(struct live *live)
{
    json_object *description = live->check->plugin->description;
    json_object *listed = json_get(json_get(description, "live_check"), "actions");
    check_not_applicable(live->check,
                         "the topology has no read-only action, and the field `live_check` of its description lists "
                         "no action to test");
    json_each_member(json_get(description, "actions"), name, action) {
        json_object *arguments = json_get(listed, name);
        bool only_reads =
            !json_get_bool(action, "changes", true) && !json_count(json_get(json_get(action, "schema"), "required"));
        if (live->check->failed || (!arguments && !only_reads))
            continue;
        check_not_applicable(live->check, NULL);
        const char *text = arguments ? json_object_to_json_string(arguments) : "{}";
        json_object_put(live_result(live, name, memories_action(live->context, live->id, name, text, 0, &live->error)));
        if (only_reads)
            try_reading(live, name);
        live_works(live, "after an action");
    }
}

void live_uses(struct live *live)
{
    const char *variables =
        json_object_to_json_string_ext(json_get(live->status, "environment"), JSON_C_TO_STRING_NOSLASHESCAPE);
    bool has_ports = json_count(json_get(live->scene.spec, "client_ports"));
    if (!has_ports && (!json_get(live->status, "environment") || strstr(variables, "secret:client/"))) {
        check_not_applicable(live->check,
                             "the topology exports no variables to other deployments, or its clients would need the "
                             "deployment's management key");
        return;
    }
    check_client_ports(live->check, live->scene.spec, variables);
    memories_config *config = live_config(live, "standalone", USER_NAME, user_config);
    bool is_used = live_did(live, "the creation of a client deployment (which connects to the tested deployment)",
                            config ? memories_deploy(live->context, config, 0, &live->error) : NULL);
    memories_config_free(config);
    /* A user may have data of its own, so it writes a mark itself. */
    live->user = USER_NAME;
    is_used = is_used && live_await(live, live_write, "on a node of a client deployment") &&
              live_await(live, live_read, "on a node of a client deployment");
    live->user = NULL;
    *live->mark = '\0';
    if (is_used && live_did(live, "the deletion of the client deployment",
                            memories_delete(live->context, USER_NAME, 0, &live->error)))
        live_works(live, "after the client deployment was deleted");
}

void live_delete(struct live *live)
{
    live_did(live, "delete", memories_delete(live->context, live->id, 0, &live->error));
}
