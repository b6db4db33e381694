/* machine_address.c - gives a machine its public address, or takes it away, see machines.h */
#include "plugins/providers/azure/nodes/machines.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/api/failure.h"

/* The key in the tags of a machine's own address while it is not attached. */
#define LOOSE_PREFIX "former-address/"

/* ---- What Azure shows ---- */

json_object *machine_interface(const struct view *view, json_object *machine)
{
    json_object *network = json_get_object(json_get_object(machine, "properties"), "networkProfile");
    json_object *link = json_at(json_get_array(network, "networkInterfaces"), 0);
    return view_find(view, &kind_interface, json_get_string(link, "id"));
}

json_object *interface_configuration(json_object *interface)
{
    json_object *configurations = json_get_array(json_get_object(interface, "properties"), "ipConfigurations");
    return json_get_object(json_at(configurations, 0), "properties");
}

const char *interface_public_address(json_object *interface)
{
    return json_get_string(json_get_object(interface_configuration(interface), "publicIPAddress"), "id");
}

bool machine_lacks_address(const struct view *view, json_object *machine)
{
    return json_get(json_get_object(machine, "tags"), TAG_ADDRESS) &&
           !interface_public_address(machine_interface(view, machine));
}

static bool is_changing(json_object *seen)
{
    const char *state = json_get_string(json_get_object(seen, "properties"), "provisioningState");
    return state && azure_state_goes_on(state);
}

json_object *address_find(json_object *addresses, const char *name)
{
    json_each(addresses, address) {
        const char *shown = json_get_string(address, "name");
        if (shown && !strncasecmp(shown, name, strlen(name)))
            return address;
    }
    return NULL;
}

/* ---- Steps ---- */

/* While it is not on the interface, the machine's own address is not deleted with the machine. By these tags
 * `memories delete` finds it, if the update ends before its last step. */
static int add_loose_tags(const struct objects *objects, const struct object *object, json_object *body)
{
    json_object *tags = json_set_new_object(body, "tags");
    const char *key = plugin_format(objects->call, LOOSE_PREFIX "%s", node_of_key(object->operation->key));
    return !key || json_set_string(tags, TAG_DEPLOYMENT, objects->cloud->deployment) ||
           json_set_string(tags, TAG_KEY, key) || json_set_string(tags, TAG_TOKEN, object->operation->token);
}

static bool has_loose_tags(json_object *address)
{
    return text_after(json_get_string(json_get_object(address, "tags"), TAG_KEY), LOOSE_PREFIX);
}

static int32_t tag_own_address(struct objects *objects, struct object *object, json_object *address, bool is_loose)
{
    AUTO_JSON json_object *body = json_object_new_object();
    if (is_loose ? add_loose_tags(objects, object, body) : !json_set_new_object(body, "tags"))
        return plugin_no_memory(objects->call);
    return object_change_part(objects, object, "PATCH", &kind_address, json_get_string(address, "id"), body);
}

static int32_t create_own_address(struct objects *objects, struct object *object, const char *name)
{
    AUTO_JSON json_object *body = json_build(JSON_TEXT("location", objects->region));
    if (!body || add_loose_tags(objects, object, body) || kind_address.fill(objects, object, body))
        return plugin_no_memory(objects->call);
    return object_change_part(objects, object, "PUT", &kind_address,
                              kind_id(objects->call, &kind_address, objects->home, name), body);
}

/* Sends the interface back as Azure has shown it, because Azure resets members that are missing. address NULL: it is to
 * have none. */
static int32_t attach(struct objects *objects, struct object *object, json_object *interface, const char *address,
                      const char *delete_option)
{
    AUTO_JSON json_object *body = json_copy(interface);
    json_object *link = json_set_new_object(interface_configuration(body), "publicIPAddress");
    if (json_set_string(link, "id", address) ||
        json_set_string(json_set_new_object(link, "properties"), "deleteOption", delete_option))
        return plugin_no_memory(objects->call);
    if (!address)
        json_object_object_del(interface_configuration(body), "publicIPAddress");
    return object_change_part(objects, object, "PUT", &kind_interface, json_get_string(interface, "id"), body);
}

/* Whether a machine that is to have no reserved address needs a step. An address that somebody else has attached
 * stays. */
static bool differs_in_own(const struct object *object, json_object *interface, json_object *own)
{
    const char *attached = rest_name(interface_public_address(interface)),
               *name = json_get_string(object->inputs, "name");
    if (!interface || json_get(object->inputs, "interface") || object_is_new(object))
        return false;
    if (json_get_bool(object->inputs, "public_ip", false))
        return !attached || has_loose_tags(own);
    return own || text_equals(text_after(attached, name), RESERVED_ADDRESS_ENDING);
}

int32_t machine_advance_address(struct objects *objects, struct object *object, const struct view *view,
                                json_object *machine)
{
    const char *wanted = json_get_string(object->inputs, "public_address");
    const char *own_name =
        plugin_format(objects->call, "%s" OWN_ADDRESS_ENDING, json_get_string(object->inputs, "name"));
    if (!own_name)
        return plugin_no_memory(objects->call);
    json_object *interface = machine_interface(view, machine), *addresses = view->items[kind_index(&kind_address)];
    /* Only a machine that was created together with its interface can have an address that is not a resource. */
    json_object *own = json_get(object->inputs, "interface") ? NULL : address_find(addresses, own_name);
    const char *attached = interface_public_address(interface), *own_id = json_get_string(own, "id");
    if (!wanted && !differs_in_own(object, interface, own))
        return MEMORIES_OK;
    if (!interface || is_changing(machine) || is_changing(interface) || is_changing(own)) {
        object_answer(objects, object, MEMORIES_STATE_PENDING, object_outputs_with(object, NULL), POLL_MS);
        return MEMORIES_OK;
    }
    if (!wanted && json_get_bool(object->inputs, "public_ip", false)) {
        if (!own)
            return create_own_address(objects, object, own_name);
        return is_same_id(attached, own_id) ? tag_own_address(objects, object, own, false)
                                            : attach(objects, object, interface, own_id, "Delete");
    }
    if (own && !json_get(json_get_object(own, "tags"), TAG_DEPLOYMENT))
        return tag_own_address(objects, object, own, true);
    if (wanted ? !is_same_id(attached, wanted) : attached != NULL)
        return attach(objects, object, interface, wanted, "Detach");
    return own ? object_change_part(objects, object, "DELETE", &kind_address, own_id, NULL) : MEMORIES_OK;
}
