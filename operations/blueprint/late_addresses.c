/* late_addresses.c - nodes whose addresses are known only after a resource is created, see late_addresses.h */
#include "operations/blueprint/late_addresses.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/notes.h"
#include "operations/record/record.h"

/* Reserved by RFC 1112, so no packet reaches a machine there. */
#define PLACEHOLDER_PREFIX "240.0."
#define PLACEHOLDERS_PER_BLOCK 250u

static bool is_awaited(json_object *choice)
{
    return json_get(choice, ADDRESS_RESOURCE) && !json_get(choice, ASSIGNED);
}

static int clear_addresses(json_object *choice)
{
    json_object_object_del(choice, "access_address");
    json_object_object_del(choice, "addresses");
    return json_set(choice, "address", NULL);
}

/* outside: NULL if the node has only one address. */
static int set_addresses(json_object *choice, const char *inside, const char *outside)
{
    if (clear_addresses(choice) || json_set_string(choice, "address", inside))
        return MEMORIES_NO_MEMORY;

    json_object *all = json_set_new_array(choice, "addresses");
    if (json_add_string(all, inside))
        return MEMORIES_NO_MEMORY;
    if (!outside || text_equals(inside, outside))
        return 0;
    return json_set_string(choice, "access_address", outside) || json_add_string(all, outside);
}

static int set_placeholder(json_object *choice, unsigned number)
{
    const char *address = SHORT_TEXT(32, PLACEHOLDER_PREFIX "%u.%u", number / PLACEHOLDERS_PER_BLOCK,
                                     number % PLACEHOLDERS_PER_BLOCK + 1);
    return set_addresses(choice, address, NULL);
}

json_object *late_addresses_reopen(json_object *choices, json_object *replaced)
{
    AUTO_JSON json_object *copy = json_copy(choices);
    json_each_member(choice_nodes(copy), name, choice) {
        if (json_get(choice, ADDRESS_RESOURCE) && json_has_string(replaced, name))
            json_object_object_del(choice, ASSIGNED);
        if (is_awaited(choice) && clear_addresses(choice))
            return NULL;
    }
    return STEAL(copy);
}

static int fill_choice(json_object *choice, json_object *assigned, unsigned number)
{
    json_object_object_del(choice, ASSIGNED);
    if (!assigned)
        return set_placeholder(choice, number);
    if (json_set(choice, ASSIGNED, json_ref(assigned)))
        return MEMORIES_NO_MEMORY;
    if (json_get_string(choice, "address"))
        return 0;

    const char *outside = json_get_string(assigned, "address");
    return set_addresses(choice, json_get_string_or(assigned, "private_address", outside), outside);
}

int late_addresses_fill(json_object *choices, json_object *earlier)
{
    unsigned number = 0;
    json_each_member(choice_nodes(choices), name, choice) {
        json_object *assigned = json_get(json_get(choice_nodes(earlier), name), ASSIGNED);
        if (json_get(choice, ADDRESS_RESOURCE) && fill_choice(choice, assigned, number++))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int late_addresses_assign(json_object *choice, json_object *outputs)
{
    if (is_awaited(choice) && clear_addresses(choice))
        return MEMORIES_NO_MEMORY;
    return json_set_new(choice, ASSIGNED, json_copy(outputs));
}

bool late_addresses_match(json_object *choice, json_object *outputs)
{
    static const char *const names[] = { "instance_id", "address", "private_address", "ssh_port" };
    json_object *assigned = json_get(choice, ASSIGNED);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (!json_equal(json_get(assigned, names[i]), json_get(outputs, names[i])))
            return false;
    return assigned != NULL;
}

bool late_addresses_are_awaited(json_object *choices)
{
    json_each_member(choice_nodes(choices), name, choice) {
        if (is_awaited(choice))
            return true;
    }
    return false;
}

int late_addresses_note(json_object *choices, json_object *notes)
{
    if (!late_addresses_are_awaited(choices))
        return 0;
    return notes_add(notes, NULL,
                     "new nodes get their addresses when their machines are created; in this plan, addresses that "
                     "begin with " PLACEHOLDER_PREFIX " are placeholders");
}

static bool resolves_with_placeholders(json_object *spec, json_object *choices)
{
    AUTO_JSON json_object *copy = json_copy(choices);
    unsigned number = 0;
    json_each_member(choice_nodes(copy), name, choice) {
        if (!json_get_string(choice, "address") && set_placeholder(choice, number++))
            return false;
    }

    AUTO_JSON json_object *resolved = number ? bootstrap_resolve(spec, copy, NULL) : NULL;
    return resolved != NULL;
}

void late_addresses_explain(const char *provider, json_object *spec, json_object *choices, memories_error **error)
{
    if (!resolves_with_placeholders(spec, choices))
        return;

    error_cause(error,
                "provider %s learns a node's address only after creating the node, but the node's setup "
                "needs that address beforehand",
                provider);
    error_hint(error,
               "use another provider, or ask the author of %s to declare an `address_resource` in the "
               "plugin (docs/sdk/documents.md) or to write a machine driver (docs/sdk/drivers.md)",
               provider);
}
