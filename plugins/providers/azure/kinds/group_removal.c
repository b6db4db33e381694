/*
 * group_removal.c - keeps a resource group that holds objects of others
 *
 * Azure deletes a group with all that is in it. A group that stays loses the deployment's tags, and is nobody's then.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/objects/looks.h"

#define NAMED_MAX 10

/* What Azure creates with a machine may have no tags. It is named after the machine. */
static bool came_with_machine(const char *deployment, json_object *item)
{
    static const struct {
        const struct kind *kind;
        const char *part;
    } parts[] = { { &kind_disk, "_OsDisk_" },
                  { &kind_disk, "_disk" },
                  { &kind_interface, "-interface" },
                  { &kind_address, OWN_ADDRESS_ENDING } };
    const char *name = json_get_string(item, "name"), *type = json_get_string(item, "type");
    if (!name || strncasecmp(name, deployment, strlen(deployment)) != 0)
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        if (is_same_id(type, parts[i].kind->provider) && strstr(name, parts[i].part))
            return true;
    return false;
}

/* A snapshot may have the tags of its disk, and a policy may give each resource those of its group. */
static bool has_own_type(json_object *item)
{
    for (size_t i = 0; i < KINDS_COUNT; i++)
        if (is_same_id(json_get_string(item, "type"), kinds[i]->provider))
            return true;
    return false;
}

/* Returns how many of the items are not the deployment's, and names the first ones. A disk from a snapshot may have the
 * tags and most of the name of its original. */
static size_t name_foreign(const char *deployment, json_object *items, json_object *disks, struct buffer *names)
{
    size_t count = 0;
    json_each(items, item) {
        const char *owner = json_get_string(json_get_object(item, "tags"), TAG_DEPLOYMENT);
        const char *name = json_get_string(item, "name"), *type = rest_name(json_get_string(item, "type"));
        bool looks_own = owner ? !strcmp(owner, deployment) && has_own_type(item) : came_with_machine(deployment, item);
        if (looks_own && !disk_is_foreign_copy(id_find(disks, "id", json_get_string(item, "id"))))
            continue;
        if (++count <= NAMED_MAX)
            buffer_printf(names, "%s%s/%s", count > 1 ? ", " : "", type ? type : "?", name ? name : "?");
    }
    if (count > NAMED_MAX)
        buffer_printf(names, " and %zu more", count - NAMED_MAX);
    return count;
}

static void take_given_up(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    object_conclude(objects, object, &reply->error, MEMORIES_STATE_ABSENT);
}

/* Tags are written as a whole: those of others are sent back. */
static int32_t give_up(struct objects *objects, struct object *object, json_object *group)
{
    static const char *const own[] = { TAG_DEPLOYMENT, TAG_KEY, TAG_TOKEN };
    AUTO_JSON json_object *body = json_object_new_object();
    json_object *tags = json_get_object(group, "tags");
    for (size_t i = 0; tags && i < ARRAY_COUNT(own); i++)
        json_object_object_del(tags, own[i]);
    if (json_set_new(body, "tags", tags ? json_ref(tags) : json_object_new_object()))
        return plugin_no_memory(objects->call);
    return object_run_request(objects, object, object_request(objects, object, "PATCH", NULL, body), take_given_up);
}

static int32_t keep(struct objects *objects, struct object *object, const char *names)
{
    const char *id = object_id(objects, object);
    const struct rest_request request = object_request(objects, object, "GET", NULL, NULL);
    AUTO_REPLY struct rest_reply reply = { 0 };
    if (!id || !names)
        return plugin_no_memory(objects->call);
    plugin_log(objects->call, MEMORIES_LOG_WARNING,
               "the resource group %s is kept, because it contains resources that do not belong to this deployment: "
               "%s; to delete the group with all its resources, run: az group delete --name %s",
               rest_name(id), names, rest_name(id));
    int32_t code = objects_exchange(objects, &request, 1, &reply);
    if (!code && reply.error.code)
        object_fail(objects, object, &reply.error);
    else if (!code)
        code = give_up(objects, object, reply.document);
    return code;
}

/* Fails the object if the list can't be read. */
static int32_t read_list(struct objects *objects, struct object *object, struct rest_list *list)
{
    int32_t code = objects_collect(objects, list, 1);
    if (!code && list->error.code && list->reason != REASON_NOT_FOUND)
        object_fail(objects, object, &list->error);
    return code;
}

int32_t group_spare(struct objects *objects, struct object *object)
{
    const char *id = object_id(objects, object);
    const char *of_disks = plugin_format(objects->call, "/providers/%s", kind_disk.provider);
    struct rest_list all = azure_list_at(kind_path(objects->call, &kind_group, id, "/resources"));
    struct rest_list disks = azure_list_at(of_disks ? kind_path(objects->call, &kind_disk, id, of_disks) : NULL);
    int32_t code = read_list(objects, object, &all);
    if (!code && id_find(all.items, "type", kind_disk.provider))
        code = read_list(objects, object, &disks);

    struct buffer names = plugin_buffer(objects->call);
    if (!code && !object->answered && name_foreign(objects->cloud->deployment, all.items, disks.items, &names))
        code = keep(objects, object, buffer_text(&names));
    rest_lists_clear(&all, 1);
    rest_lists_clear(&disks, 1);
    return code;
}
