/*
 * images.c - chooses the image of each node
 *
 * New nodes get the same version of the image as the first ones, until the configuration names another image or
 * Azure no longer has that version. Existing nodes then keep theirs, which is recorded with the node in the choices.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define COMPUTE_VERSION "2023-09-01"
#define UBUNTU_GB 30

static const struct {
    const char *name, *usual_image;
} architectures[] = { { "x86_64", "Canonical:ubuntu-24_04-lts:server:latest" },
                      { "arm64", "Canonical:ubuntu-24_04-lts:server-arm64:latest" } };

static const char *asked_image(const struct preparation *preparation, size_t which)
{
    const char *asked = json_get_string(preparation->cloud->config, "image");
    return asked ? asked : architectures[which].usual_image;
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

static const char *versions_path(struct preparation *preparation, const char *const parts[4])
{
    const char *path =
        plugin_format(preparation->call,
                      "/subscriptions/%s/providers/Microsoft.Compute/locations/%s/publishers/%s/"
                      "artifacttypes/vmimage/offers/%s/skus/%s/versions",
                      azure_preparing(preparation)->subscription, preparation->region, parts[0], parts[1], parts[2]);
    return url_query(preparation->call, path, "api-version", COMPUTE_VERSION, "$top", "1", "$orderby", "name desc",
                     NULL);
}

static struct question ask_versions(struct preparation *preparation, const char *const parts[4])
{
    return (struct question){ .action = "images.list", .path = versions_path(preparation, parts), .member = "value" };
}

/* Whether the earlier choice still holds. */
static bool is_chosen(const struct preparation *preparation, size_t which)
{
    json_object *earlier = image_of_earlier(preparation, architectures[which].name);
    bool same = text_equals(json_get_string(earlier, "asked"), asked_image(preparation, which)) &&
                !image_is_missed(preparation, earlier);
    return earlier && (same || !image_is_needed(preparation, architectures[which].name, true));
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
    int failed = json_set_int(choice, "size", UBUNTU_GB) | json_set_string(choice, "asked", asked);
    if (!parts)
        return failed | json_set_string(reference, member_for(asked), asked);
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        failed |= json_set_string(reference, members[i], parts[i]);
    return failed | json_set_string(reference, "version", version);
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
                           "write PUBLISHER:OFFER:SKU:VERSION, or the id of an image", "%s is not an image", asked);
    if (strcmp(parts[3], "latest") != 0) {
        preparation->failed |= set_choice(preparation, which, parts, parts[3]);
        return MEMORIES_OK;
    }
    struct question question = ask_versions(preparation, parts);
    int32_t code = preparation_find(preparation, &question, 1);
    const char *version = json_get_string(json_at(question.answer, 0), "name");
    if (!code && !version)
        code = plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "choose one that this prints: az vm image list --all --offer ubuntu-24_04-lts",
                           "there is no image %s in %s", asked, preparation->region);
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
            preparation_note(preparation, "image", "%s can't be had any more: new nodes get the newest one of its kind",
                             image_label(preparation, earlier));
    }
    return code;
}
