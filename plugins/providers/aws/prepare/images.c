/* images.c - asks AWS for the images that the nodes are made from, see plugins/common/cloud/prepare/images.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define STANDARD_ROOT_GB 8

/* The parameters by which the vendors name their newest image in each region (ubuntu.com/aws, wiki.debian.org/Cloud).
 */
#define UBUNTU_PARAMETER(cpu) "/aws/service/canonical/ubuntu/server/24.04/stable/current/" cpu "/hvm/ebs-gp3/ami-id"
#define DEBIAN_PARAMETER(cpu) "/aws/service/debian/release/13/latest/" cpu

static const struct standard_image {
    const char *system, *architecture, *parameter, *root_device;
} standard_images[] = {
    { SYSTEM_UBUNTU, "x86_64", UBUNTU_PARAMETER("amd64"), UBUNTU_ROOT_DEVICE },
    { SYSTEM_UBUNTU, "arm64", UBUNTU_PARAMETER("arm64"), UBUNTU_ROOT_DEVICE },
    { SYSTEM_DEBIAN, "x86_64", DEBIAN_PARAMETER("amd64"), DEBIAN_ROOT_DEVICE },
    { SYSTEM_DEBIAN, "arm64", DEBIAN_PARAMETER("arm64"), DEBIAN_ROOT_DEVICE },
};

static const char *const architectures[] = { "x86_64", "arm64" };

const char *aws_system_image(const char *system, const char *architecture)
{
    array_each(standard_images, ARRAY_COUNT(standard_images), image)
        if (text_equals(image->system, system) && text_equals(image->architecture, architecture))
            return image->parameter;
    return NULL;
}

static const char *id_of(json_object *choice)
{
    return json_get_string_or(choice, "id", "");
}

/* ---- Questions ---- */

static int add_question(struct preparation *preparation)
{
    const char *own = image_of_user(preparation->cloud->config);
    json_object *parameters = json_object_new_object();
    json_object *names = json_set_new_array(parameters, own ? "ImageId" : "Names");
    int failed = own ? json_add_string(names, own) : 0;
    for (size_t i = 0; !own && i < ARRAY_COUNT(architectures); i++)
        failed |= json_add_string(names, image_asked(preparation, architectures[i]));
    return failed | questions_add(questions_of(preparation), own ? ASK_IMAGE : ASK_PARAMETERS, parameters);
}

int images_ask(struct preparation *preparation)
{
    return json_get(preparation->earlier, "images") ? 0 : add_question(preparation);
}

/* ---- Answers: {architecture: {"id", "root_device", "size", "asked", "name"}} ---- */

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
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "choose an image with an EBS root volume", "the image %s has no root device",
                           json_get_string(image, "imageId"));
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
                           json_set_string(choice, "root_device", root) | json_set_int(choice, "size", size) |
                           json_set_string(choice, "asked", json_get_string(image, "imageId")) |
                           json_set_optional_string(choice, "name", json_get_string(image, "name"));
    return MEMORIES_OK;
}

static void read_parameters(struct preparation *preparation, json_object *images)
{
    json_each(questions_items(questions_of(preparation), ASK_PARAMETERS), parameter) {
        const char *name = json_get_string_or(parameter, "Name", "");
        const struct standard_image *image = ARRAY_FIND(standard_images, ARRAY_COUNT(standard_images), parameter, name);
        if (!image)
            continue;
        preparation->failed |=
            json_fill(images, JSON_OBJECT(image->architecture, JSON_TEXT("id", json_get_string(parameter, "Value")),
                                          JSON_TEXT("root_device", image->root_device),
                                          JSON_INT("size", STANDARD_ROOT_GB), JSON_TEXT("asked", name)));
    }
}

/* For an existing deployment this is a further round, since only the types tell the architectures. */
static int32_t find_asked(struct preparation *preparation, json_object *found)
{
    struct questions *questions = questions_of(preparation);
    if (json_get(preparation->earlier, "images") && add_question(preparation))
        return plugin_no_memory(preparation->call);

    int32_t code =
        FIRST_FAILURE(questions_ask(questions, aws_preparing(preparation), preparation->call, preparation->region),
                      machines_fail_question(preparation, ASK_IMAGE, "config.image"),
                      machines_fail_question(preparation, ASK_PARAMETERS, NULL));
    if (!code && json_count(questions_items(questions, ASK_IMAGE)))
        code = read_image(preparation, found);
    read_parameters(preparation, found);
    return code;
}

/* ---- Earlier choices ---- */

/* Releases up to 1.1.0 did not record what an image was chosen by. */
static void complete_older(struct preparation *preparation, json_object *image, const char *architecture)
{
    json_object *former = json_get_object(preparation->request, "former_config");
    bool is_own = image_of_user(former ? former : preparation->cloud->config);
    if (json_get(image, "size") && !json_get(image, "asked"))
        preparation->failed |=
            json_set_string(image, "asked", is_own ? id_of(image) : aws_system_image(SYSTEM_UBUNTU, architecture));
}

static void complete_all_older(struct preparation *preparation)
{
    json_each_member(json_get_object(preparation->earlier, "images"), architecture, image)
        complete_older(preparation, image, architecture);
    array_each(preparation->demands, preparation->count, demand)
        complete_older(preparation, json_get(demand->earlier, "image"),
                       json_get_string(demand->earlier, "architecture"));
}

/* A discovered instance tells only the id and the root device of its image. Later nodes get that image too, even if the
 * vendor has published a newer one. */
static void complete_discovered(struct preparation *preparation, const struct demand *demand, json_object *images)
{
    const char *architecture = json_get_string(demand->earlier, "architecture");
    json_object *present = json_get_object(demand->earlier, "image"), *asked = json_get_object(images, architecture);
    if (!present || json_get(present, "size") || !asked)
        return;

    AUTO_JSON json_object *whole = json_copy(asked);
    preparation->failed |= json_set_all(whole, present) | json_set_all(present, whole);
    if (text_equals(id_of(present), id_of(asked)))
        return;

    bool is_own = image_of_user(preparation->cloud->config);
    const char *system = aws_system_of_device(json_get_string(present, "root_device"));
    json_object_object_del(present, "name");
    preparation->failed |=
        json_set_string(present, "asked", is_own ? id_of(present) : aws_system_image(system, architecture));
    if (json_says(asked, "asked", json_get_string(present, "asked")))
        preparation->failed |= json_set(images, architecture, json_ref(present));
}

/* ---- Choosing ---- */

static void take_found(struct preparation *preparation, const char *architecture, json_object *image)
{
    json_object *recorded = image_of_earlier(preparation, architecture);
    if (image_is_missed(preparation, recorded) && !text_equals(id_of(recorded), id_of(image)))
        preparation_note(preparation, "image",
                         "%s is no longer available: new %s nodes use %s, and existing nodes keep their image",
                         id_of(recorded), architecture, id_of(image));
    preparation->failed |= json_set(json_get_object(preparation->choices, "images"), architecture, json_ref(image));
}

int32_t images_choose(struct preparation *preparation)
{
    AUTO_JSON json_object *found = json_object_new_object();
    json_object *images = json_set_new_object(preparation->choices, "images");
    if (!found || !images)
        return plugin_no_memory(preparation->call);

    bool lacks_any = false;
    complete_all_older(preparation);
    for (size_t i = 0; i < ARRAY_COUNT(architectures); i++) {
        json_object *recorded = image_of_earlier(preparation, architectures[i]);
        if (image_holds(preparation, architectures[i]) && !image_is_missed(preparation, recorded))
            preparation->failed |= json_set(images, architectures[i], json_ref(recorded));
        else
            lacks_any |= image_is_needed(preparation, architectures[i], false);
    }

    int32_t code = lacks_any ? find_asked(preparation, found) : MEMORIES_OK;
    json_each_member(found, architecture, image)
        if (!json_get(images, architecture))
            take_found(preparation, architecture, image);
    array_each(preparation->demands, preparation->count, demand)
        complete_discovered(preparation, demand, images);
    return code;
}

/* The name under which the data disk is attached must be free. */
static int32_t check_data_disk(struct preparation *preparation, const struct demand *demand, json_object *image)
{
    json_object *storage = json_get_object(demand->hardware, "storage"), *volumes = json_get_array(image, "volumes");
    if ((demand->has_data_disk || json_get(storage, "data_volume")) && json_find(volumes, "device", USER_DATA_DEVICE))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "build the image without that disk, or remove `data_volume` and set "
                           "hardware.storage.keep_data to false",
                           "the image %s includes a disk at " USER_DATA_DEVICE
                           ", which is the device for the data volume of %s",
                           id_of(image), demand->name);
    return MEMORIES_OK;
}

int32_t images_check(struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->choices, "images");
    const char *image = image_of_user(preparation->cloud->config);
    array_each(preparation->demands, preparation->count, demand) {
        json_object *choice = json_get_object(images, demand->architecture);
        int32_t code = check_data_disk(preparation, demand, choice);
        if (code)
            return code;
        if (choice)
            continue;
        if (image)
            return plugin_fail(
                preparation->call, MEMORIES_INVALID, "config.image",
                "choose an image for the instance type's architecture, or another `instance_type`",
                "the image %s does not support %s, the architecture of the instance type %s of the node %s", image,
                demand->architecture, demand->chosen_type, demand->name);
        return plugin_fail(preparation->call, MEMORIES_NOT_FOUND, "config.image", "set an image: `image: ami-…`",
                           "there is no image of %s for the architecture %s in the region %s",
                           json_get_string(preparation->choices, "system"), demand->architecture, preparation->region);
    }
    return MEMORIES_OK;
}
