/* needs.c - what a topology needs of a provider, see checks.h */
#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/slot.h"
#include "operations/blueprint/checks.h"
#include "operations/context/context.h"

/* Each is named after a slot, or a member of a provider's description. */
static const struct feature {
    const char *name, *ability;
} features[] = {
    { "enter", "run commands on its nodes" },
    { "power", "stop and start nodes" },
    { "update", "change a node without replacing it" },
    { "logs", "read the nodes' logs" },
    { "metrics", "measure the nodes' load" },
    { "changes_bootstraps", "apply changed setup commands to an existing node" },
    { "restarts_services", "restart a single service" },
    { "service_units", "guarantee that nodes have systemd" },
    { "local_data", "keep the nodes' data on this machine" },
    { "load_balancer", "create load balancers" },
    { "static_ips", "keep the nodes' public addresses" },
    { "joins", "connect the networks of different deployments" },
};

static bool has_feature(const struct plugin *provider, const char *name)
{
    const struct slot *slot = slot_find(MEMORIES_PLUGIN_PROVIDER, name);
    return slot ? slot_is_filled(provider, slot) : json_object_get_boolean(json_get(provider->description, name));
}

/* "local, ssh": the installed providers with a feature. New string; NULL without memory. */
static char *list_providers(json_object *plugins, const char *path, const char *feature)
{
    AUTO_JSON json_object *names = json_object_new_array();
    json_each(plugins, plugin) {
        if (!json_says(plugin, "kind", "provider") || !json_says(plugin, "status", "ok"))
            continue;
        const char *name = json_get_string(plugin, "name");
        const struct plugin *provider = loader_open(MEMORIES_PLUGIN_PROVIDER, name, path, NULL, NULL);
        if (provider && has_feature(provider, feature) && json_add_string(names, name))
            return NULL;
    }
    return json_join(names, NULL, ", ", SIZE_MAX);
}

/* *installed: the list of plugins, which the first refusal reads. */
static int require(const struct plugin *provider, const struct blueprint *blueprint, const char *name,
                   json_object **installed, memories_error **error)
{
    const struct feature *feature = ARRAY_FIND(features, ARRAY_COUNT(features), name, name);
    if (!feature)
        return error_with_hint(
            error, MEMORIES_INVALID,
            "the feature's name is misspelled in the plugin, or the feature requires a later version of "
            "memories",
            "topology %s needs `%s`, which is not a known provider feature", blueprint->topology->name, name);
    if (has_feature(provider, name))
        return 0;
    const char *path = blueprint->context ? blueprint->context->plugin_path : NULL;
    if (!*installed)
        *installed = loader_list(path, NULL);
    AUTO_FREE char *others = list_providers(*installed, path, name);
    error_set(error, MEMORIES_INVALID, "topology %s needs `%s`, but provider %s can't %s", blueprint->topology->name,
              name, provider->name, feature->ability);
    error_hint(error, "use a provider that has this feature: %s", text_or_null(others) ? others : "none is installed");
    return MEMORIES_INVALID;
}

int needs_check(const struct plugin *provider, const struct blueprint *blueprint, memories_error **error)
{
    AUTO_JSON json_object *spec = blueprint_known_members(blueprint->topology, blueprint->spec);
    AUTO_JSON json_object *needs = json_names(json_get(blueprint->topology->description, "needs"), NULL);
    if (!spec || !needs || json_add_missing(needs, json_get(spec, "needs")))
        return error_no_memory(error);
    AUTO_JSON json_object *installed = NULL;
    memories_error *all = NULL;
    json_each_string(needs, name) {
        memories_error *one = NULL;
        if (require(provider, blueprint, name, &installed, &one))
            error_chain(&all, one);
    }
    return all ? error_move(error, all) : 0;
}

int needs_check_undeclared_login(const struct plugin *topology, const struct plugin *provider, memories_error **error)
{
    if (json_get(topology->description, "needs") || has_feature(provider, "enter"))
        return 0;

    return error_with_hint(error, MEMORIES_UNSUPPORTED,
                           "use a provider that implements the function `enter`, which runs commands on "
                           "nodes",
                           "topology %s needs to run commands on its nodes, which provider %s does not support",
                           topology->name, provider->name);
}
