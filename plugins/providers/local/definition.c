/* definition.c - node.json */
#include "plugins/providers/local/definition.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_walk.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/joins.h"
#include "plugins/providers/local/legacy.h"
#include "plugins/providers/local/node/node_client.h"
#include "plugins/providers/local/nspawn.h"
#include "plugins/providers/local/rootless.h"
#include "sdk/kit/machine/accounts.h"
#include "sdk/kit/plugin.h"

#define METRICS_INTERVAL_MS 5000
#define LOG_BYTES_MAX (10 << 20)
#define LOG_FILES 3
/* The supervisor's default for a service. */
#define STOP_TIMEOUT_MS 5000

#define DEFINITION_FILE "node.json"
#define RETIRED_FILE "removed.json"

static char *file_path(const struct local *local, const char *node, const char *file)
{
    return text_format("%s/%s/nodes/%s/%s", local->state, local->deployment, node, file);
}

static json_object *read_file(const struct local *local, const char *node, const char *file, struct problem *problem)
{
    AUTO_FREE char *path = file_path(local, node, file);
    return local_json_read(path, problem);
}

json_object *definition_read(const struct local *local, const char *node, struct problem *problem)
{
    AUTO_JSON json_object *definition = read_file(local, node, DEFINITION_FILE, problem);
    if (!definition || json_get_string(definition, "name"))
        return STEAL(definition);
    problem_set(problem, MEMORIES_FAILED, "the file %s of node %s is damaged: it lacks the node's name",
                DEFINITION_FILE, node);
    return NULL;
}

json_object *definition_read_retired(const struct local *local, const char *node, struct problem *problem)
{
    return read_file(local, node, RETIRED_FILE, problem);
}

bool definition_is_replaceable(const struct local *local, const char *node)
{
    AUTO_FREE char *data = file_path(local, node, "data");
    AUTO_FREE char *retired = file_path(local, node, RETIRED_FILE);
    struct problem ignored;
    AUTO_JSON json_object *definition = definition_read(local, node, &ignored);
    return !definition && data && retired && local_exists(data) && !local_exists(retired);
}

int32_t definition_retire(const struct local *local, const char *node, struct problem *problem)
{
    AUTO_FREE char *definition = file_path(local, node, DEFINITION_FILE);
    AUTO_FREE char *retired = file_path(local, node, RETIRED_FILE);
    if (!definition || !retired)
        return problem_no_memory(problem);
    if (rename(definition, retired) && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't rename %s", definition);
    return 0;
}

/* ---- specifiers ---- */

static const char *directory_of(char specifier)
{
    return specifier == 'c' ? "config" : specifier == 'd' ? "data" : specifier == 'l' ? "log" : NULL;
}

static json_object *expand_string(const char *text, const char *node_directory, struct problem *problem)
{
    AUTO_BUFFER struct buffer expanded = { 0 };
    for (const char *at = text; !problem->code && *at; at++) {
        if (*at != '%' || *++at == '%')
            buffer_add_bytes(&expanded, at, 1);
        else if (directory_of(*at))
            buffer_printf(&expanded, "%s/%s", node_directory, directory_of(*at));
        else
            problem_set(problem, MEMORIES_INVALID,
                        "\"%s\" has an unknown placeholder after a percent sign; for a literal percent sign, write "
                        "two percent signs",
                        text);
    }
    json_object *string =
        problem->code || !buffer_text(&expanded) ? NULL : json_object_new_string(buffer_text(&expanded));
    if (!string && !problem->code)
        problem_no_memory(problem);
    return string;
}

struct expansion {
    const char *node_directory;
    struct problem *problem;
};

static json_object *expand(json_object *json, const char *name, size_t index, const void *user_data)
{
    const struct expansion *expansion = user_data;
    if (json_object_is_type(json, json_type_string))
        return expand_string(json_object_get_string(json), expansion->node_directory, expansion->problem);
    return json_map(json, expand, expansion);
}

/* ---- making ---- */

static json_object *provider_inputs(json_object *inputs)
{
    static const char *const keys[] = { "access_address", "subnet", "port", "public_ip", "zone", "machine_type" };
    AUTO_JSON json_object *kept = json_object_new_object();
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_set(kept, keys[i], json_ref(json_get(inputs, keys[i]))))
            return NULL;
    return STEAL(kept);
}

static int64_t processors(json_object *inputs)
{
    int64_t wanted = json_get_int(inputs, "vcpus", 0), present = sysconf(_SC_NPROCESSORS_ONLN);
    return wanted > present ? present : wanted;
}

static int set_isolation(const struct local *local, json_object *definition, const struct fabric_names *names,
                         const char *node, bool has_namespaces)
{
    AUTO_FREE char *space = fabric_node_space(names, node);
    AUTO_FREE char *cgroup = text_format("memories/%s/%s", names->space, node);
    AUTO_FREE char *holder = rootless_directory(local);
    if (!space || !cgroup || !holder)
        return MEMORIES_NO_MEMORY;
    int failed = json_set_string(definition, "instance_id", space);
    failed |= json_set_string(definition, "network_namespace", has_namespaces ? space : NULL);
    failed |= json_set_string(definition, "interface", has_namespaces ? "eth0" : NULL);
    failed |= json_set_string(definition, "holder", has_namespaces && rootless() ? holder : NULL);
    /* Without root there are no cgroups, and a note on this for each node would not help. */
    failed |= json_set_string(definition, "cgroup", rootless() ? NULL : cgroup);
    return failed;
}

/* Adds the arguments and variables that a service needs without root. */
static int make_rootless(json_object *service)
{
    json_object *additions = json_get_object(service, "rootless");
    json_object *variables = json_get_object(additions, "environment");
    return json_add_all(json_get_array(service, "command"), json_get_array(additions, "arguments")) |
           (variables ? json_set_all(json_ensure_object(service, "environment"), variables) : 0);
}

static int settle_rootless(json_object *bootstrap, bool applies)
{
    int failed = 0;
    json_each(json_get_array(bootstrap, "services"), service) {
        failed |= applies ? make_rootless(service) : 0;
        json_object_object_del(service, "rootless");
    }
    return failed;
}

/* The supervisor gets the accounts by their names, and none for root. */
static int settle_users(json_object *bootstrap)
{
    char account[SETUP_ACCOUNT_BYTES];
    int failed = 0;
    json_each(json_get_array(bootstrap, "services"), service) {
        if (setup_account_of(&layout_default, service, account))
            failed |= json_set_string(service, "user", account);
        else
            json_object_object_del(service, "user");
    }
    return failed;
}

static json_object *assemble(const struct local *local, const struct memories_operation *operation, json_object *inputs,
                             json_object *bootstrap)
{
    const char *isolation = json_get_string(inputs, "isolation");
    const char *node = local_node_of_key(operation->key);
    struct fabric_names names;
    fabric_names(local, &names);
    AUTO_JSON json_object *definition =
        json_build(JSON_INT("version", DOCUMENT_VERSION), JSON_TEXT("deployment", local->deployment),
                   JSON_TEXT("key", operation->key), JSON_TEXT("name", node), JSON_TEXT("hostname", node),
                   JSON_TEXT("token", operation->token), JSON_INT("generation", operation->generation),
                   JSON_TEXT("isolation", isolation));
    bool has_namespaces = local_has_namespaces(isolation);
    int failed = set_isolation(local, definition, &names, node, has_namespaces);
    failed |= json_set_optional_string(definition, "shield", json_get_string(inputs, "shield"));
    failed |=
        json_fill(definition, JSON_REF("address", json_get(inputs, "address")), JSON_INT("vcpus", processors(inputs)));
    if (local_is_machine(isolation))
        failed |= nspawn_define(definition, inputs, names.space);
    else
        failed |= settle_rootless(bootstrap, has_namespaces && rootless()) | settle_users(bootstrap) |
                  json_set(definition, "bootstrap", json_ref(bootstrap));
    failed |= json_fill(definition, JSON_INT("metrics_interval_ms", METRICS_INTERVAL_MS),
                        JSON_OPTIONAL_REF("monitoring", json_get(inputs, "monitoring")),
                        JSON_INT("log_bytes_max", LOG_BYTES_MAX), JSON_INT("log_files", LOG_FILES),
                        JSON_NEW("inputs", provider_inputs(inputs)));
    return failed ? NULL : STEAL(definition);
}

json_object *definition_make(const struct local *local, const struct memories_operation *operation,
                             struct problem *problem)
{
    const char *node = local_node_of_key(operation->key);
    AUTO_JSON json_object *inputs = json_tokener_parse(operation->inputs ? operation->inputs : "");
    if (!node || !json_object_is_type(inputs, json_type_object)) {
        problem_set(problem, MEMORIES_INTERNAL,
                    "the resource \"%s\" does not describe a node: its key must be node/NAME, and its inputs "
                    "must be a JSON object",
                    operation->key);
        return NULL;
    }
    json_object *wanted = json_get_object(inputs, "bootstrap");
    AUTO_FREE char *directory =
        bootstrap_has_accounts(wanted) ? strdup(NODE_OPEN_DIRECTORY) : local_node_directory(local, node);
    AUTO_JSON json_object *none = json_object_new_object();
    AUTO_JSON json_object *bootstrap =
        directory && none ? json_map(wanted ? wanted : none, expand, &(struct expansion){ directory, problem }) : NULL;
    if (problem->code)
        return NULL;
    AUTO_JSON json_object *definition = bootstrap ? assemble(local, operation, inputs, bootstrap) : NULL;
    if (!definition)
        problem_no_memory(problem);
    else if (!legacy_complete_definition(local, definition, operation->inputs, problem))
        definition_set_hosts(local, definition, problem);
    return problem->code ? NULL : STEAL(definition);
}

/* {name: address}, the caller's. */
static json_object *read_hosts(const struct local *local, struct problem *problem)
{
    struct problem ignored;
    AUTO_JSON json_object *network = network_record(local, local->deployment, &ignored);
    json_object *known = json_get_object(network, "hosts");
    AUTO_JSON json_object *hosts = known ? json_ref(known) : json_object_new_object();
    if (!hosts)
        problem_no_memory(problem);
    else
        joins_add_hosts(local, hosts, problem);
    return problem->code ? NULL : STEAL(hosts);
}

int32_t definition_set_hosts(const struct local *local, json_object *definition, struct problem *problem)
{
    json_object *hosts = read_hosts(local, problem);
    return hosts && json_set_new(definition, "hosts", hosts) ? problem_no_memory(problem) : problem->code;
}

/* The file is changed in place, because it is mounted in the node. It is made shorter at the end, so that no name is
 * missing in between. */
static int32_t renew_file(const struct local *local, const char *node, json_object *hosts, struct problem *problem)
{
    AUTO_FREE char *path = file_path(local, node, NODE_HOSTS_FILE);
    AUTO_FREE char *text = hosts_text(hosts, node, NULL);
    if (!path || !text)
        return problem_no_memory(problem);
    AUTO_FD int file = open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0 && errno == ENOENT)
        return 0; /* the node has not run yet */
    size_t length = strlen(text);
    if (file < 0 || pwrite(file, text, length, 0) != (ssize_t)length || ftruncate(file, (off_t)length))
        return problem_set_errno(problem, errno, "can't write %s", path);
    return 0;
}

int32_t definition_renew_hosts(const struct local *local, struct problem *problem)
{
    AUTO_JSON json_object *hosts = read_hosts(local, problem);
    AUTO_LOCAL_NAMES struct local_names nodes = { 0 };
    if (!hosts || local_nodes_list(local, &nodes, problem))
        return problem->code;
    for (size_t i = 0; !problem->code && i < nodes.count; i++)
        renew_file(local, nodes.names[i], hosts, problem);
    return problem->code;
}

/* ---- writing ---- */

bool definition_file_allowed(const char *path)
{
    if (path[0] != '%' || !directory_of(path[1]) || path[2] != '/' || !path[3])
        return false;
    for (const char *part = path + 2; (part = strstr(part, "/..")); part += 3)
        if (part[3] == '/' || !part[3])
            return false;
    return true;
}

static int32_t make_directories(const char *node_directory, struct problem *problem)
{
    static const char *const names[] = { "config", "data", "log", "run" };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        AUTO_FREE char *path = text_format("%s/%s", node_directory, names[i]);
        if (local_directory_make(path, problem))
            return problem->code;
    }
    return 0;
}

int32_t definition_write(const struct local *local, struct memories_call *call, json_object *definition, bool *changed,
                         struct problem *problem)
{
    const char *node = json_get_string(definition, "name");
    AUTO_FREE char *directory = local_node_directory(local, node);
    AUTO_FREE char *path = file_path(local, node, DEFINITION_FILE);
    if (!directory || !path)
        return problem_no_memory(problem);
    if (make_directories(directory, problem))
        return problem->code;
    if (json_get(definition, "machine") && nspawn_write_seed(call, definition, directory, changed, problem))
        return problem->code;
    struct problem ignored;
    AUTO_JSON json_object *former = definition_read(local, node, &ignored);
    const struct bootstrap_files files = {
        .call = call,
        .directory = directory,
        .wanted = json_get_object(definition, "bootstrap"),
        .former = json_get_object(former, "bootstrap"),
        .is_in_use = node_is_running(directory) && definition_runs_alike(former, definition),
        .is_running = node_is_running(directory) && !node_is_stopping(directory),
    };
    return bootstrap_files_write(&files, changed, problem) ? problem->code
                                                           : local_json_write(path, definition, problem);
}

/* ---- reading ---- */

bool definition_runs_alike(json_object *a, json_object *b)
{
    static const char *const keys[] = {
        "isolation", "network_namespace",   "address",       "vcpus",     "cgroup", "holder",
        "bootstrap", "metrics_interval_ms", "log_bytes_max", "log_files", "machine"
    };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!json_object_equal(json_get(a, keys[i]), json_get(b, keys[i])))
            return false;
    return true;
}

bool definition_plug(json_object *definition, struct fabric_plug *plug)
{
    json_object *inputs = json_get_object(definition, "inputs");
    json_object *subnet = json_get_object(inputs, "subnet");
    *plug = (struct fabric_plug){
        .node = json_get_string(definition, "name"),
        .space = json_get_string(definition, "network_namespace"),
        .gateway = json_get_string(subnet, "gateway"),
        .port = (unsigned)json_get_int(inputs, "port", 0),
        .ports = json_get_array(json_get_object(definition, "bootstrap"), "ports"),
    };
    return plug->space && plug->gateway && block_parse(json_get_string(subnet, "cidr"), &plug->subnet) &&
           block_address_parse(json_get_string(definition, "address"), &plug->address) &&
           block_address_parse(json_get_string(inputs, "access_address"), &plug->access);
}

uint32_t definition_stop_timeout_ms(json_object *definition)
{
    int64_t longest = 0, before_others = 0;
    json_each(json_get_array(json_get_object(definition, "bootstrap"), "services"), service) {
        int64_t one = json_get_int(service, "stop_timeout_ms", STOP_TIMEOUT_MS);
        if (json_get(service, "stops_before"))
            before_others += one;
        else
            longest = one > longest ? one : longest;
    }
    return (uint32_t)(before_others + longest);
}
