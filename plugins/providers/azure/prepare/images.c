/* images.c - asks Azure for the images that the nodes are made from, see plugins/common/cloud/prepare/images.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define COMPUTE_VERSION "2023-09-01"

static const struct {
    const char *name, *ubuntu, *debian;
} architectures[] = {
    { "x86_64", "Canonical:ubuntu-24_04-lts:server:latest", "Debian:debian-13:13-gen2:latest" },
    { "arm64", "Canonical:ubuntu-24_04-lts:server-arm64:latest", "Debian:debian-13:13-arm64:latest" },
};

const char *azure_system_image(const char *system, const char *architecture)
{
    bool is_arm = text_equals(architecture, architectures[1].name);
    return text_equals(system, SYSTEM_DEBIAN) ? architectures[is_arm].debian : architectures[is_arm].ubuntu;
}

static const char *asked_image(const struct preparation *preparation, size_t which)
{
    return image_asked(preparation, architectures[which].name);
}

/* Splits "PUBLISHER:OFFER:SKU:VERSION". False: it is the id of a private image. */
static bool split(struct memories_call *call, const char *text, const char *parts[4])
{
    for (size_t i = 0; i < 4; i++) {
        size_t length = strcspn(text, ":");
        parts[i] = plugin_format(call, "%.*s", (int)length, text);
        if (!parts[i] || !length || (i < 3 && !text[length]))
            return false;
        text += length + (text[length] == ':');
    }
    return true;
}

static const char *versions_path(struct preparation *preparation, const char *const parts[3])
{
    return plugin_format(preparation->call,
                         "/subscriptions/%s/providers/Microsoft.Compute/locations/%s/publishers/%s/"
                         "artifacttypes/vmimage/offers/%s/skus/%s/versions",
                         azure_preparing(preparation)->subscription, preparation->region, parts[0], parts[1], parts[2]);
}

static struct question ask_versions(struct preparation *preparation, const char *const parts[4])
{
    const char *path = url_query(preparation->call, versions_path(preparation, parts), "api-version", COMPUTE_VERSION,
                                 "$top", "1", "$orderby", "name desc", NULL);
    return (struct question){ .action = "images.list", .path = path, .member = "value" };
}

int32_t image_look_up(struct preparation *preparation, json_object *reference, const char *architecture,
                      bool *is_available)
{
    const char *const parts[] = { json_get_string(reference, "publisher"), json_get_string(reference, "offer"),
                                  json_get_string(reference, "sku"), json_get_string(reference, "version") };
    *is_available = true;
    if (!parts[0])
        return MEMORIES_OK;

    const char *versions = versions_path(preparation, parts);
    const char *path = versions ? plugin_format(preparation->call, "%s/%s", versions, parts[3]) : NULL;
    struct question question = { .action = "images.get" };
    question.path = url_query(preparation->call, path, "api-version", COMPUTE_VERSION, NULL);
    int32_t code = preparation_find(preparation, &question, 1);

    json_object *properties = json_get_object(question.answer, "properties");
    *is_available =
        properties && !json_says(json_get(properties, "imageDeprecationStatus"), "imageState", "Deprecated");
    const char *made_for = is_same_id(json_get_string(properties, "architecture"), "Arm64") ? "arm64" : "x86_64";
    if (code || !*is_available || !architecture || text_equals(made_for, architecture))
        return code;
    return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image", "choose another image or vm_size",
                       "the image %s:%s:%s is for the architecture %s, but the nodes are %s", parts[0], parts[1],
                       parts[2], made_for, architecture);
}

static bool is_chosen(const struct preparation *preparation, size_t which)
{
    const char *name = architectures[which].name;
    return image_holds(preparation, name) && !image_is_missed(preparation, image_of_earlier(preparation, name));
}

size_t images_ask_ahead(struct preparation *preparation, struct question *questions)
{
    size_t count = 0;
    for (size_t i = 0; i < ARRAY_COUNT(architectures); i++) {
        const char *parts[4];
        if (!is_chosen(preparation, i) && image_is_needed(preparation, architectures[i].name, false) &&
            split(preparation->call, asked_image(preparation, i), parts) && !strcmp(parts[3], "latest"))
            questions[count++] = ask_versions(preparation, parts);
    }
    return count;
}

/* The member of an image's reference that takes this id. */
static const char *member_for(const char *id)
{
    if (strcasestr(id, "/SharedGalleries/") == id)
        return "sharedGalleryImageId";
    return strcasestr(id, "/CommunityGalleries/") == id ? "communityGalleryImageId" : "id";
}

static int set_choice(struct preparation *preparation, size_t which, const char *const parts[4], const char *version)
{
    static const char *const members[] = { "publisher", "offer", "sku" };
    json_object *images = json_get_object(preparation->choices, "images");
    json_object *choice = json_set_new_object(images, architectures[which].name);
    json_object *reference = json_set_new_object(choice, "reference");
    const char *asked = asked_image(preparation, which);
    int failed = json_set_int(choice, "size", AZURE_IMAGE_GB) | json_set_string(choice, "asked", asked);
    if (!parts)
        return failed | json_set_string(reference, member_for(asked), asked);
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        failed |= json_set_string(reference, members[i], parts[i]);
    return failed | json_set_string(reference, "version", version);
}

static int32_t refuse_image(struct preparation *preparation, const char *asked)
{
    return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                       "choose an image from the output of: az vm image list --all --offer ubuntu-24_04-lts",
                       "there is no image %s in %s", asked, preparation->region);
}

static int32_t choose_version(struct preparation *preparation, size_t which, const char *const parts[4])
{
    const char *name = architectures[which].name;
    preparation->failed |= set_choice(preparation, which, parts, parts[3]);

    bool is_available;
    json_object *reference = json_get(json_get(json_get(preparation->choices, "images"), name), "reference");
    int32_t code = image_look_up(preparation, reference, name, &is_available);
    return code || is_available ? code : refuse_image(preparation, asked_image(preparation, which));
}

static int32_t choose_image(struct preparation *preparation, size_t which)
{
    const char *asked = asked_image(preparation, which), *parts[4];
    if (*asked == '/') {
        preparation->failed |= set_choice(preparation, which, NULL, NULL);
        return MEMORIES_OK;
    }
    if (!split(preparation->call, asked, parts))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "write PUBLISHER:OFFER:SKU:VERSION, or the id of an image",
                           "%s is not a valid image reference", asked);
    if (strcmp(parts[3], "latest") != 0)
        return choose_version(preparation, which, parts);

    struct question question = ask_versions(preparation, parts);
    int32_t code = preparation_find(preparation, &question, 1);
    const char *version = json_get_string(json_at(question.answer, 0), "name");
    if (!code && !version)
        code = refuse_image(preparation, asked);
    else if (!code)
        preparation->failed |= set_choice(preparation, which, parts, version);
    return code;
}

/* "PUBLISHER:OFFER:SKU:VERSION", as az writes it. In the call's memory. */
static const char *image_label(struct preparation *preparation, json_object *choice)
{
    json_object *reference = json_get_object(choice, "reference");
    const char *id = json_get(reference, "publisher") ? NULL : json_get_string(choice, "asked");
    return id ? id
              : plugin_format(preparation->call, "%s:%s:%s:%s", json_get_string(reference, "publisher"),
                              json_get_string(reference, "offer"), json_get_string(reference, "sku"),
                              json_get_string(reference, "version"));
}

int32_t images_choose(struct preparation *preparation)
{
    json_object *images = json_set_new_object(preparation->choices, "images");
    int32_t code = images ? MEMORIES_OK : plugin_no_memory(preparation->call);
    for (size_t i = 0; !code && i < ARRAY_COUNT(architectures); i++) {
        const char *name = architectures[i].name;
        json_object *earlier = image_of_earlier(preparation, name);
        if (is_chosen(preparation, i))
            preparation->failed |= json_set(images, name, json_ref(earlier));
        else if (image_is_needed(preparation, name, false))
            code = choose_image(preparation, i);
        if (!code && image_is_missed(preparation, earlier) && !json_object_equal(earlier, json_get(images, name)))
            preparation_note(preparation, "image",
                             "the image %s is no longer available: new nodes use the newest version of that image",
                             image_label(preparation, earlier));
    }
    return code;
}
