/* openings.c - the firewall's rules by which memories manages the nodes, see openings.h */
#include "plugins/common/openings.h"

#include "common/base/json.h"

static json_object *names_of(json_object *spec)
{
    return json_get_array(json_get_object(spec, "operators"), "rules");
}

size_t openings_count(json_object *spec)
{
    return json_count(names_of(spec));
}

json_object *openings_rule(json_object *spec, size_t index)
{
    json_object *rules = json_get_array(json_get_object(json_get_object(spec, "network"), "firewall"), "rules");
    return json_find(rules, "name", json_string_at(names_of(spec), index));
}

int openings_admit(json_object *spec, json_object *blocks)
{
    int failed = 0;
    for (size_t i = 0; i < openings_count(spec); i++) {
        json_object *rule = openings_rule(spec, i);
        failed |= rule ? json_set(rule, "source_ranges", json_ref(blocks)) : 0;
    }
    return failed;
}
