/* names.c - names of services, see names.h */
#include "operations/record/names.h"

#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/record/record.h"

/* So many are listed. */
#define SHOWN_MAX 12

int names_add(json_object *names, json_object *services)
{
    int failed = 0;
    json_each_while(services, service, !failed) {
        const char *name = json_get_string(service, "name");
        failed = name ? json_set_bool(names, name, true) : 0;
    }
    return failed;
}

int names_add_programs(json_object *names, json_object *spec)
{
    int failed = 0;
    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = names_add(names, json_get_array(json_get_object(node, "bootstrap"), "services"));
    return failed;
}

json_object *names_of_services(json_object *spec)
{
    json_object *services = json_get_array(spec, "services");
    AUTO_JSON json_object *names = json_object_new_object();
    return !names || (services ? names_add(names, services) : names_add_programs(names, spec)) ? NULL
                                                                                               : json_keys(names);
}

json_object *names_of_hosts(json_object *record, const char *service)
{
    AUTO_JSON json_object *names = json_object_new_array();
    json_each(record_nodes(record), node) {
        json_object *services = json_get_array(json_get_object(node, "bootstrap"), "services");
        if ((!service || json_find(services, "name", service)) && json_add_string(names, json_get_string(node, "name")))
            return NULL;
    }
    return STEAL(names);
}

static bool is_part_of_name(char c)
{
    return isalnum((unsigned char)c) || c == '-' || c == '_';
}

bool names_is_in_text(const char *name, const char *text)
{
    for (const char *at = text; *name && (at = strstr(at, name)); at++)
        if ((at == text || !is_part_of_name(at[-1])) && !is_part_of_name(at[strlen(name)]))
            return true;
    return false;
}

char *names_list(json_object *names)
{
    AUTO_JSON json_object *keys = json_keys(names);
    return keys ? json_join(keys, NULL, ", ", SHOWN_MAX) : NULL;
}
