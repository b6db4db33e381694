/* images.c - asks Google for the images that the nodes are made from, see plugins/common/cloud/prepare/images.h */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define USUAL_FAMILY "projects/ubuntu-os-cloud/global/images/family/ubuntu-2404-lts-"

static const struct {
    const char *name, *googles, *usual_image;
} architectures[] = { { "x86_64", "X86_64", USUAL_FAMILY "amd64" }, { "arm64", "ARM64", USUAL_FAMILY "arm64" } };

#define ARCHITECTURE_COUNT ARRAY_COUNT(architectures)

/* ---- Which one ---- */

/* Google's images of Debian have no cloud-init. */
const char *gcp_system_image(const char *system, const char *architecture)
{
    bool is_arm = text_equals(architecture, architectures[1].name);
    return text_equals(system, SYSTEM_UBUNTU) ? architectures[is_arm].usual_image : NULL;
}

static const char *asked_image(const struct preparation *preparation, size_t which)
{
    return image_asked(preparation, architectures[which].name);
}

/* Google keeps old images for those who name them, and refuses obsolete ones. */
bool image_answer_is_withdrawn(const struct question *question)
{
    const char *state = json_get_string(json_get_object(question->answer, "deprecated"), "state");
    return question->reason == REASON_NOT_FOUND || text_equals(state, "OBSOLETE") || text_equals(state, "DELETED");
}

/* An image of the user's own has the licence of the one that it was made from, such as ubuntu-2404-lts. */
static const char *find_licence(struct preparation *preparation, json_object *image)
{
    json_each_string(json_get_array(image, "licenses"), link)
        if (system_of_name(preparation->call, rest_name(link)))
            return rest_name(link);
    return NULL;
}

static int32_t take_image(struct preparation *preparation, size_t which, const struct question *question)
{
    const char *asked = asked_image(preparation, which), *size = json_get_string(question->answer, "diskSizeGb");
    const char *architecture = json_get_string(question->answer, "architecture");
    if (question->reason == REASON_NOT_FOUND)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "correct the image name, or remove the key `image` to use Ubuntu 24.04",
                           "there is no image %s", asked);
    if (question->error.code)
        return plugin_host->fail(preparation->call, &question->error);
    if (architecture && strcmp(architecture, architectures[which].googles) != 0)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "choose another `image` or `machine_type`, or remove the key `image`",
                           "the image %s is for %s, but the nodes' CPU architecture is %s", asked, architecture,
                           architectures[which].name);
    if (image_answer_is_withdrawn(question))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "use the image's family (projects/P/global/images/family/F), or remove the key `image`",
                           "the image %s is obsolete, and Google Cloud no longer creates machines from it", asked);
    if (strstr(asked, "projects/debian-cloud/"))
        preparation_note(preparation, "config.image",
                         "the image %s may lack cloud-init, without which nothing runs on the nodes", asked);
    json_object *choice =
        json_set_new_object(json_get_object(preparation->choices, "images"), architectures[which].name);
    preparation->failed |= json_set_string(choice, "id", link_path(json_get_string(question->answer, "selfLink"))) |
                           json_set_int(choice, "size", size ? strtoll(size, NULL, 10) : 1) |
                           json_set_string(choice, "asked", asked) |
                           json_set_optional_string(choice, "name", find_licence(preparation, question->answer));
    return MEMORIES_OK;
}

/* ---- Asking ---- */

/* Asks whether the recorded image is still available. */
static struct question ask_recorded(const struct preparation *preparation, size_t which)
{
    return (struct question){
        .action = "images.get",
        .path = json_get_string(image_of_earlier(preparation, architectures[which].name), "id"),
    };
}

static struct question ask_configured(const struct preparation *preparation, size_t which)
{
    const char *image = asked_image(preparation, which);
    return (struct question){ .action = strstr(image, "/family/") ? "images.getFromFamily" : "images.get",
                              .path = image };
}

size_t images_ask_ahead(struct preparation *preparation, struct question *questions)
{
    size_t count = 0;
    for (size_t i = 0; i < ARCHITECTURE_COUNT; i++) {
        bool chosen = image_holds(preparation, architectures[i].name);
        if (image_is_needed(preparation, architectures[i].name, chosen))
            questions[count++] = chosen ? ask_recorded(preparation, i) : ask_configured(preparation, i);
    }
    return count;
}

static int32_t choose_again(struct preparation *preparation, bool chosen[ARCHITECTURE_COUNT])
{
    struct question questions[ARCHITECTURE_COUNT] = { 0 };
    size_t which[ARCHITECTURE_COUNT], count = 0;
    json_object *images = json_get_object(preparation->choices, "images");
    for (size_t i = 0; i < ARCHITECTURE_COUNT; i++) {
        const char *name = architectures[i].name;
        chosen[i] = image_holds(preparation, architectures[i].name);
        if (!chosen[i])
            continue;
        preparation->failed |= json_set(images, name, json_ref(image_of_earlier(preparation, name)));
        if (!image_is_needed(preparation, name, true))
            continue;
        which[count] = i;
        questions[count++] = ask_recorded(preparation, i);
    }
    int32_t code = preparation_find(preparation, questions, count);
    for (size_t i = 0; !code && i < count; i++) {
        if (!image_answer_is_withdrawn(&questions[i]))
            continue;
        chosen[which[i]] = false;
        preparation_note(preparation, "image",
                         "the image %s is no longer available: new nodes use the newest version of that image",
                         questions[i].path);
    }
    return code;
}

int32_t images_choose(struct preparation *preparation)
{
    struct question questions[ARCHITECTURE_COUNT] = { 0 };
    size_t which[ARCHITECTURE_COUNT], count = 0;
    bool chosen[ARCHITECTURE_COUNT] = { false };
    if (!json_set_new_object(preparation->choices, "images"))
        return plugin_no_memory(preparation->call);
    int32_t code = choose_again(preparation, chosen);
    for (size_t i = 0; !code && i < ARCHITECTURE_COUNT; i++) {
        if (chosen[i] || !image_is_needed(preparation, architectures[i].name, false))
            continue;
        which[count] = i;
        questions[count++] = ask_configured(preparation, i);
    }
    if (!code)
        code = preparation_ask(preparation, questions, count);
    for (size_t i = 0; !code && i < count; i++)
        code = take_image(preparation, which[i], &questions[i]);
    return code;
}
