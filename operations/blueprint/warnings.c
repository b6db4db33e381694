/* warnings.c - notes on what a deployment will not do as its configuration suggests, see checks.h */
#include "operations/blueprint/checks.h"

#include <fnmatch.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "common/product/rules.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/firewall.h"
#include "operations/bootstrap/notes.h"
#include "operations/bootstrap/shipment.h"
#include "operations/pki/sites.h"

static int add_warnings(struct blueprint *blueprint)
{
    json_each_string(json_get_array(blueprint->spec, "warnings"), warning)
        if (notes_add(blueprint->notes, NULL, warning))
            return MEMORIES_NO_MEMORY;
    return 0;
}

/* A provider that does not know static addresses would ignore the wish without a word. */
static int note_static_ips(const struct plugin *provider, struct blueprint *blueprint)
{
    json_object *nodes = json_get_array(blueprint->spec, "nodes");
    if (json_get_bool(provider->description, "static_ips", false) || !json_find_true(nodes, "static_ip"))
        return 0;
    return notes_add(blueprint->notes, "config.network.static_ips",
                     "this key is stored but has no effect: the provider plugin does not declare support for "
                     "`static_ips` (available since 1.2)");
}

/* So would a topology or a provider that does not know load balancers. */
static int note_balancer(const struct plugin *provider, struct blueprint *blueprint)
{
    static const char where[] = "config.network.load_balancer";
    json_object *asked = json_get(json_get(blueprint->config, "network"), "load_balancer");
    bool is_asked_for = json_object_is_type(asked, json_type_object) || json_object_get_boolean(asked);
    if (!json_get(blueprint->spec, "load_balancer"))
        return is_asked_for ? notes_add(blueprint->notes, where,
                                        "this key is stored but has no effect: the topology has no gateways")
                            : 0;
    if (json_get_bool(provider->description, "load_balancer", false) || sites_in(blueprint->spec))
        return 0;
    if (json_get_bool(json_get(blueprint->spec, "load_balancer"), "direct", false))
        return notes_add(blueprint->notes, where,
                         "clients connect directly to the gateways: create a DNS record of your domain for each "
                         "gateway's address, and update the records when nodes are added or removed");
    return notes_add(
        blueprint->notes, where,
        "this provider has no load balancer: the nodes still run gateways, and the endpoints shown "
        "belong to one node; your own load balancer can check the gateways' health at port " MEMORIES_STRINGIFY(
            GATEWAY_CHECK_PORT) ", path " GATEWAY_CHECK_PATH);
}

/* Nobody wants to hear of a hundred bytes a second. */
static int note_disk_alerts(struct blueprint *blueprint)
{
    json_each(json_get_array(json_get(blueprint->spec, "monitoring"), "alerts"), alert)
        if (json_says(alert, "type", "disk") && json_get_double(alert, "threshold") <= 100)
            return notes_warn(blueprint->notes, "config.monitoring.alerts",
                              "`type: disk` monitors disk traffic in bytes per second, but its threshold looks like "
                              "a percentage; to monitor how full a disk is, write `type: space`");
    return 0;
}

/* Whether Python's first option is another one than -I, in a list of words or in a line for the shell. */
static bool may_import_from_data(json_object *commands)
{
    AUTO_FREE char *text = commands ? json_text(commands) : NULL;
    return text && !fnmatch("*python*([0-9.])+([\", ])-[!I]*", text, FNM_EXTMATCH);
}

/* Only a receiver protects root from these, see RULE_SHIP_COMMANDS. */
static int note_exposed_root(struct blueprint *blueprint)
{
    json_object *workload = json_get(blueprint->config, "workload");
    if (shipment_of(json_at(json_get_array(blueprint->spec, "nodes"), 0)) ||
        later_rule_applies(blueprint->spec, RULE_SHIP_COMMANDS))
        return 0;

    if (may_import_from_data(json_get(workload, "commands")) &&
        notes_warn(blueprint->notes, "config.workload.commands",
                   "these commands run as root in the data directory, so Python can import modules that a "
                   "service has written there; run Python as `python3 -I`, or set defaults: \"1.2\" in the "
                   "configuration"))
        return MEMORIES_NO_MEMORY;
    if (!workload_sets_loader(workload))
        return 0;
    return notes_warn(blueprint->notes, "config.workload",
                      "`exec --service` starts root's shell with the workload's LD_ variables, so make sure that "
                      "they don't point to files that a service can write, or set defaults: \"1.2\" to remove that "
                      "risk");
}

/* Other tools run an application on each host that is listed. */
static int note_spare_hosts(struct blueprint *blueprint)
{
    bool has_one_node = json_count(json_get(blueprint->spec, "nodes")) == 1 && !json_get(blueprint->spec, "scaling");
    bool has_spares = has_one_node && json_count(json_get(blueprint->config, "hosts")) > 1;
    if (!has_spares || !json_get(blueprint->config, "workload"))
        return 0;

    return notes_add(blueprint->notes, "config.hosts",
                     "the workload runs on one host, and the other hosts are only spares that `memories heal` can "
                     "move it to; to run the workload on all hosts, deploy it with topology: swarmed");
}

int warnings_of_spec(const struct plugin *provider, struct blueprint *blueprint)
{
    return add_warnings(blueprint) || note_static_ips(provider, blueprint) || note_balancer(provider, blueprint) ||
           note_disk_alerts(blueprint) || note_exposed_root(blueprint) || note_spare_hosts(blueprint) ||
           firewall_warn(blueprint->topology, provider, blueprint, blueprint->notes);
}

/* Adds {key: value} of what an earlier spec has said of a node's machine, the present one does not say, and the
 * provider has kept. */
static int add_kept(json_object *kept, json_object *earlier_machine, json_object *machine, json_object *choice)
{
    json_each_member(earlier_machine, key, value) {
        if (!json_get(machine, key) && json_equal(value, json_get(choice, key)) && json_set(kept, key, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* A node does not change its size or place when the key is removed from the configuration. */
int warnings_of_choices(struct blueprint *blueprint)
{
    AUTO_JSON json_object *earlier = json_index(json_get_array(blueprint->earlier, "nodes"), "name");
    AUTO_JSON json_object *kept = json_object_new_object();
    int failed = !earlier || !kept;
    json_each_while(json_get_array(blueprint->spec, "nodes"), node, !failed) {
        const char *name = json_get_string(node, "name");
        failed = add_kept(kept, json_get_object(json_get(earlier, name), "machine"), json_get_object(node, "machine"),
                          json_get(json_get_object(blueprint->choices, "nodes"), name));
    }
    if (failed)
        return MEMORIES_NO_MEMORY;
    json_each_member(kept, key, value) {
        AUTO_FREE char *text =
            text_format("%s is no longer set in the configuration: the nodes keep the current value, %s, until you "
                        "set another value",
                        key, json_object_get_string(value));
        if (notes_add(blueprint->notes, NULL, text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
