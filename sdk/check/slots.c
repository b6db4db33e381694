/* slots.c - how important each slot is, and what does not work without it */

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/loader/slot.h"
#include "sdk/check/check.h"

static const struct importance {
    const char *name;
    const char *need;
    const char *without;
} optional[] = {
    { "init", "recommended", "the plugin does not receive the host's function table, and so can't return any result" },
    { "prepare", "recommended",
      "errors are not detected until resources are being created, and topologies whose nodes "
      "connect to each other get no node addresses for planning" },
    { "update", "recommended", "every change of a resource replaces it" },
    { "power", "recommended", "`memories stop` is refused" },
    { "discover", "recommended",
      "unrecorded objects can't be found: after the state directory is lost, they keep running and cost money until "
      "somebody notices" },
    { "metrics", "optional", "`memories metrics` is refused" },
    { "logs", "optional", "`memories logs` is refused" },
    { "doctor", "optional", "`memories doctor` is refused" },
    { "estimate", "optional", "`memories plan --calls` is refused" },
    { "programs", "optional",
      "a program that keeps exiting is considered healthy unless the topology checks that "
      "program" },
    { "enter", "optional", "`memories exec` is refused" },
    { "forget_secrets", "optional",
      "anyone who can inspect the machines at the hosting service can still read the secrets that "
      "the machines were given" },
    { "objects", "optional", "the provider stores neither shared state nor backups" },
    { "tunnel", "optional", "the nodes' management ports must be open to the machine that runs memories" },
    { "converge", "recommended",
      "`memories deploy` finishes as soon as the nodes run, even if the deployment does not work" },
    { "status", "recommended", "`memories status` is refused" },
    { "service_logs", "optional", "`memories logs` shows only the provider's logs" },
    { "backup", "optional", "`memories backup` is refused" },
    { "restore", "optional", "`memories restore` is refused" },
    { "act", "optional", "`memories action` has nothing to run" },
    { "release", "optional",
      "nodes are destroyed without notifying the remaining nodes, which must detect the "
      "removal themselves" },
};

static int describe_slot(json_object *entry, const struct plugin *plugin, const struct slot *slot)
{
    const struct importance *known = ARRAY_FIND(optional, ARRAY_COUNT(optional), name, slot->name);
    const char *need = known ? known->need : slot->required ? "required" : "optional";
    return json_fill(entry, JSON_TEXT("name", slot->name), JSON_TEXT("need", need),
                     JSON_BOOL("present", slot_is_filled(plugin, slot)),
                     JSON_TEXT("without", known ? known->without : NULL));
}

json_object *check_slots(const struct plugin *plugin)
{
    AUTO_JSON json_object *list = json_object_new_array();
    array_each(loader_slots, loader_slot_count, slot)
        if (slot->kind == plugin->kind && describe_slot(json_add_new_object(list), plugin, slot))
            return NULL;
    return STEAL(list);
}
