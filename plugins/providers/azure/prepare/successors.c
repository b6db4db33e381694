/* successors.c - what Azure tells beforehand of a node's next machine, and of a disk that it adopts; see prepare.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/prepare/successors.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/prepare/prepare.h"

/* ---- Machines ---- */

static int32_t find_image(struct preparation *preparation, json_object *successor, bool *is_available)
{
    json_object *choice = json_get(json_get(preparation->earlier, "nodes"), json_get_string(successor, "node"));
    azure_preparing(preparation)->subscription =
        json_get_string(json_get(preparation->earlier, "home"), "subscription");
    return image_look_up(preparation, json_get(json_get(successor, "inputs"), "image"),
                         json_get_string(choice, "architecture"), is_available);
}

/* If Azure does not tell the permissions, the request for the machine will show them. */
static int32_t check_creation(struct preparation *preparation, json_object *successor)
{
    static const char *const actions[] = { "Microsoft.Compute/virtualMachines/write", "Microsoft.Compute/disks/write",
                                           "Microsoft.Network/networkInterfaces/join/action" };
    const char *group = group_id(preparation->call, json_get(preparation->earlier, "home"));
    struct question question = { .action = "permissions.list", .member = "value" };
    question.path = group ? azure_permissions_path(preparation->call, group) : NULL;

    int32_t code = preparation_ask(preparation, &question, 1);
    for (size_t i = 0; !code && question.answer && i < ARRAY_COUNT(actions); i++)
        if (!azure_permissions_allow(question.answer, actions[i]))
            code =
                plugin_fail(preparation->call, MEMORIES_DENIED, "permissions",
                            "add the missing permission to your role, as in docs/providers/azure-role.json",
                            "to create a machine, the credentials need the action %s in their Azure role", actions[i]);
    return code;
}

/* ---- Disks ---- */

static const char *find_flaw(const struct preparation *preparation, json_object *seen)
{
    if (json_get(json_get(seen, "properties"), "osType"))
        return "is a boot disk";
    return is_same_id(json_get_string(seen, "location"), preparation->region) ? NULL : "is in another region";
}

/* The provider sees only the deployment's resource group. */
static int32_t find_disk(struct preparation *preparation, json_object *question, struct found_disk *disk)
{
    const char *given = json_get_string(question, "disk");
    struct question list;
    int32_t code = preparation_list(preparation, &kind_disk, "disks.list", &list);
    json_object *seen = code ? NULL : id_find(list.answer, strchr(given, '/') ? "id" : "name", given);
    if (!seen)
        return code;

    json_object *tags = disk_is_foreign_copy(seen) ? NULL : json_get(seen, "tags");
    *disk = (struct found_disk){
        .id = json_get_string(seen, "id"),
        .zone = json_string_at(json_get_array(seen, "zones"), 0),
        .flaw = find_flaw(preparation, seen),
        .is_attached = json_get_string(seen, "managedBy"),
        .deployment = json_get_string(tags, TAG_DEPLOYMENT),
        .key = json_get_string(tags, TAG_KEY),
    };
    disk->outputs = json_build(JSON_TEXT("id", disk->id), JSON_REF("home", json_get(preparation->earlier, "home")));
    return MEMORIES_OK;
}

const struct successor_terms azure_successors = {
    .find_image = find_image,
    .check_creation = check_creation,
    .find_disk = find_disk,
    .disk_hint = "give the name of a disk in the deployment's resource group, from the output of: az disk list",
};
