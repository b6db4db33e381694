/* names.c - names as the vendor's own tools take them, see names.h */
#include "plugins/common/cloud/names.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* Not tolower, which follows the locale of the program that we are in. */
void name_in_lower_case(char *name)
{
    for (; *name; name++)
        if (*name >= 'A' && *name <= 'Z')
            *name += 'a' - 'A';
}

void name_without_spaces(char *name)
{
    char *to = name;
    for (const char *from = name; *from; from++)
        if (*from != ' ')
            *to++ = *from;
    *to = '\0';
    name_in_lower_case(name);
}

void name_without_path(char *name)
{
    const char *slash = strrchr(name, '/');
    if (slash)
        memmove(name, slash + 1, strlen(slash));
    name_in_lower_case(name);
}

void name_without_host(char *name)
{
    const char *slash = strncmp(name, "https://", strlen("https://")) ? NULL : strstr(name, "/projects/");
    if (slash)
        memmove(name, slash + 1, strlen(slash));
}

const char *names_respell(struct memories_call *call, const struct spelling *spellings, const char *key,
                          const char *name)
{
    char *copy = plugin_copy(call, name);
    for (; copy && spellings && spellings->key; spellings++)
        if (!strcmp(spellings->key, key))
            spellings->respell(copy);
    return copy;
}

int names_respell_members(const struct spelling *spellings, json_object *object)
{
    for (; spellings && spellings->key; spellings++) {
        const char *given = json_get_string(object, spellings->key);
        if (!given)
            continue;
        AUTO_FREE char *name = strdup(given);
        if (!name)
            return MEMORIES_NO_MEMORY;
        spellings->respell(name);
        if (json_set_string(object, spellings->key, name))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* The schema lets spaces and slashes pass for the sake of some cloud. They must not get into another one's URLs. */
static int32_t respell_place(struct memories_call *call, const struct spelling *spellings, const char *cloud,
                             json_object *place)
{
    static const char *const keys[] = { "region", "zone" };
    if (names_respell_members(spellings, place))
        return plugin_no_memory(call);
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const char *name = json_get_string(place, keys[i]);
        if (name && strpbrk(name, " /"))
            return plugin_fail(call, MEMORIES_INVALID, keys[i], "write the name without spaces and slashes",
                               "\"%s\" is not a %s of %s", name, keys[i], cloud);
    }
    return MEMORIES_OK;
}

int32_t names_respell_spec(struct memories_call *call, const struct spelling *spellings, const char *cloud,
                           json_object *spec)
{
    json_object *network = json_get_object(spec, "network"), *subnets = json_get_array(network, "subnets");
    json_object *nodes = json_get_array(spec, "nodes");
    int32_t code = respell_place(call, spellings, cloud, json_get_object(network, "placement"));
    json_each_while(subnets, subnet, !code)
        code = respell_place(call, spellings, cloud, subnet);
    json_each_while(nodes, node, !code)
        code = respell_place(call, spellings, cloud, json_get_object(node, "machine"));
    return code;
}
