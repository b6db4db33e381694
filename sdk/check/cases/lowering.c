/* lowering.c - cases for the slots that turn a spec into resources: prepare and lower */
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/blueprint/late_addresses.h"
#include "sdk/check/rehearsal.h"

/* ---- prepare ----------------------------------------------------------------------------------------------------- */

void check_addresses(struct check *check, json_object *spec, json_object *choices)
{
    json_object *nodes = json_get_array(spec, "nodes"), *chosen = json_get_object(choices, "nodes");
    AUTO_JSON json_object *seen = json_object_new_object();
    json_each(nodes, node) {
        const char *name = json_get_string(node, "name");
        json_object *choice = json_get_object(chosen, name);
        const char *address = json_get_string(choice, "address");
        if (!address && json_object_object_get_ex(choice, "address", NULL))
            continue; /* it gets its address when it is created */
        if (!address)
            check_fail(check, "prepare",
                       "put the address into choices.nodes.NAME.address, or null if it is not known yet",
                       "node %s got no address", name);
        else if (json_get(seen, address))
            check_fail(check, "prepare", NULL, "the nodes %s and %s got the same address %s",
                       json_get_string(seen, address), name, address);
        else
            json_set_string(seen, address, name);
    }
}

/* If the provider is asked again, with its earlier choices, it has to keep them. */
static void check_kept(struct check *check, struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *request = rehearsal_prepare_request(rehearsal, rehearsal->choices);
    AUTO_JSON json_object *answer = request ? check_ask(check, "prepare", rehearsal->instance, request) : NULL;
    json_object *now = json_get_object(json_get_object(answer, "choices"), "nodes");
    json_object *before = json_get_object(rehearsal->choices, "nodes");
    json_each_member(answer ? before : NULL, name, choice) {
        const char *kept = json_get_string(json_get_object(now, name), "address");
        const char *had = json_get_string(choice, "address");
        if (had && !rehearsal_awaits_address(choice) && (!kept || strcmp(kept, had)))
            check_fail(check, "prepare",
                       "return the request's earlier `choices` unchanged: an update must not change the addresses "
                       "of nodes",
                       "node %s had the address %s, but got %s in a second call", name, had, kept ? kept : "none");
    }
}

/* It is no failure: such a provider has always been allowed, and serves nodes that need no addresses. */
static void advise_on_unknown_addresses(struct check *check, json_object *choices)
{
    json_each_member(json_get(choices, "nodes"), name, choice) {
        if (!json_object_object_get_ex(choice, "address", NULL) || json_get(choice, "address"))
            continue;

        check_advise(check, "prepare",
                     "name the resource that gets the address as the node's `" ADDRESS_RESOURCE
                     "` (documents.md), or write a machine driver (drivers.md)",
                     "the address of %s is null after `prepare`, so neither a cluster nor a service that uses the "
                     "address placeholder %%a can be planned: both need node addresses in advance",
                     name);
        return;
    }
}

/* A successor gets another address, which the other nodes of a cluster have in their bootstraps. */
static void advise_on_successors(struct check *check, struct rehearsal *rehearsal)
{
    json_object *types = json_get(check->plugin->description, "resource_types");
    json_each_member(json_get(rehearsal->choices, "nodes"), name, choice) {
        json_object *holder = json_find(rehearsal->resources, "key", json_get_string(choice, ADDRESS_RESOURCE));
        json_object *type = holder ? json_get(types, json_get_string(holder, "type")) : NULL;
        if (!json_get_bool(type, "ends_with_node", false) || check->plugin->ops.provider.update)
            continue;

        check_advise(check, "update",
                     "implement the slot `update` to change a node's bootstrap in place, or keep the address "
                     "resource when its node is replaced",
                     "a replaced node gets a different address; because the plugin has no slot `update`, the "
                     "other nodes of a cluster must then be replaced too, to learn that address");
        return;
    }
}

void case_prepare(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    size_t count = 0;
    if (rehearsal_begin(&rehearsal, check, "prepare")) {
        check_addresses(check, rehearsal.planned, rehearsal.choices);
        advise_on_unknown_addresses(check, rehearsal.choices);
        advise_on_successors(check, &rehearsal);
        check_kept(check, &rehearsal);
        if (check->plugin->ops.provider.discover) {
            AUTO_JSON json_object *found = rehearsal_discover(&rehearsal, rehearsal.deployment, &count);
            if (found && count)
                check_fail(check, "prepare",
                           "the slot `prepare` must be read-only: create resources in the slot `create`",
                           "the plugin created %zu objects", count);
        }
    }
}

/* ---- lower ------------------------------------------------------------------------------------------------------- */

static void check_nodes_lowered(struct check *check, struct rehearsal *rehearsal)
{
    json_each(json_get_array(check->subject->spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        size_t count = 0;
        array_each(rehearsal->objects, rehearsal->count, object)
            count += object->is_node && object->node && !strcmp(object->node, name);
        if (count != 1)
            check_fail(check, "lower",
                       "return exactly one resource for each node; its type must have `is_node`, and its field "
                       "`node` must be the node's name",
                       "the slot `lower` converted node %s to %zu resources of a node type, expected exactly 1", name,
                       count);
    }
}

void check_no_key(struct check *check, const char *slot, const char *what, json_object *document)
{
    AUTO_FREE char *text = json_text(document);
    if (text && strstr(text, "PRIVATE KEY-----"))
        check_break(check, RULE_SECRETS, slot,
                    "keep the secret's reference, and call host->secret only when the value is needed",
                    "the %s of a resource contain a private key; this exposes the key, because these values are "
                    "recorded and displayed",
                    what);
}

void case_lower(struct check *check)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (rehearsal_begin(&rehearsal, check, "lower")) {
        check_nodes_lowered(check, &rehearsal);
        check_no_key(check, "lower", "inputs", rehearsal.resources);
    }
}
