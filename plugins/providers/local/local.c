/* local.c - the provider's entry points */
#include "plugins/providers/local/local.h"

#include <linux/capability.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <memories/version.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/rules.h"
#include "plugins/providers/local/balancer/resources.h"
#include "sdk/kit/plugin.h"

char *local_claims_directory(const struct local *local)
{
    return text_format("%s/claims", local->state);
}

char *local_deployment_directory(const struct local *local)
{
    return text_format("%s/%s", local->state, local->deployment);
}

char *local_nodes_directory(const struct local *local)
{
    return text_format("%s/%s/nodes", local->state, local->deployment);
}

char *local_node_directory(const struct local *local, const char *node)
{
    return text_format("%s/%s/nodes/%s", local->state, local->deployment, node);
}

int32_t local_nodes_list(const struct local *local, struct local_names *nodes, struct problem *problem)
{
    AUTO_FREE char *directory = local_nodes_directory(local);
    return local_directory_list(directory, nodes, problem);
}

/* The name becomes part of paths, of a namespace's name and of scripts. */
bool local_node_name_allowed(const char *name)
{
    return name[0] && name[0] != '.' && name[0] != '-' && strlen(name) <= LOCAL_NODE_NAME_MAX &&
           !name[strspn(name, LOCAL_NODE_NAME_CHARACTERS)];
}

bool local_is_machine(const char *isolation)
{
    return isolation && !strcmp(isolation, "machine");
}

bool local_has_namespaces(const char *isolation)
{
    return local_is_machine(isolation) || (isolation && !strcmp(isolation, "namespace"));
}

bool local_can_use_accounts(void)
{
    return geteuid() == 0 && prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN, 0, 0, 0) == 1;
}

const char *local_node_of_key(const char *key)
{
    const char *name = text_after(key, LOCAL_NODE_PREFIX);
    return name && local_node_name_allowed(name) ? name : NULL;
}

static struct memories_error_detail detail_of(const struct problem *problem)
{
    return (struct memories_error_detail){
        .size = sizeof(struct memories_error_detail),
        .code = problem->code,
        .message = problem->message,
        .where = text_or_null(problem->where),
        .cause = text_or_null(problem->cause),
        .hint = text_or_null(problem->hint),
    };
}

int32_t problem_fail(struct memories_call *call, const struct problem *problem)
{
    struct memories_error_detail detail = detail_of(problem);
    return plugin_host->fail(call, &detail);
}

int32_t problem_fail_operation(struct memories_call *call, size_t index, const struct problem *problem)
{
    struct memories_error_detail detail = detail_of(problem);
    plugin_host->operation_failed(call, index, &detail);
    return problem->code;
}

void problem_log(struct memories_call *call, int32_t level, const char *what, const struct problem *problem)
{
    plugin_log(call, level, "%s%s%s%s%s", what ? what : "", what ? ": " : "", problem->message,
               *problem->cause ? ": " : "", problem->cause);
}

MEMORIES_PLUGIN_DESCRIPTION(
    description,
    "{\"version\": 1,"
    " \"summary\": \"this machine: each node is a supervised directory, with namespaces of its own where root allows\","
    " \"schema\": {\"properties\": {"
    "   \"isolation\": {\"type\": \"string\", \"enum\": [\"auto\", \"process\", \"namespace\", \"machine\"],"
    "     \"description\": \"How the nodes are separated from each other. With `process`, nodes are ordinary"
    " processes that listen on loopback addresses. With `namespace`, each node has its own network, mounts, processes"
    " and host name. With `machine`, which requires root, each node also boots its own systemd, with the same"
    " cloud-init configuration as a node on a cloud. The default, `auto`, selects `namespace` where possible, and"
    " otherwise `process`\"}}},"
    " \"cheap_read\": true,"
    " \"joins\": true,"
    " \"architecture\": {\"of_this_machine\": true},"
    " \"static_ips\": true,"
    " \"enforces_firewall\": true,"
    " \"load_balancer\": true,"
    " \"log_timestamps\": true,"
    " \"logs_expire\": true,"
    " \"alerts\": \"raised\","
    " \"local_data\": true,"
    " \"restarts_services\": true,"
    " \"changes_bootstraps\": true,"
    " \"plain_bootstraps\": true,"
    " \"trial\": {\"places\": [\"isolation\"], \"cost\": {\"currency\": \"USD\", \"per_hour\": 0},"
    "  \"stages\": {\"server\": {\"minutes\": 1, \"per_hour\": 0}, \"swarm\": {\"minutes\": 2, \"per_hour\": 0},"
    "   \"cluster\": {\"minutes\": 1, \"per_hour\": 0}}},"
    " \"own_packages\": [\"memories-server\"],"
    " \"resource_types\": {"
    "   \"" LOCAL_NETWORK_TYPE "\": {\"title\": \"network\", \"is_node\": false, \"power\": false,"
    "     \"replace_on\": [\"isolation\"], \"batch_max\": 0, \"timeout_s\": 60},"
    "   \"" LOCAL_BALANCER_TYPE "\": {\"title\": \"load balancer\", \"is_balancer\": true, \"power\": true,"
    "     \"replace_on\": [\"isolation\", \"address\", \"private_address\"], \"timeout_s\": 120},"
    "   \"" LOCAL_MEMBER_TYPE "\": {\"title\": \"member of the load balancer\", \"is_member\": true,"
    "     \"replace_on\": [\"balancer\"], \"timeout_s\": 120},"
    "   \"" LOCAL_NODE_TYPE "\": {\"title\": \"node\", \"is_node\": true, \"power\": true,"
    "     \"replace_on\": [\"isolation\", \"machine_root\", \"address\", \"access_address\", \"subnet\"],"
    "     \"batch_max\": 0, \"timeout_s\": 600}}}")

static int32_t describe(struct memories_call *call)
{
    if (local_can_use_accounts())
        return plugin_host->result(call, description);
    AUTO_JSON json_object *limited = json_tokener_parse(description);
    return plugin_result(call, json_set_bool(limited, "accounts", false) ? NULL : STEAL(limited));
}

static void close_instance(void *instance)
{
    struct local *local = instance;
    json_object_put(local->joined);
    json_object_put(local->config);
    free(local->name);
    free(local->deployment);
    free(local->state);
    free(local);
}

static int32_t open_instance(struct memories_call *call, const char *request, void **instance)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of open");
    if (!document)
        return MEMORIES_INTERNAL;
    const char *state_dir = json_get_string(document, "state_dir");
    const char *deployment = json_get_string(document, "deployment");
    if (!state_dir || state_dir[0] != '/')
        return plugin_fail(call, MEMORIES_INTERNAL, "state_dir", NULL,
                           "the local provider needs an absolute path in the field `state_dir`");
    if (deployment && (!*deployment || *deployment == '.' || strchr(deployment, '/')))
        return plugin_fail(call, MEMORIES_INVALID, "deployment", NULL,
                           "the deployment id \"%s\" is not a valid directory name", deployment);
    struct local *local = calloc(1, sizeof *local);
    if (!local)
        return plugin_no_memory(call);
    AUTO_FREE char *resolved = realpath(state_dir, NULL);
    local->state = text_format("%s/local", resolved ? resolved : state_dir);
    local->config = json_ref(json_get_object(document, "config"));
    local->joined = json_ref(json_get_array(document, "joined"));
    local->imports_replace = !rule_applies(document, RULE_IMPORT_KEEPS_BOTH);
    if (!local->state || !text_keep(&local->deployment, deployment) ||
        !text_keep(&local->name, json_get_string(document, "name"))) {
        close_instance(local);
        return plugin_no_memory(call);
    }
    *instance = local;
    return MEMORIES_OK;
}

static int32_t run_batch(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                         size_t count, enum verb verb)
{
    struct batch batch = { .local = instance, .call = call, .verb = verb, .operations = operations, .count = count };
    if (!count)
        return MEMORIES_OK;
    if (!batch.local->deployment)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the local provider can't manage resources, because it was opened without a deployment id");
    const char *type = operations[0]->type;
    if (!strcmp(type, LOCAL_NETWORK_TYPE))
        return network_batch(&batch);
    if (!strcmp(type, LOCAL_NODE_TYPE))
        return nodes_batch(&batch);
    if (!strcmp(type, LOCAL_BALANCER_TYPE))
        return balancer_batch(&batch);
    if (!strcmp(type, LOCAL_MEMBER_TYPE) && verb != VERB_POWER)
        return members_batch(&batch);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, operations[0]->key, NULL,
                       "the local provider does not support this operation for a %s", type);
}

static int32_t create(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    return run_batch(instance, call, operations, count, VERB_CREATE);
}

static int32_t read_batch(void *instance, struct memories_call *call,
                          const struct memories_operation *const *operations, size_t count)
{
    return run_batch(instance, call, operations, count, VERB_READ);
}

static int32_t update(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    return run_batch(instance, call, operations, count, VERB_UPDATE);
}

static int32_t destroy(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                       size_t count)
{
    return run_batch(instance, call, operations, count, VERB_DESTROY);
}

static int32_t power(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    return run_batch(instance, call, operations, count, VERB_POWER);
}

static const struct memories_provider_ops local_ops = {
    .size = sizeof local_ops,
    .init = plugin_init,
    .describe = describe,
    .open = open_instance,
    .close = close_instance,
    .prepare = local_prepare,
    .lower = local_lower,
    .create = create,
    .read = read_batch,
    .update = update,
    .destroy = destroy,
    .power = power,
    .discover = local_discover,
    .metrics = local_metrics,
    .logs = local_logs,
    .doctor = local_doctor,
    .programs = local_programs,
    .enter = local_enter,
};

MEMORIES_PLUGIN(provider, local, MEMORIES_VERSION, "Apache-2.0", NULL, MEMORIES_THREADS_CONCURRENT, 0, &local_ops,
                sizeof local_ops)
