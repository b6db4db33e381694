/*
 * images.c - the image that each node is made from
 *
 * Nodes that come later are like the first ones: what was chosen for a deployment stays, until the configuration names
 * another image, or until that one can't be had any more. Then new nodes get another, and those that are there keep
 * theirs: it stands with the node in the choices.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* What Canonical publishes for each region (ubuntu.com/aws). */
#define IMAGE_PARAMETER "/aws/service/canonical/ubuntu/server/24.04/stable/current/%s/hvm/ebs-gp3/ami-id"
#define UBUNTU_ROOT_DEVICE "/dev/sda1"
#define UBUNTU_ROOT_GB 8

static const struct {
    const char *architecture, *debian;
} architectures[] = { { "x86_64", "amd64" }, { "arm64", "arm64" } };

static const char *asked_image(const struct preparation *preparation)
{
    return json_get_string(preparation->cloud->config, "image");
}

static const char *id_of(json_object *choice)
{
    return json_get_string_or(choice, "id", "");
}

/* ---- What is there ---- */

json_object *images_former(const struct preparation *preparation, const struct demand *demand)
{
    json_object *own = json_get_object(demand->earlier, "image");
    const char *architecture = json_get_string(demand->earlier, "architecture");
    return own || !architecture ? own : json_get_object(json_get_object(preparation->earlier, "images"), architecture);
}

/* Whether the node was to be made from this image, and could not. */
static bool lacks(const struct preparation *preparation, const struct demand *demand, json_object *choice)
{
    return choice && image_is_withdrawn(preparation->cloud, demand->name, id_of(choice));
}

/* Whether a node is to be made: one that comes newly, or can't be made as it was. */
static bool is_to_be_made(const struct preparation *preparation, const struct demand *demand)
{
    return !demand->earlier || lacks(preparation, demand, images_former(preparation, demand));
}

static bool is_withdrawn(const struct preparation *preparation, json_object *choice)
{
    array_each(preparation->demands, preparation->count, demand)
        if (lacks(preparation, demand, choice))
            return true;
    return false;
}

/* ---- Questions ---- */

/* Nothing is asked as long as no node is to be made, or it can be made from what is on record. */
static bool must_ask(const struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->earlier, "images");
    const char *asked = asked_image(preparation);
    bool any_new = false, known = false, withdrawn = false;
    if (!images)
        return true;
    array_each(preparation->demands, preparation->count, demand)
        any_new |= is_to_be_made(preparation, demand);
    json_each_member(images, architecture, choice) {
        known |= asked && !strcmp(id_of(choice), asked);
        withdrawn |= is_withdrawn(preparation, choice);
    }
    return any_new && (withdrawn || (asked && !known));
}

int images_ask(struct preparation *preparation)
{
    const char *image = asked_image(preparation);
    if (!must_ask(preparation))
        return 0;
    json_object *parameters = json_object_new_object();
    json_object *names = json_set_new_array(parameters, image ? "ImageId" : "Names");
    int failed = image ? json_add_string(names, image) : 0;
    for (size_t i = 0; !image && i < ARRAY_COUNT(architectures); i++)
        failed |= json_add_format(names, IMAGE_PARAMETER, architectures[i].debian);
    return failed | questions_add(questions_of(preparation), image ? ASK_IMAGE : ASK_PARAMETERS, parameters);
}

/* ---- Answers: {architecture: {"id", "root_device", "size"}} ---- */

static int64_t number_of(json_object *ebs, const char *key)
{
    return json_object_get_int64(json_get(ebs, key)); /* which reads the text of a reply */
}

/* A further disk that the image brings. AWS makes it as it was when the image was made, maybe neither encrypted nor
 * deleted with the instance: so it is asked for, with all that it has. */
static void add_volume(struct preparation *preparation, json_object *choice, const char *device, json_object *ebs)
{
    static const char *const numbers[][2] = { { "size", "volumeSize" },
                                              { "iops", "iops" },
                                              { "throughput", "throughput" } };
    json_object *volume = json_add_new_object(json_ensure_array(choice, "volumes"));
    preparation->failed |= json_set_string(volume, "device", device) |
                           json_set_string(volume, "snapshot", json_get_string(ebs, "snapshotId")) |
                           json_set_string(volume, "type", json_get_string_or(ebs, "volumeType", "gp2"));
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++)
        if (number_of(ebs, numbers[i][1]))
            preparation->failed |= json_set_int(volume, numbers[i][0], number_of(ebs, numbers[i][1]));
}

/* The image that is named: what it is for, and what its disks need. */
static int32_t read_image(struct preparation *preparation, json_object *images)
{
    json_object *image = json_at(questions_items(questions_of(preparation), ASK_IMAGE), 0);
    const char *root = json_get_string(image, "rootDeviceName"), *architecture = json_get_string(image, "architecture");
    if (!root || !architecture)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image", "choose one with an EBS root volume",
                           "the image %s has no root device", json_get_string(image, "imageId"));
    json_object *choice = json_set_new_object(images, architecture);
    int64_t size = 1;
    json_each(json_get_array(image, "blockDeviceMapping"), mapping) {
        const char *device = json_get_string(mapping, "deviceName");
        json_object *ebs = json_get_object(mapping, "ebs");
        if (device && ebs && strcmp(device, root) != 0)
            add_volume(preparation, choice, device, ebs);
        else if (number_of(ebs, "volumeSize") > size)
            size = number_of(ebs, "volumeSize");
    }
    preparation->failed |= json_set_string(choice, "id", json_get_string(image, "imageId")) |
                           json_set_string(choice, "root_device", root) | json_set_int(choice, "size", size);
    return MEMORIES_OK;
}

static void read_parameters(struct preparation *preparation, json_object *images)
{
    json_each(questions_items(questions_of(preparation), ASK_PARAMETERS), parameter) {
        const char *name = json_get_string(parameter, "Name");
        for (size_t k = 0; name && k < ARRAY_COUNT(architectures); k++) {
            if (!strstr(name, architectures[k].debian))
                continue;
            preparation->failed |= json_fill(
                images, JSON_OBJECT(architectures[k].architecture, JSON_TEXT("id", json_get_string(parameter, "Value")),
                                    JSON_TEXT("root_device", UBUNTU_ROOT_DEVICE), JSON_INT("size", UBUNTU_ROOT_GB)));
        }
    }
}

/* ---- Choosing ---- */

/* A recovered deployment keeps the images of its instances, even if newer ones were published since. */
static void keep_present_images(struct preparation *preparation, json_object *images)
{
    json_each_member(json_get_object(preparation->earlier, "images_present"), architecture, id) {
        json_object *choice = json_get_object(images, architecture);
        if (choice && json_object_is_type(id, json_type_string))
            preparation->failed |= json_set(choice, "id", json_ref(id));
    }
}

/* Merges what was found into the recorded `images`. An image of Canonical is replaced only if the recorded one is not
 * available any more. */
static void renew(struct preparation *preparation, json_object *images, json_object *found)
{
    json_each_member(found, architecture, choice) {
        json_object *recorded = json_get_object(images, architecture);
        if (recorded && !asked_image(preparation) && !is_withdrawn(preparation, recorded))
            continue;
        if (recorded && strcmp(id_of(recorded), id_of(choice)) != 0)
            preparation_note(preparation, "image", "%s%s: new nodes of %s get %s, those that are there keep theirs",
                             id_of(recorded),
                             is_withdrawn(preparation, recorded) ? " can't be had any more" : " was the image so far",
                             architecture, id_of(choice));
        preparation->failed |= json_set(images, architecture, json_ref(choice));
    }
}

int32_t images_choose(struct preparation *preparation)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_object *images = json_set_new_object(preparation->choices, "images");
    json_object *recorded = json_get_object(preparation->earlier, "images");
    int32_t code = FIRST_FAILURE(machines_fail_question(preparation, ASK_IMAGE, "config.image"),
                                 machines_fail_question(preparation, ASK_PARAMETERS, NULL));
    if (code)
        return code;
    if (!found || !images)
        return plugin_no_memory(preparation->call);
    if (json_count(questions_items(questions_of(preparation), ASK_IMAGE)))
        code = read_image(preparation, found);
    read_parameters(preparation, found);
    if (!recorded)
        keep_present_images(preparation, found);
    preparation->failed |= json_set_all(images, recorded);
    renew(preparation, images, found);
    return code;
}

/* The name under which the data disk is attached must be free. */
static int32_t check_data_disk(struct preparation *preparation, const struct demand *demand, json_object *image)
{
    json_object *storage = json_get_object(demand->hardware, "storage"), *volumes = json_get_array(image, "volumes");
    if ((demand->has_data_disk || json_get(storage, "data_volume")) && json_find(volumes, "device", USER_DATA_DEVICE))
        return plugin_fail(
            preparation->call, MEMORIES_INVALID, "config.image",
            "make the image without that disk; or leave data_volume out, and set hardware.storage.keep_data to false",
            "the image %s brings a disk as " USER_DATA_DEVICE ", where the data volume of %s is to be", id_of(image),
            demand->name);
    return MEMORIES_OK;
}

int32_t images_check(struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->choices, "images");
    const char *image = asked_image(preparation);
    array_each(preparation->demands, preparation->count, demand) {
        json_object *choice = json_get_object(images, demand->architecture);
        int32_t code = check_data_disk(preparation, demand, choice);
        if (code)
            return code;
        if (choice)
            continue;
        if (image)
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                               "choose an image of that architecture, or another instance_type",
                               "the image %s is not for %s, which the %s of %s is", image, demand->architecture,
                               demand->chosen_type, demand->name);
        return plugin_fail(preparation->call, MEMORIES_NOT_FOUND, "config.image", "name an image: `image: ami-…`",
                           "Canonical publishes no Ubuntu 24.04 for %s in %s", demand->architecture,
                           preparation->region);
    }
    return MEMORIES_OK;
}

/* An image of its own stands with a node only where it is not that of all. */
int32_t images_keep(struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->choices, "images");
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    array_each(preparation->demands, preparation->count, demand) {
        json_object *former = is_to_be_made(preparation, demand) ? NULL : images_former(preparation, demand);
        if (former && strcmp(id_of(former), id_of(json_get_object(images, demand->architecture))) != 0)
            preparation->failed |= json_set(json_get_object(nodes, demand->name), "image", json_ref(former));
    }
    return MEMORIES_OK;
}
