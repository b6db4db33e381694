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
    { "init", "recommended", "the plugin has no host table, and can answer nothing" },
    { "prepare", "recommended",
      "mistakes show only while things are being made, and topologies whose nodes talk to each other have no "
      "addresses to plan with" },
    { "update", "recommended", "every change of a resource replaces it" },
    { "power", "recommended", "`memories stop` is refused" },
    { "discover", "recommended",
      "objects that the records don't know can't be found: after a lost state directory they run, and cost, "
      "until somebody notices" },
    { "metrics", "optional", "`memories metrics` is refused" },
    { "logs", "optional", "`memories logs` is refused" },
    { "doctor", "optional", "`memories doctor` is refused" },
    { "estimate", "optional", "`memories plan --calls` is refused" },
    { "programs", "optional", "a program that keeps ending is taken for well where the topology does not ask it" },
    { "enter", "optional", "`memories exec` is refused" },
    { "forget_secrets", "optional", "whoever may look at the service's machines goes on reading what they were given" },
    { "objects", "optional", "the provider keeps neither shared state nor backups" },
    { "tunnel", "optional", "the nodes' ports for management have to be open to the machine that runs memories" },
    { "converge", "recommended", "deploying ends when the nodes run, whether the whole works or not" },
    { "status", "recommended", "`memories status` is refused" },
    { "service_logs", "optional", "`memories logs` has only what the provider knows" },
    { "backup", "optional", "`memories backup` is refused" },
    { "restore", "optional", "`memories restore` is refused" },
    { "act", "optional", "`memories action` has nothing to run" },
    { "release", "optional", "nodes are destroyed without a word to the others, who have to notice it themselves" },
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
