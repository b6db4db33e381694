/* version_changes.c - defaults and versions in a plan, see version_changes.h */
#include "operations/preview/version_changes.h"

#include "common/base/array.h"
#include "common/product/rules.h"
#include "common/product/workload.h"
#include "core/loader/name.h"
#include "core/store/resource.h"
#include "operations/blueprint/login_plan.h"
#include "operations/blueprint/used.h"
#include "operations/bootstrap/shipment.h"
#include "operations/bundle/bundle.h"
#include "operations/node/own_programs.h"
#include "operations/record/defaults.h"
#include "operations/record/software.h"

/* ---- The defaults ---- */

static bool ships_files(json_object *config)
{
    AUTO_JSON json_object *digests = json_object_new_object();
    return !digests || bundle_collect(config, digests) || json_first_entry(digests);
}

static bool has_gpus(json_object *choices)
{
    json_each_member(json_get(choices, "nodes"), name, choice)
        if (json_get(choice, "gpu_driver"))
            return true;
    return false;
}

static bool is_in_scope(const struct session *session, const struct blueprint *blueprint, enum rule_scope scope)
{
    json_object *workload = json_get(blueprint->config, "workload"), *provider = session->provider->description;
    bool runs_on_node = !shipment_has_engine(shipment_of(json_at(json_get(blueprint->spec, "nodes"), 0)));
    switch (scope) {
    case SCOPE_CALLER:
        return true;
    case SCOPE_DIRECTORY:
        return ships_files(blueprint->config);
    case SCOPE_WORKLOAD:
        return workload && runs_on_node;
    case SCOPE_COMMANDS:
        return runs_on_node && workload_exposes_root(workload) && !ships_files(blueprint->config);
    case SCOPE_BUILD:
        return json_get(workload, "build");
    case SCOPE_DOCKERFILE:
        return runs_on_node && build_dockerfile(workload);
    case SCOPE_RELEASE:
        return json_get(workload, "release");
    case SCOPE_SHARED_HOST:
        return json_get_bool(provider, "shares_hosts", false);
    case SCOPE_NEW_ON_CLOUD:
        return json_get(provider, LOGIN_KEY) && !session->record;
    case SCOPE_GPU:
        return has_gpus(blueprint->choices);
    case SCOPE_WITHOUT_LOGIN:
        return json_get(provider, LOGIN_KEY) && !json_get(blueprint->config, LOGIN_KEY) &&
               !login_is_named(session->provider, blueprint->config) && !login_is_planned(record_spec(session->record));
    case SCOPE_GATEWAY:
        return json_get(blueprint->spec, "load_balancer");
    case SCOPE_DATABASE:
        return json_get_bool(blueprint->spec, "accounts", false);
    case SCOPE_DATABASE_USER:
        return json_count(uses_entries(session->topology, blueprint->config));
    case SCOPE_VOLUMES:
        return json_find_having(json_get_array(blueprint->config, "services"), "volumes");
    case SCOPE_CLUSTER_FILES:
        return is_in_scope(session, blueprint, SCOPE_VOLUMES) ||
               (session->topology->ops.topology.release &&
                (json_count(json_get(workload, "keep")) || json_count(json_get(workload, "volumes"))));
    case SCOPE_ARCHIVE:
        return json_get(blueprint->spec, "archive");
    case SCOPE_RESTORE_TEST:
        return workload && json_get(blueprint->config, "backup") && json_get_bool(provider, "local_data", false);
    case SCOPE_SERVER:
        return json_get(blueprint->spec, "own_program");
    case SCOPE_NEW_LOCAL_SERVER:
        return json_get(blueprint->config, "server") && json_get_bool(provider, "local_data", false) &&
               !session->record;
    }
    return false;
}

static const char *behaviour(const struct rule *rule, enum defaults defaults)
{
    return defaults_have(defaults, rule->name) ? rule->with : rule->without;
}

static bool differs(const struct rule *rule, enum defaults one, enum defaults other)
{
    return defaults_have(one, rule->name) != defaults_have(other, rule->name);
}

bool version_changes_matter(const struct session *session, const struct blueprint *blueprint, enum defaults one,
                            enum defaults other)
{
    array_each(default_rules, default_rule_count, rule)
        if (rule->scope != SCOPE_CALLER && differs(rule, one, other) && is_in_scope(session, blueprint, rule->scope))
            return true;
    return false;
}

static int add_rule(json_object *list, const struct rule *rule, enum defaults defaults)
{
    return json_add_object(list, JSON_TEXT("rule", rule->name), JSON_TEXT("since", defaults_text(rule->since)),
                           JSON_TEXT("text", behaviour(rule, defaults)));
}

static int add_defaults(const struct session *session, const struct blueprint *blueprint, json_object *plan)
{
    enum defaults planned = defaults_stored(blueprint->spec);
    enum defaults previous = session->record ? defaults_of_record(session->record) : planned;

    json_object *report = json_set_new_object(plan, "defaults");
    int failed = json_fill(report, JSON_TEXT("value", defaults_text(planned)),
                           JSON_TEXT("previous", defaults_text(previous)), JSON_TEXT("newest", DEFAULTS_NEWEST));
    json_object *changes = json_set_new_array(report, "changes");
    json_object *missing = json_set_new_array(report, "missing_protections");

    array_each(default_rules, default_rule_count, rule) {
        if (!is_in_scope(session, blueprint, rule->scope))
            continue;
        if (differs(rule, previous, planned))
            failed |= add_rule(changes, rule, planned);
        if (rule->is_protection && !defaults_have(planned, rule->name))
            failed |= add_rule(missing, rule, planned);
    }

    if (json_count(changes))
        failed |= json_set_bool(plan, "has_effect", true);
    return changes && missing ? failed : MEMORIES_NO_MEMORY;
}

/* ---- The versions ---- */

static int add_version(json_object *list, const char *name, const char *recorded, const char *installed)
{
    return json_add_object(list, JSON_TEXT("name", name), JSON_TEXT("from", recorded), JSON_TEXT("to", installed),
                           JSON_BOOL("is_downgrade", software_is_older(installed, recorded)));
}

static int add_plugin(json_object *list, json_object *record, const struct plugin *plugin)
{
    json_object *recorded = software_plugin(record, plugin->kind);
    if (!recorded || software_has_plugin(record, plugin))
        return 0;

    AUTO_FREE char *name = text_format("%s %s", plugin_kind_name(plugin->kind), plugin->name);
    return name ? add_version(list, name, json_get_string(recorded, "version"), plugin->version) : MEMORIES_NO_MEMORY;
}

static int add_software(const struct session *session, json_object *plan)
{
    json_object *list = json_set_new_array(plan, "software_changes");
    const char *recorded = software_release(session->record);
    if (!list)
        return MEMORIES_NO_MEMORY;
    if (recorded && !text_equals(recorded, PACKAGE_VERSION) && add_version(list, "memories", recorded, PACKAGE_VERSION))
        return MEMORIES_NO_MEMORY;

    return FIRST_FAILURE(add_plugin(list, session->record, session->topology),
                         add_plugin(list, session->record, session->provider));
}

/* Only a node knows the bytes of its programs. They can differ if another installation has made the last update. */
static int add_programs(const struct session *session, const struct blueprint *blueprint, json_object *plan)
{
    if (software_is_recorded(session->record, session->topology, session->provider))
        return 0;

    AUTO_JSON json_object *names = own_programs_names(blueprint->spec);
    if (!names)
        return MEMORIES_NO_MEMORY;
    return json_count(names) ? json_set(plan, "replaced_programs", STEAL(names)) : 0;
}

int version_changes_add(const struct session *session, const struct blueprint *blueprint, json_object *plan)
{
    int failed = add_defaults(session, blueprint, plan);
    if (failed || !session->record || blueprint->only_care)
        return failed;
    return FIRST_FAILURE(add_software(session, plan), add_programs(session, blueprint, plan));
}
