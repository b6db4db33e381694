/* successors.c - checks the next machines of nodes, and disks that nodes adopt, see successors.h */
#include "plugins/common/cloud/prepare/successors.h"

#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/objects/places.h"

static void keep_choices(struct preparation *preparation)
{
    preparation->region = json_get_string(json_get_object(preparation->earlier, "home"), "region");
    preparation->failed |= json_set_all(preparation->choices, preparation->earlier);
}

/* ---- Machines ---- */

static json_object *input_of(json_object *successor, const char *name)
{
    return json_get(json_get(successor, "inputs"), name);
}

/* The nodes of a role differ in nothing that the check depends on. */
static json_object *find_alike(const struct preparation *preparation, json_object *successors, json_object *successor)
{
    const char *type = preparation->terms->type_key;
    json_each(successors, other)
        if (json_equal(input_of(other, "image"), input_of(successor, "image")) &&
            json_equal(input_of(other, type), input_of(successor, type)))
            return other;
    return successor;
}

/* Each node that lacks its image is noted, so that the next preparation chooses another one for all of them. */
static int32_t check_images(struct preparation *preparation, json_object *successors)
{
    const char *missing = NULL;
    json_each(successors, successor) {
        const char *image = json_object_get_string(input_of(successor, "image"));
        json_object *first = find_alike(preparation, successors, successor);
        bool is_available = json_get_bool(first, "has_image", true);
        int32_t code = MEMORIES_OK;
        if (first == successor)
            code = preparation->terms->successors->find_image(preparation, successor, &is_available);
        if (code)
            return code;

        preparation->failed |= json_set_bool(successor, "has_image", is_available);
        if (!is_available) {
            image_note_withdrawn(preparation->cloud, json_get_string(successor, "node"), image);
            missing = image;
        }
    }

    if (!missing)
        return MEMORIES_OK;
    return plugin_fail(preparation->call, MEMORIES_CAPACITY, "config.image", "set `image` to an available image",
                       "%s no longer has the image %s", preparation->cloud->name, missing);
}

int32_t successors_check(struct preparation *preparation)
{
    json_object *successors = json_get_array(preparation->request, "successors");
    keep_choices(preparation);

    int32_t code = check_images(preparation, successors);
    json_each_while(successors, successor, !code)
        if (find_alike(preparation, successors, successor) == successor)
            code = preparation->terms->successors->check_creation(preparation, successor);
    return code;
}

/* ---- Disks ---- */

static const char *zone_of_inputs(json_object *inputs)
{
    const char *zone = json_get_string_or(inputs, "zone", json_string_at(json_get_array(inputs, "zones"), 0));
    return zone ? zone : "";
}

static bool is_taken(json_object *adopted, const struct found_disk *disk)
{
    json_each_member(adopted, node, outputs)
        if (json_equal(outputs, disk->outputs))
            return true;
    return false;
}

static int32_t check_disk(struct preparation *preparation, json_object *question, const struct found_disk *disk)
{
    struct memories_call *call = preparation->call;
    const char *given = json_get_string(question, "disk"), *node = json_get_string(question, "node");
    const char *where = plugin_format(call, "node %s", node);
    if (!disk->id)
        return plugin_fail(call, MEMORIES_NOT_FOUND, where, preparation->terms->successors->disk_hint,
                           "there is no disk %s", given);
    if (disk->flaw)
        return plugin_fail(call, MEMORIES_INVALID, where, "choose a disk that was restored from the node's data disk",
                           "the disk %s %s", given, disk->flaw);

    const char *zone = zone_of_inputs(json_get(question, "inputs"));
    if (!text_equals(disk->zone ? disk->zone : "", zone))
        return plugin_fail(call, MEMORIES_INVALID, where, "restore the snapshot in the node's zone",
                           "the disk %s is in the zone \"%s\", and the node is in \"%s\"", given,
                           disk->zone ? disk->zone : "", zone);

    bool is_own =
        text_equals(disk->deployment, preparation->cloud->deployment) && json_says(question, "key", disk->key);
    if (disk->deployment && disk->key && !is_own)
        return plugin_fail(call, MEMORIES_CONFLICT, where,
                           "create a copy of the disk from a snapshot, and adopt the copy",
                           "the disk %s is already in use as the resource %s of the deployment %s", given, disk->key,
                           disk->deployment);

    const char *attached = json_get_string_or(json_get(question, "machine"), "data_disk", "");
    if (disk->is_attached && strcasecmp(attached, disk->id) != 0)
        return plugin_fail(call, MEMORIES_CONFLICT, where, "detach the disk first",
                           "the disk %s is attached, but not as the data disk of %s", given, node);
    if (is_taken(json_get(preparation->result, "disks"), disk))
        return plugin_fail(call, MEMORIES_INVALID, where, "give each node a disk of its own",
                           "the disk %s is assigned to two nodes as their data disk", given);
    return MEMORIES_OK;
}

/* The previous disk keeps its name, so the count of adoptions gives later disks other names. */
static int32_t adopt_disk(struct preparation *preparation, json_object *question)
{
    const char *node = json_get_string(question, "node");
    struct found_disk disk = { 0 };
    int32_t code = preparation->terms->successors->find_disk(preparation, question, &disk);
    AUTO_JSON json_object *outputs = disk.outputs;
    if (!code)
        code = check_disk(preparation, question, &disk);
    if (code)
        return code;

    json_object *counts = json_ensure_object(preparation->choices, "adoptions");
    preparation->failed |= json_set_int(counts, node, json_get_int(counts, node, 0) + 1);
    preparation->failed |= json_set_new(json_ensure_object(preparation->result, "disks"), node, json_ref(outputs));
    preparation_note(preparation, plugin_format(preparation->call, "node %s", node),
                     "%s is now the node's data disk, and will be deleted with the deployment. Any previous data "
                     "disk is kept for now, and is still billed",
                     disk.id);
    return MEMORIES_OK;
}

int32_t successors_adopt_disks(struct preparation *preparation)
{
    int32_t code = MEMORIES_OK;
    keep_choices(preparation);
    json_each_while(json_get_array(preparation->request, "disks"), question, !code)
        code = adopt_disk(preparation, question);
    return code;
}
