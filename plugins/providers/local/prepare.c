/*
 * prepare.c - the preflight: checks this machine, and chooses addresses
 *
 * It changes nothing: the addresses are claimed when the network is created. Earlier choices stay, so that the
 * existing nodes keep their addresses when nodes are added, or when a run is resumed after a crash.
 */
#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/architecture.h"
#include "common/product/bundle.h"
#include "common/product/names.h"
#include "common/product/own_files.h"
#include "common/product/rules.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/balancer/resources.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/joins.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/nspawn.h"
#include "plugins/providers/local/prepare.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "sdk/kit/plugin.h"

/* ---- the certificate authority ---- */

/* Whether gateways order certificates, and no joined deployment can be their authority. */
static bool orders_outside(json_object *network)
{
    bool orders = json_get(network, "domain");
    json_each(json_get_array(network, "sites"), site)
        orders |= !json_get(site, "certificate");
    return orders && !json_count(json_get_array(network, "join"));
}

static bool needs_private_authority(const struct preparation *preparation)
{
    json_object *network = json_get(preparation->local->config, "network");
    return orders_outside(network) && json_get(json_get(network, "acme"), "root");
}

/* Nodes with namespaces reach this machine at one address, which nobody knows before it is chosen. */
static int note_unreachable_authority(const struct preparation *preparation)
{
    json_object *network = json_get(preparation->local->config, "network");
    const char *resolver = json_get_string(json_get(network, "acme"), "resolver");
    char advice[256] = "give each site a `certificate`";
    struct block block;
    if (!preparation->has_namespaces || !orders_outside(network))
        return 0;
    if (!preparation->has_relays && block_parse(json_string_at(json_get(preparation->choices, "blocks"), 0), &block)) {
        const char *here = ADDRESS_TEXT(block.address + 1);
        const char *port = resolver ? text_after(resolver, here) : NULL;
        if (port && *port == ':')
            return 0;
        snprintf(advice, sizeof advice,
                 "after deploying, set `directory` and `resolver` in network.acme to an ACME server and a DNS "
                 "server at %s (this machine)",
                 here);
    }
    return notes_add(preparation->notes, "config.network.acme",
                     "no certificate can be ordered: nodes that run in namespaces reach neither the internet nor "
                     "this machine's usual addresses; %s%s",
                     json_get_bool(preparation->spec, "isolated", false) ? "" : "deploy with isolation: process, or ",
                     advice);
}

/* ---- isolation ---- */

/* The node also fetches a container's image. */
static bool has_build(const struct preparation *preparation)
{
    json_object *bootstrap = json_get(json_at(json_get(preparation->spec, "nodes"), 0), "bootstrap");
    return json_get(json_get(preparation->local->config, "workload"), "build") ||
           json_find_having(json_get_array(bootstrap, "services"), "is_container");
}

/* What nodes have to reach outside of their network; or NULL. */
static const char *needed_outside(const struct preparation *preparation)
{
    if (needs_private_authority(preparation))
        return "the certificate authority";
    if (joins_need_process(preparation))
        return "the other deployment that the nodes connect to";
    json_object *archive = json_get(json_get(preparation->local->config, "backup"), "archive");
    if (json_get(archive, "keys") || json_get(archive, "heartbeat"))
        return "the backup archive's bucket or heartbeat URL";
    return has_build(preparation) ? "the packages that the build downloads" : NULL;
}

/* The spec says when the topology's nodes need more isolation than processes have. */
static int32_t refuse_process(struct preparation *preparation)
{
    problem_set(&preparation->problem, MEMORIES_INVALID,
                "expected auto, namespace or machine, found process: the nodes of %s need their own network, mount "
                "and process namespaces",
                json_get_string_or(preparation->spec, "topology", "this topology"));
    problem_where(&preparation->problem, "config.isolation");
    return problem_hint(&preparation->problem, "remove the key `isolation`");
}

/* The earlier choice, or else the configuration's; NULL: there is neither. */
static const char *wanted_isolation(const struct preparation *preparation)
{
    const char *configured = json_get_string(preparation->local->config, "isolation");
    return !configured || !strcmp(configured, "auto") ? json_get_string(preparation->earlier, "isolation") : configured;
}

/* Existing machines keep their root file system, because their own files are a layer over it. */
static int32_t choose_machine_root(struct preparation *preparation)
{
    const char *earlier = json_get_string(preparation->earlier, "machine_root");
    AUTO_FREE char *root = earlier && local_exists(earlier) ? strdup(earlier) : nspawn_root(&preparation->problem);
    if (!root)
        return preparation->problem.code ? preparation->problem.code : problem_no_memory(&preparation->problem);
    return json_set_string(preparation->choices, "machine_root", root) ? problem_no_memory(&preparation->problem) : 0;
}

static int32_t choose_machine(struct preparation *preparation)
{
    if (nspawn_check(&preparation->problem) || choose_machine_root(preparation))
        return problem_where(&preparation->problem, "config.isolation");
    preparation->has_namespaces = true;
    int failed = json_fill(preparation->choices, JSON_BOOL("accounts", true), JSON_TEXT("service_units", "memories-"));
    return failed ? problem_no_memory(&preparation->problem) : 0;
}

/* For a restore test. A machine has its own files, and only a workload's programs know paths outside of their node. */
static int choose_shield(struct preparation *preparation, const char *isolation)
{
    if (!text_equals(isolation, "namespace") || !json_get(preparation->local->config, "workload"))
        return 0;

    AUTO_FREE char *state_dir = strdup(preparation->local->state);
    AUTO_FREE char *marker = state_dir ? text_format("%s/" RESTORE_TEST_MARKER, dirname(state_dir)) : NULL;
    if (!marker)
        return MEMORIES_NO_MEMORY;
    if (access(marker, F_OK))
        return 0;

    bool is_strict = later_rule_applies(preparation->spec, RULE_STRICT_SHIELD);
    return json_set_string(preparation->choices, "shield", is_strict ? "strict" : "overlays");
}

static int32_t choose_isolation(struct preparation *preparation)
{
    const char *earlier = json_get_string(preparation->earlier, "isolation"), *wanted = wanted_isolation(preparation);
    bool isolated = json_get_bool(preparation->spec, "isolated", false), is_machine = local_is_machine(wanted);
    struct problem reason = { 0 };
    if (isolated && wanted && !local_has_namespaces(wanted))
        return refuse_process(preparation);
    if (is_machine && choose_machine(preparation))
        return preparation->problem.code;
    if (isolated && !is_machine)
        wanted = "namespace";
    if (!wanted && json_says(preparation->predecessor, "isolation", "process"))
        wanted = "process"; /* its addresses can be kept only so */
    /* Without root, auto chooses process. */
    if (!wanted && rootless())
        wanted = "process";
    if (!wanted && needed_outside(preparation)) {
        wanted = "process";
        if (notes_add(preparation->notes, "config.isolation",
                      "`isolation: auto` chose process isolation, because nodes that run in namespaces would not "
                      "reach %s",
                      needed_outside(preparation)))
            return problem_no_memory(&preparation->problem);
    }
    if (!wanted || !strcmp(wanted, "namespace")) {
        fabric_probe(isolated, &reason);
        preparation->has_namespaces = reason.code == 0;
    }
    if (wanted && !strcmp(wanted, "namespace") && !preparation->has_namespaces) {
        preparation->problem = reason;
        problem_where(&preparation->problem, "config.isolation");
        if (isolated && !rootless())
            problem_hint(&preparation->problem,
                         "run as root on a machine that allows Linux namespaces: the nodes of this topology require "
                         "namespaces");
        return reason.code;
    }
    if (!wanted && reason.code &&
        notes_add(preparation->notes, "config.isolation", "auto chose process: %s: %s", reason.message, reason.cause))
        return problem_no_memory(&preparation->problem);
    const char *isolation = is_machine ? wanted : preparation->has_namespaces ? "namespace" : "process";
    /* Addresses that were chosen for another isolation can't be used. */
    if (earlier && strcmp(earlier, isolation) != 0)
        preparation->earlier = NULL;
    int failed = json_set_string(preparation->choices, "isolation", isolation);
    failed |= choose_shield(preparation, isolation);
    if (!is_machine)
        failed |= json_set_bool(preparation->choices, "own_programs", true);
    if (preparation->has_namespaces && has_build(preparation))
        failed |= notes_add(preparation->notes, "config.isolation",
                            "the build can't download anything, because nodes that run in namespaces can't reach the "
                            "internet; if the build needs downloads, deploy %s",
                            json_get_bool(preparation->spec, "isolated", false) ? "on another provider"
                                                                                : "with isolation: process");
    preparation->has_relays = preparation->has_namespaces && rootless();
    if (preparation->has_relays)
        failed |=
            notes_add(preparation->notes, "config.isolation",
                      "the nodes run in namespaces without root: the resource usage of nodes and their containers "
                      "is not limited, and this machine can reach only the nodes' TCP ports");
    return failed ? problem_no_memory(&preparation->problem) : 0;
}

/* The root of `unshare --map-root-user` is the only account that there is, and may not change its groups. */
static bool may_set_groups(void)
{
    struct problem ignored = { 0 };
    size_t bytes;
    AUTO_FREE char *word = local_file_read("/proc/self/setgroups", &bytes, &ignored);
    return !word || strcmp(word, "deny\n") != 0;
}

/* Only where a service asks for an account, so that the choices of other deployments stay as they are. */
static int32_t choose_accounts(struct preparation *preparation)
{
    bool is_asked = false;
    json_each_while(json_get_array(preparation->spec, "nodes"), node, !is_asked)
        is_asked = bootstrap_has_accounts(json_get_object(node, "bootstrap"));
    if (is_asked && local_can_use_accounts() && may_set_groups() &&
        json_set_bool(preparation->choices, "named_accounts", true))
        return problem_no_memory(&preparation->problem);
    return 0;
}

/* ---- what must be installed ---- */

static void add_word(char *text, size_t size, const char *separator, const char *word)
{
    size_t length = strlen(text);
    snprintf(text + length, size - length, "%s%s", length ? separator : "", word);
}

struct missing {
    json_object *checked; /* programs looked for, true: found */
    char *search_path;
    const char *path; /* the first program that the configuration names by its path and that can't be executed */
    const char *hint; /* of a package that is missing; or NULL */
    bool lacks_worker_tarball;
    char programs[512];
    char packages[512];
};

static bool is_installed(struct missing *missing, const char *program)
{
    json_object *known = json_get(missing->checked, program);
    if (known)
        return json_object_get_boolean(known);
    AUTO_FREE char *path = local_program_find(program, missing->search_path);
    json_set_bool(missing->checked, program, path != NULL);
    if (!path)
        add_word(missing->programs, sizeof missing->programs, ", ", program);
    return path != NULL;
}

static void check_packages(struct missing *missing, json_object *bootstrap)
{
    json_each(json_get_array(bootstrap, "packages"), package) {
        const char *name = json_get_string(package, "name");
        bool is_missing = false;
        json_each_string(json_get_array(package, "commands"), program) {
            bool is_news = !json_get(missing->checked, program);
            is_missing |= !is_installed(missing, program) && is_news;
        }
        if (is_missing && json_get(package, "hint"))
            missing->hint = json_get_string(package, "hint");
        else if (is_missing && name)
            add_word(missing->packages, sizeof missing->packages, " ", name);
    }
}

/* The worker is not among the packages, because other machines get it shipped. A server that has one has its token. */
static void check_worker(struct missing *missing, json_object *spec, json_object *bootstrap)
{
    static const char name[] = "memories-worker";
    bool is_wanted = json_find(json_get(bootstrap, "packages"), "name", "memories-server") &&
                     json_has_string(json_get(json_get(spec, "memories_server"), "tokens"), name);
    if (!is_wanted || json_get(missing->checked, name) || is_installed(missing, name))
        return;

    if (bundle_exists())
        missing->lacks_worker_tarball = true;
    else
        add_word(missing->packages, sizeof missing->packages, " ", name);
}

static bool is_executable(const char *path)
{
    AUTO_FREE char *found = local_program_find(path, "");
    return found != NULL;
}

/* A program has to be installed already if it is not in a package and the bootstrap's commands can't create it. */
static void check_services(struct missing *missing, json_object *bootstrap)
{
    json_object *services = json_get_array(bootstrap, "services");
    json_each_while(services, service, !json_count(json_get_array(bootstrap, "commands"))) {
        json_object *program = json_at(json_get_array(service, "command"), 0);
        const char *name = program ? json_object_get_string(program) : NULL;
        if (!name || strchr(name, '%'))
            continue;
        if (!strchr(name, '/'))
            is_installed(missing, name);
        else if (name[0] == '/' && !missing->path && !is_executable(name))
            missing->path = name;
    }
}

/* A program with a path is only looked for there, so the error is about this file. */
static int32_t refuse_path(struct problem *problem, const char *path)
{
    struct stat info;
    if (stat(path, &info)) {
        problem_set_errno(problem, errno, "can't execute %s", path);
        problem_hint(problem, "correct the path in the configuration, or put the program at that path");
    } else if (!S_ISREG(info.st_mode)) {
        problem_set(problem, MEMORIES_INVALID, "can't execute %s: it is not a file", path);
        problem_hint(problem, "give the path of the program file");
    } else {
        problem_set(problem, MEMORIES_DENIED, "can't execute %s: the file has no execute permission", path);
        problem_hint(problem, "make the file executable: chmod +x %s", path);
    }
    return problem_where(problem, "this machine");
}

static int32_t check_supervisor(struct preparation *preparation)
{
    AUTO_FREE char *supervisor = local_supervisor(&preparation->problem);
    return preparation->problem.code;
}

static int32_t hint_at_missing(struct problem *problem, const struct missing *missing)
{
    AUTO_FREE char *tarball = missing->lacks_worker_tarball ? architecture_package_remedy(NULL, WORKER_NAME) : NULL;
    if (missing->packages[0])
        return problem_hint(problem, "install the missing programs: apt-get install %s%s%s", missing->packages,
                            tarball ? "; then " : "", tarball ? tarball : "");
    if (tarball || missing->hint)
        return problem_hint(problem, "%s", tarball ? tarball : missing->hint);
    return problem_hint(problem, "install the program, or give its full path");
}

static int32_t check_programs(struct preparation *preparation)
{
    AUTO_JSON json_object *checked = json_object_new_object();
    AUTO_FREE char *search_path = node_search_path();
    struct missing missing = { .checked = checked, .search_path = search_path };
    if (!checked || !search_path)
        return problem_no_memory(&preparation->problem);
    json_object *nodes = json_get_array(preparation->spec, "nodes");
    json_each(nodes, node) {
        check_packages(&missing, json_get_object(node, "bootstrap"));
        check_worker(&missing, preparation->spec, json_get_object(node, "bootstrap"));
    }
    json_each(nodes, node)
        check_services(&missing, json_get_object(node, "bootstrap"));
    if (!missing.programs[0])
        return missing.path ? refuse_path(&preparation->problem, missing.path) : 0;
    problem_set(&preparation->problem, MEMORIES_UNSUPPORTED, "not installed on this machine: %s", missing.programs);
    problem_cause(&preparation->problem, "looked for in %s", search_path);
    return hint_at_missing(&preparation->problem, &missing);
}

/* A swarm's server is not among the packages: it runs in a container, whose image can have its own HAProxy. */
static bool asks_for_server(const struct preparation *preparation)
{
    json_object *bootstrap = json_get(json_at(json_get(preparation->spec, "nodes"), 0), "bootstrap");
    return json_get(preparation->local->config, "server") &&
           json_find(json_get(bootstrap, "packages"), "name", "memories-server");
}

/* Without HAProxy the server starts, but stores no notes. An existing deployment only warns, and stays manageable. */
static int32_t check_server_gateway(struct preparation *preparation)
{
    bool is_new = !preparation->earlier;
    if (!is_new || !later_rule_applies(preparation->spec, RULE_SERVER_NEEDS_HAPROXY) || !asks_for_server(preparation))
        return 0;

    int32_t code = balancer_check_program(&preparation->problem);
    if (code != MEMORIES_UNSUPPORTED)
        return code;

    problem_where(&preparation->problem, "config.server");
    return problem_cause(&preparation->problem, "the Memories Server can't store notes without HAProxy, so "
                                                "`defaults: \"1.2\"` requires HAProxy for a new deployment");
}

/* A machine installs its packages itself. It can only install those that are in its root file system. */
static int32_t check_machine_packages(struct preparation *preparation)
{
    const char *root = json_get_string(preparation->choices, "machine_root");
    AUTO_JSON json_object *checked = json_object_new_object();
    char missing[512] = "", options[512] = "";
    json_each(json_get_array(preparation->spec, "nodes"), node) {
        json_each(json_get_array(json_get_object(node, "bootstrap"), "packages"), package) {
            const char *name = json_get_string(package, "name");
            if (!name || json_get(checked, name))
                continue;
            if (json_set_bool(checked, name, true))
                return problem_no_memory(&preparation->problem);
            if (nspawn_has_package(root, name))
                continue;
            add_word(missing, sizeof missing, ", ", name);
            add_word(options, sizeof options, " ", "--package");
            add_word(options, sizeof options, " ", name);
        }
    }
    if (!missing[0])
        return 0;
    problem_set(&preparation->problem, MEMORIES_UNSUPPORTED,
                "the root file system for `isolation: machine` lacks these packages: %s", missing);
    problem_cause(&preparation->problem,
                  "the packages are not in %s, and nodes with `isolation: machine` can't reach any other "
                  "package source",
                  root);
    nspawn_hint(&preparation->problem, options);
    return preparation->problem.code;
}

static int32_t check_files(struct preparation *preparation, json_object *node)
{
    json_each(json_get_array(json_get_object(node, "bootstrap"), "files"), file) {
        const char *path = json_get_string(file, "path");
        if (path && definition_file_allowed(path))
            continue;
        problem_set(&preparation->problem, MEMORIES_INVALID, "the file %s is outside the node's directories",
                    path ? path : "without a path");
        problem_where(&preparation->problem, "node %s", json_get_string(node, "name"));
        return problem_hint(&preparation->problem,
                            "the paths of a local node's files must begin with %%c/, %%d/ or %%l/ (the node's "
                            "configuration, data or log directory)");
    }
    return 0;
}

static int32_t check_nodes(struct preparation *preparation, bool is_machine)
{
    json_each(json_get_array(preparation->spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        if (!name || !local_node_name_allowed(name)) {
            problem_set(&preparation->problem, MEMORIES_INVALID, "\"%s\" is not a valid node name", name ? name : "");
            return problem_hint(&preparation->problem, "use up to %d letters, digits, dots, dashes and underscores",
                                LOCAL_NODE_NAME_MAX);
        }
        if (!is_machine && check_files(preparation, node))
            return preparation->problem.code;
    }
    return 0;
}

/* ---- the slot ---- */

static int32_t add_notes(struct preparation *preparation)
{
    struct machine machine;
    json_object *scaling = json_get_object(preparation->spec, "scaling");
    machine_describe(&machine, preparation->local->state, preparation->has_namespaces);
    machine.has_growing_nodes = json_get_string(scaling, "automatic");
    machine.follows_load = json_get(scaling, "target_cpu_utilization");
    machine.is_booted = local_is_machine(json_get_string(preparation->choices, "isolation"));
    return notes_of_config(preparation->notes, preparation->local->config, &machine) ||
                   note_unreachable_authority(preparation)
               ? problem_no_memory(&preparation->problem)
               : 0;
}

static int32_t make_choices(struct preparation *preparation)
{
    bool is_machine = local_is_machine(wanted_isolation(preparation));
    if (check_nodes(preparation, is_machine) || check_supervisor(preparation) ||
        (!is_machine && (check_programs(preparation) || check_server_gateway(preparation))))
        return preparation->problem.code;
    if (choose_isolation(preparation) ||
        (is_machine ? check_machine_packages(preparation) : choose_accounts(preparation)))
        return preparation->problem.code;
    if (balancer_check_sites(preparation) || addresses_choose(preparation) || balancer_choose(preparation) ||
        joins_choose(preparation))
        return preparation->problem.code;
    return add_notes(preparation);
}

/* What is switched off has to come back. Nothing is chosen. */
static int32_t check_restart(struct preparation *preparation)
{
    bool is_machine = local_is_machine(json_get_string(preparation->earlier, "isolation"));
    if (check_supervisor(preparation) || (!is_machine && check_programs(preparation)))
        return preparation->problem.code;
    return balancer_exists(preparation->local) ? balancer_check_program(&preparation->problem) : 0;
}

int32_t local_prepare(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of prepare");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    struct preparation preparation = {
        .local = instance,
        .spec = json_get_object(document, "spec"),
        .earlier = json_get_object(document, "choices"),
        .choices = json_set_new_object(result, "choices"),
        .predecessor = json_get_object(json_get(document, "predecessor"), "choices"),
        .notes = json_set_new_array(result, "notes"),
    };
    if (!preparation.choices || !preparation.notes)
        return plugin_no_memory(call);
    bool is_restart = text_equals(json_get_string(document, "reason"), "restart");
    int32_t failed = is_restart ? check_restart(&preparation) : make_choices(&preparation);
    return failed ? problem_fail(call, &preparation.problem) : plugin_result(call, STEAL(result));
}
