/* resolve.c - gives a configuration the form that plugins expect, see config.h */
#include "operations/config/config.h"

#include "core/base/json.h"
#include "core/validator/address.h"
#include "core/validator/protocol.h"

/* The CIDR in its standard form. It is valid, because check.c has refused others. NULL without memory. */
static json_object *resolve_block(json_object *block)
{
    struct address_block parsed;
    char text[ADDRESS_TEXT_BYTES];
    if (address_parse(json_object_get_string(block), &parsed))
        return json_ref(block);
    address_text(&parsed, text);
    return json_object_new_string(text);
}

/* Does this for the member "cidr" of a network or subnet. */
static int resolve_cidr(json_object *object)
{
    json_object *cidr = json_get(object, "cidr");
    return cidr ? json_set_new(object, "cidr", resolve_block(cidr)) : 0;
}

/* Removes CIDRs that are repeated in the member `name`. The order stays. */
static int resolve_sources(json_object *object, const char *name)
{
    json_object *asked = json_get_array(object, name), *sources = json_object_new_array();
    AUTO_JSON json_object *seen = json_object_new_object();
    int failed = !seen;
    json_each_while(asked, source, !failed) {
        AUTO_JSON json_object *block = resolve_block(source);
        const char *text = json_object_get_string(block);
        if (!text)
            failed = MEMORIES_NO_MEMORY;
        else if (!json_object_object_get_ex(seen, text, NULL))
            failed = json_set(seen, text, NULL) | json_add(sources, json_ref(block));
    }
    return failed | json_set_new(object, name, sources);
}

static int resolve_rule(json_object *rule)
{
    const char *protocol = json_object_get_string(json_get(rule, "protocol"));
    return json_set_new(rule, "protocol", protocol_resolve(protocol)) | resolve_sources(rule, "source_ranges");
}

json_object *config_resolve(json_object *config)
{
    AUTO_JSON json_object *copy = json_copy(config);
    json_object *network = json_get_object(copy, "network");
    json_object *subnets = json_get_object(network, "subnets");
    json_object *rules = json_get_array(json_get_object(network, "security"), "rules");
    int failed = (copy ? 0 : MEMORIES_NO_MEMORY) | resolve_cidr(network) | resolve_cidr(json_get(subnets, "public")) |
                 resolve_cidr(json_get(subnets, "private")) |
                 (json_get(network, "operators") ? resolve_sources(network, "operators") : 0);
    json_each(rules, rule)
        failed |= resolve_rule(rule);
    return failed ? NULL : STEAL(copy);
}
