/* legacy.c - completes the definitions of older nodes, see legacy.h */
#include "plugins/providers/local/legacy.h"

#include <string.h>

#include "common/base/json.h"
#include "common/product/notes.h"

int32_t legacy_complete_definition(const struct local *local, json_object *definition, const char *inputs,
                                   struct problem *problem)
{
    json_object *server = json_find(json_get(json_get(definition, "bootstrap"), "services"), "name", "memories-server");
    if (!json_has_string(json_get(server, "command"), "--tokens") || !inputs ||
        strstr(inputs, SERVER_IMPORT_KEEPS_BOTH))
        return 0;

    if (local->imports_replace) {
        int failed = json_set_string(json_ensure_object(server, "environment"), SERVER_IMPORT_KEEPS_BOTH, "false");
        return failed ? problem_no_memory(problem) : 0;
    }

    json_object *variables = json_get(server, "environment");
    if (variables)
        json_object_object_del(variables, SERVER_IMPORT_KEEPS_BOTH);
    return 0;
}
