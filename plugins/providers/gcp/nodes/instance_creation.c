/*
 * instance_creation.c - how instances are created, see instance.h
 *
 * Nodes that are alike and have no address or disk of their own are created by one request, which spreads them over
 * the zones of the region. Their outputs have no path until they are seen: Google chooses the zone of each.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/objects/marks.h"

/* ---- Who is created together ---- */

/* Everything but the name; NULL for one that has an address or a disk of its own. */
static char *likeness_of(struct memories_call *call, json_object *inputs)
{
    AUTO_JSON json_object *alike =
        json_get(inputs, "address") || json_get(inputs, "data_disk") ? NULL : json_copy(inputs);
    if (alike)
        json_object_object_del(alike, "name");
    return plugin_json_text(call, alike);
}

static void join(struct memories_call *call, struct group *groups, size_t *count, struct object *object)
{
    char *likeness = likeness_of(call, object->inputs);
    size_t at = 0;
    while (at < *count && (groups[at].count == CREATED_AT_ONCE || !text_equals(groups[at].likeness, likeness)))
        at++;
    if (at == *count)
        groups[(*count)++].likeness = likeness;
    groups[at].members[groups[at].count++] = object;
}

size_t instances_request_count(struct memories_call *call, json_object *operations)
{
    size_t count = json_count(operations);
    struct object *objects = plugin_allocate(call, (count + 1) * sizeof *objects);
    struct group *groups = plugin_allocate(call, (count + 1) * sizeof *groups);
    size_t group_count = 0;
    for (size_t i = 0; objects && groups && i < count; i++) {
        objects[i].inputs = json_get_object(json_at(operations, i), "inputs");
        join(call, groups, &group_count, &objects[i]);
    }
    return group_count;
}

/* ---- Create ---- */

/* The description of several lists them; those for whom there is no room left are a group of their own. */
static size_t describe(const struct objects *objects, struct group *groups, size_t count)
{
    array_each(groups, count, group) {
        struct buffer text = plugin_buffer(objects->call);
        marks_begin_members(&text, objects->cloud->deployment);
        for (size_t k = 0; k < group->count; k++) {
            const struct object *member = group->members[k];
            group->nodes[k] = member->operation->key + strlen(NODE_PREFIX);
            group->names[k] = json_get_string(member->inputs, "name");
            if (group->count == 1 || marks_add_member(&text, group->nodes[k], member->operation->token))
                continue;
            struct group *next = &groups[count++];
            next->count = group->count - k;
            memcpy(next->members, &group->members[k], next->count * sizeof *next->members);
            group->count = k;
        }
        group->description = group->count == 1 ? marks_of(objects, group->members[0]) : buffer_text(&text);
    }
    return count;
}

/* zone NULL: Google was to choose, and has looked in all of them. */
static void note_no_room(const struct objects *objects, const struct object *object, const char *zone)
{
    const char *node = object->operation->key + strlen(NODE_PREFIX);
    const char *type = json_get_string(object->inputs, "machine_type");
    json_object *zones = json_get_array(object->inputs, "zones");
    if (zone && type)
        place_note_refused(objects->cloud, node, zone, type);
    for (size_t i = 0; !zone && type && i < json_count(zones); i++)
        place_note_refused(objects->cloud, node, json_string_at(zones, i), type);
}

/* Google keeps old images for a while, and makes no machines from them in the end. */
static void note_refused(const struct objects *objects, const struct object *object, const char *zone,
                         struct memories_error_detail *error)
{
    if (error->code == MEMORIES_CAPACITY) {
        note_no_room(objects, object, zone);
    } else if (gcp_failure_is_no_image(error)) {
        image_note_withdrawn(objects->cloud, node_of_key(object->operation->key),
                             json_get_string_or(object->inputs, "image", ""));
        error->code = MEMORIES_CAPACITY;
        error->hint = "set another image, or an image family: `image: projects/P/global/images/family/F`";
    }
}

/* After the request was taken: "projects/P/zones/Z/instances/N" tells where that was. */
void instance_take_refusal(const struct objects *objects, const struct object *object,
                           struct memories_error_detail *error)
{
    const char *path = json_get_string(object->outputs, "path"), *zones = path ? strstr(path, "/zones/") : NULL;
    const char *zone = zones ? zones + strlen("/zones/") : NULL;
    note_refused(objects, object, zone ? plugin_format(objects->call, "%.*s", (int)strcspn(zone, "/"), zone) : NULL,
                 error);
}

static void take_group(struct objects *objects, const struct group *group, const struct rest_reply *reply)
{
    const char *path = group->count == 1 ? link_path(json_get_string(reply->document, "targetLink")) : NULL;
    for (size_t i = 0; i < group->count; i++) {
        struct rest_reply own = *reply;
        if (!reply->error.code)
            place_note_found(objects->cloud, group->nodes[i]);
        else
            note_refused(objects, group->members[i], group->zone, &own.error);
        object_await_account(objects, group->members[i], &own.error);
        if (own.error.code == MEMORIES_CAPACITY) /* also where Google says "not found", of an image */
            own.reason = REASON_NONE;
        object_take_creation(objects, group->members[i], path, &own);
    }
}

static int32_t create_groups(struct objects *objects, struct group *groups, size_t count)
{
    struct rest_request *requests = plugin_allocate(objects->call, (count + 1) * sizeof *requests);
    struct rest_reply *replies = plugin_allocate(objects->call, (count + 1) * sizeof *replies);
    int32_t code = requests && replies ? MEMORIES_OK : plugin_no_memory(objects->call);
    for (size_t i = 0; !code && i < count; i++)
        code = groups[i].description ? instance_compose_creation(objects, &groups[i], &requests[i])
                                     : plugin_no_memory(objects->call);
    bool sent = !code;
    if (sent)
        code = objects_exchange(objects, requests, count, replies);
    for (size_t i = 0; sent && i < count; i++) {
        if (!code)
            take_group(objects, &groups[i], &replies[i]);
        for (size_t k = 0; code && k < groups[i].count; k++)
            object_note_effect(objects, groups[i].members[k], true);
    }
    for (size_t i = 0; requests && i < count; i++)
        json_object_put(requests[i].body);
    if (sent)
        rest_replies_clear(replies, count);
    return code ? code : objects_adopt(objects);
}

int32_t instance_create(struct objects *objects)
{
    /* Each may end up in a group of its own, and each group may be cut once. */
    struct group *groups = plugin_allocate(objects->call, (2 * objects->count + 1) * sizeof *groups);
    size_t count = 0;
    if (!groups)
        return plugin_no_memory(objects->call);
    array_each(objects->items, objects->count, object)
        join(objects->call, groups, &count, object);
    return create_groups(objects, groups, describe(objects, groups, count));
}
