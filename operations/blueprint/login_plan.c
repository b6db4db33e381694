/* login_plan.c - a deployment's own login key in its spec, see login_plan.h */
#include "operations/blueprint/login_plan.h"

#include "common/product/rules.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/pki/login_key.h"

#define SSH_RULE "memories-ssh"
#define SSH_PORT "22"

bool login_is_planned(json_object *document)
{
    return json_get_bool(document, LOGIN_KEY, false);
}

bool login_is_named(const struct plugin *provider, json_object *config)
{
    const char *key = json_get_string(json_get(provider->description, LOGIN_KEY), "instead_of");
    return key && (json_get_string(config, key) || json_count(json_get_array(config, key)));
}

/* The key restarts the nodes that exist, so only an update brings it. It stays when the user names a key later. */
static bool is_wanted(const struct plugin *provider, const struct blueprint *blueprint)
{
    bool has_it = login_is_planned(blueprint->earlier);
    if (!json_get(provider->description, LOGIN_KEY))
        return false;
    if (blueprint->earlier && !blueprint->is_new_config)
        return has_it;

    bool is_default = rule_applies(blueprint->request, RULE_LOGIN_KEY) && !login_is_named(provider, blueprint->config);
    return json_get_bool(blueprint->config, LOGIN_KEY, has_it || is_default);
}

int login_plan_decide(const struct plugin *provider, struct blueprint *blueprint)
{
    json_object_object_del(blueprint->request, LOGIN_KEY);
    return is_wanted(provider, blueprint) && json_set_bool(blueprint->request, LOGIN_KEY, true);
}

/* For topologies that don't know the key. A rule that names the port has decided who reaches it. */
static int open_port(json_object *spec, json_object *asked)
{
    json_object *rules = json_get_array(json_get(json_get(spec, "network"), "firewall"), "rules");
    json_each(rules, rule)
        if (json_has_string(json_get_array(rule, "ports"), SSH_PORT))
            return 0;
    if (!rules || json_find(rules, "name", SSH_RULE))
        return 0;
    json_object *rule = json_add_new_object(rules), *operators = json_ensure_object(spec, "operators");
    if (json_set_string(rule, "name", SSH_RULE) || json_set_string(rule, "protocol", "tcp") ||
        json_add_string(json_set_new_array(rule, "ports"), SSH_PORT) ||
        json_add_string(json_ensure_array(operators, "rules"), SSH_RULE))
        return MEMORIES_NO_MEMORY;
    if (!asked)
        return json_add_string(json_set_new_array(rule, "source_ranges"), "0.0.0.0/0"); /* until `prepare` chooses */
    return json_set(rule, "source_ranges", json_ref(asked)) || json_set(operators, "source_ranges", json_ref(asked));
}

int login_plan_complete(struct blueprint *blueprint)
{
    json_object *spec = blueprint->spec, *nodes = json_get_array(spec, "nodes");
    json_object *network = json_get(json_get(blueprint->request, "config"), "network");
    if (!login_is_planned(blueprint->request))
        return 0;
    int failed = !login_is_planned(spec) &&
                 (open_port(spec, json_get_array(network, "operators")) || json_set_bool(spec, LOGIN_KEY, true));
    json_each_while(nodes, node, !failed)
        failed = json_fill(json_get(node, "bootstrap"),
                           JSON_OBJECT("login", JSON_TEXT("user", LOGIN_USER), JSON_TEXT("secret", SECRET_LOGIN)));
    return failed;
}
