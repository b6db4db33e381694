/* firewall.c - warns of firewall rules that may not be enforced, see firewall.h */
#include "operations/blueprint/firewall.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/blueprint/blueprint.h"
#include "operations/bootstrap/notes.h"

#define RULES_KEY "config.network.security.rules"
#define NAMES_MAX 8

/* Before `enforces_firewall` existed, a provider declared its firewall as a type of resource. */
enum firewall_claim firewall_claim_of(json_object *description)
{
    if (json_get(description, "enforces_firewall"))
        return json_get_bool(description, "enforces_firewall", false) ? FIREWALL_ENFORCED : FIREWALL_IGNORED;

    json_each_member(json_get(description, "resource_types"), name, type)
        if (json_get_bool(type, "admits", false))
            return FIREWALL_ENFORCED;
    return FIREWALL_UNDECLARED;
}

static json_object *firewall_of(const struct blueprint *blueprint)
{
    return json_get_object(json_get(blueprint->spec, "network"), "firewall");
}

static json_object *configured_rules(const struct blueprint *blueprint)
{
    return json_get_array(json_get(json_get(blueprint->config, "network"), "security"), "rules");
}

/* ---- The topology ---- */

/* A topology may rename a rule. */
static bool is_planned(json_object *configured, json_object *rules)
{
    json_each(rules, rule) {
        bool has_name = json_equal(json_get(rule, "name"), json_get(configured, "name"));
        bool has_sources = json_equal(json_get(rule, "source_ranges"), json_get(configured, "source_ranges"));
        if (has_name || (has_sources && json_equal(json_get(rule, "ports"), json_get(configured, "ports"))))
            return true;
    }
    return false;
}

static int warn_of_topology(const struct plugin *topology, const struct blueprint *blueprint, json_object *notes)
{
    AUTO_JSON json_object *dropped = json_object_new_array();
    json_each(configured_rules(blueprint), rule)
        if (!is_planned(rule, json_get_array(firewall_of(blueprint), "rules")) && json_add(dropped, json_ref(rule)))
            return MEMORIES_NO_MEMORY;
    if (!json_count(dropped))
        return 0;

    AUTO_FREE char *names = json_join(dropped, "name", ", ", NAMES_MAX);
    if (!names)
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *text =
        text_format("topology %s does not pass these firewall rules to the provider, so they have no "
                    "effect: %s; filter the ports by other means, or ask the topology's author",
                    topology->name, names);
    return notes_warn(notes, RULES_KEY, text);
}

/* ---- The provider ---- */

/* Even rules that admit everybody close all other ports, so each firewall counts. */
static int warn_of_provider(const struct plugin *provider, const struct blueprint *blueprint, json_object *notes)
{
    enum firewall_claim claim = firewall_claim_of(provider->description);
    if (!firewall_of(blueprint) || claim == FIREWALL_ENFORCED)
        return 0;

    const char *where = json_count(configured_rules(blueprint)) ? RULES_KEY : "config.network";
    AUTO_FREE char *text = NULL;
    if (claim == FIREWALL_IGNORED)
        text = text_format("provider %s does not enforce firewall rules, so anyone who can reach a node can reach "
                           "all of its ports; filter the ports at the hosting provider or on the nodes, or use "
                           "another provider",
                           provider->name);
    else
        text =
            text_format("provider %s does not declare whether it enforces firewall rules (`enforces_firewall` in its "
                        "description), so all ports of the nodes may be open; test a closed port from outside, or "
                        "ask the provider's author",
                        provider->name);
    return notes_warn(notes, where, text);
}

int firewall_warn(const struct plugin *topology, const struct plugin *provider, const struct blueprint *blueprint,
                  json_object *notes)
{
    return warn_of_topology(topology, blueprint, notes) || warn_of_provider(provider, blueprint, notes);
}
