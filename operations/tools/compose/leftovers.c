/* leftovers.c - what to do about the keys that nothing has carried over, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

/* Mappings whose members are looked at one by one. */
#define SECTIONS "deploy resources limits reservations placement"

static const struct advice common_advices[] = {
    { "container_name hostname domainname links external_links", "a service is reached by its own name only",
      "use that name in the other services" },
    { "labels label_file annotations", "services and containers get no labels of your own",
      "configure a program that reads them, such as a proxy, by a file under files" },
    { "volumes_from", "the volumes of another service are not mounted", "name the same volumes in both services" },
    { "extends include", "other Compose files are not read",
      "merge them with `docker compose config`, and import what that prints" },
    { "driver driver_opts external", "a volume is a directory of its node, and empty at first",
      "copy its data in with memories exec" },
    { "tty stdin_open develop", "it is for work at a terminal", "use memories exec and memories update" },
    { 0 },
};

static const struct advice *find_advice(const struct advice *advices, const char *name)
{
    for (const struct advice *advice = advices; advice->keys; advice++)
        if (compose_is_among(name, advice->keys))
            return advice;
    return NULL;
}

static void note_key(struct import *import, const char *key, const char *name)
{
    const struct advice *advice = find_advice(import->target->advices, name) ?: find_advice(common_advices, name);
    if (advice)
        import_note(import, key, advice->hint, "it is left out: %s", advice->text);
    else
        import_note(import, key, "see whether the service works without",
                    "it is left out: the topology %s has nothing for it", import->target->topology);
}

static bool is_empty(json_object *value)
{
    return !json_first_entry(value) && !compose_text(value) && !json_count(value);
}

void leftovers_note(struct import *import, json_object *mapping, const char *key)
{
    json_each_member(mapping, name, value) {
        if (!strncmp(name, "x-", 2) || is_empty(value))
            continue;
        const char *below = import_format(import, "%s%s%.200s", key, *key ? "." : "", name);
        if (compose_is_among(name, SECTIONS) && json_object_is_type(value, json_type_object))
            leftovers_note(import, value, below);
        else
            note_key(import, below, name);
    }
}
