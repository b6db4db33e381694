/* leftovers.c - what to do about the keys that nothing has carried over, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

/* Mappings whose members are looked at one by one. */
#define SECTIONS "deploy resources limits reservations placement"

static const struct advice common_advices[] = {
    { "container_name hostname domainname links external_links", "a service can only be reached by its service name",
      "in the other services, refer to this service by its service name" },
    { "labels label_file annotations", "custom labels on services and containers are not supported",
      "if a program such as a proxy reads the labels, configure that program with a file under the key `files`" },
    { "volumes_from", "mounting the volumes of another service is not supported",
      "to share data, list the same named volumes in both services" },
    { "extends include", "other Compose files are not read",
      "merge the Compose files with `docker compose config`, and import its output" },
    { "driver driver_opts external", "a volume is always a directory on its node, and is initially empty",
      "copy the existing data into the volume with `memories exec`" },
    { "tty stdin_open develop", "this key is only for interactive development",
      "use `memories exec` to run commands in the container, and `memories update` to deploy "
      "changes" },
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
        import_note(import, key, advice->hint, "not imported: %s", advice->text);
    else
        import_note(import, key, "check whether the service works without this key",
                    "not imported: the topology %s has no equivalent", import->target->topology);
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
