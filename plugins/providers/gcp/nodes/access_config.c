/* access_config.c - the public address of an instance, see instance.h */
#include "plugins/providers/gcp/nodes/instance.h"

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/gcp/gcp.h"

#define STATIC_ADDRESS_KEY "memories-static-address"
#define PUBLIC_KEY "memories-public-ip"
/* Google does not tell whether the address of a running instance is a static one, so the access config's name does. */
#define STATIC_NAME "memories-static"
#define EPHEMERAL_NAME "External NAT"

static json_object *interface_of(json_object *seen)
{
    return json_at(json_get_array(seen, "networkInterfaces"), 0);
}

static json_object *config_of(json_object *seen)
{
    return json_at(json_get_array(interface_of(seen), "accessConfigs"), 0);
}

static const char *publicity(json_object *inputs)
{
    return json_get_bool(inputs, "public_ip", false) ? "true" : "false";
}

int access_config_fill(json_object *config, json_object *inputs)
{
    const char *address = json_get_string(inputs, "access_address");
    int failed = json_set_string(config, "type", "ONE_TO_ONE_NAT") |
                 json_set_string(config, "name", address ? STATIC_NAME : EPHEMERAL_NAME);
    if (address)
        failed |= json_set_string(config, "natIP", address) | json_set_string(config, "networkTier", GCP_STATIC_TIER);
    return failed;
}

int access_config_mark(json_object *items, json_object *inputs)
{
    const char *address = json_get_string(inputs, "access_address");
    if (!address)
        metadata_remove(items, STATIC_ADDRESS_KEY);
    return metadata_set(items, PUBLIC_KEY, publicity(inputs)) |
           (address ? metadata_set(items, STATIC_ADDRESS_KEY, address) : 0);
}

bool access_config_changes_side(json_object *seen, json_object *inputs)
{
    return metadata_of(seen, PUBLIC_KEY) && !text_equals(metadata_of(seen, PUBLIC_KEY), publicity(inputs));
}

void access_config_unmark_side(json_object *items)
{
    metadata_remove(items, PUBLIC_KEY);
}

const char *access_config_address(json_object *seen)
{
    return json_get_string(config_of(seen), "natIP");
}

bool access_config_is_marked(json_object *seen)
{
    return metadata_of(seen, STATIC_ADDRESS_KEY) != NULL;
}

bool access_config_fits(json_object *seen, json_object *inputs)
{
    const char *address = json_get_string(inputs, "access_address");
    json_object *config = config_of(seen);
    if (!access_config_is_marked(seen) && text_equals(metadata_of(seen, PUBLIC_KEY), publicity(inputs)))
        return true;
    if (!json_get_bool(inputs, "public_ip", false))
        return !json_says(config, "name", STATIC_NAME) && !json_says(config, "name", EPHEMERAL_NAME);
    if (!access_config_is_marked(seen))
        return config != NULL;
    if (address)
        return text_equals(access_config_address(seen), address);
    return config && !text_equals(json_get_string(config, "name"), STATIC_NAME);
}

const char *access_config_next_change(struct memories_call *call, json_object *seen, json_object *inputs,
                                      json_object **body)
{
    const char *interface = json_get_string(interface_of(seen), "name");
    json_object *present = config_of(seen);
    *body = present ? NULL : json_object_new_object();
    if (present)
        return url_query(call, "deleteAccessConfig", "networkInterface", interface, "accessConfig",
                         json_get_string(present, "name"), NULL);
    if (access_config_fill(*body, inputs))
        return NULL;
    return url_query(call, "addAccessConfig", "networkInterface", interface, NULL);
}
