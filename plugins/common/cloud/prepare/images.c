/* images.c - which image each node is made from, see images.h */
#include "plugins/common/cloud/prepare/images.h"

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/rules.h"
#include "plugins/common/cloud/objects/places.h"

/* ---- The deployment's system ---- */

/* Ubuntu has NVIDIA's kernel modules ready, which Debian has to compile. */
static bool asks_for_gpu(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (json_get(demand->hardware, "gpu"))
            return true;
    return false;
}

/* A record without a system is from a release that knew only Ubuntu. */
static const char *default_system(const struct preparation *preparation)
{
    const char *recorded = json_get_string(preparation->earlier, "system");
    if (recorded)
        return recorded;

    bool is_new = !preparation->earlier || text_equals(preparation->reason, "recover");
    bool has_debian = preparation->terms->system_image(SYSTEM_DEBIAN, "x86_64");
    bool wants_debian = later_rule_applies(preparation->spec, RULE_DEBIAN_IMAGE) && !asks_for_gpu(preparation);
    return is_new && has_debian && wants_debian ? SYSTEM_DEBIAN : SYSTEM_UBUNTU;
}

int32_t images_choose_system(struct preparation *preparation)
{
    const char *named = json_get_string(preparation->cloud->config, "image");
    const char *system = system_is_standard(named) ? named : default_system(preparation);
    if (!preparation->terms->system_image(system, "x86_64"))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.image",
                           "choose " SYSTEM_UBUNTU ", or an image of your own that has cloud-init installed",
                           "%s has no image of %s with cloud-init", preparation->cloud->name, system);

    preparation->failed |= json_set_string(preparation->choices, "system", system);
    return MEMORIES_OK;
}

const char *image_of_user(json_object *config)
{
    const char *named = json_get_string(config, "image");
    return system_is_standard(named) ? NULL : named;
}

const char *image_asked(const struct preparation *preparation, const char *architecture)
{
    const char *own = image_of_user(preparation->cloud->config);
    return own ? own : preparation->terms->system_image(json_get_string(preparation->choices, "system"), architecture);
}

/* ---- What stays ---- */

json_object *image_of_earlier(const struct preparation *preparation, const char *architecture)
{
    return architecture ? json_get_object(json_get_object(preparation->earlier, "images"), architecture) : NULL;
}

json_object *image_of_node(const struct preparation *preparation, const struct demand *demand)
{
    json_object *own = json_get_object(demand->earlier, "image");
    return own ? own : image_of_earlier(preparation, json_get_string(demand->earlier, "architecture"));
}

/* What the cloud calls an image of the choices, as text. */
static const char *id_of(const struct preparation *preparation, json_object *image)
{
    return json_object_get_string(json_get(image, preparation->terms->image_key));
}

/* A node that was discovered may not tell its architecture. */
static bool keeps_image(const struct preparation *preparation, const struct demand *demand)
{
    const char *architecture = json_get_string(demand->earlier, "architecture");
    const char *former = id_of(preparation, image_of_node(preparation, demand));
    return former && (!architecture || text_equals(architecture, demand->architecture)) &&
           !json_has_string(json_get_array(preparation->request, "renewed"), demand->name) &&
           !image_is_withdrawn(preparation->cloud, demand->name, former);
}

bool image_is_needed(const struct preparation *preparation, const char *architecture, bool to_be_made)
{
    array_each(preparation->demands, preparation->count, demand)
        if (text_equals(demand->architecture, architecture) && !(to_be_made && keeps_image(preparation, demand)))
            return true;
    return false;
}

static bool is_renewed(const struct preparation *preparation, const char *architecture)
{
    array_each(preparation->demands, preparation->count, demand)
        if (text_equals(demand->architecture, architecture) &&
            json_has_string(json_get_array(preparation->request, "renewed"), demand->name))
            return true;
    return false;
}

/* An update checks another image at once. Other work does not depend on it unless a node is to get it. */
bool image_holds(const struct preparation *preparation, const char *architecture)
{
    json_object *earlier = image_of_earlier(preparation, architecture);
    if (!earlier || is_renewed(preparation, architecture))
        return false;
    if (json_says(earlier, "asked", image_asked(preparation, architecture)))
        return true;
    return !json_get(preparation->request, "former_config") && !image_is_needed(preparation, architecture, true);
}

bool image_is_missed(const struct preparation *preparation, json_object *image)
{
    array_each(preparation->demands, preparation->count, demand)
        if (image_is_withdrawn(preparation->cloud, demand->name, id_of(preparation, image)))
            return true;
    return false;
}

/* ---- Each node's image ---- */

static const char *system_of(const struct preparation *preparation, json_object *image)
{
    return system_of_name(preparation->call, json_get_string_or(image, "name", json_get_string(image, "asked")));
}

static bool is_same_kind(const struct preparation *preparation, json_object *one, json_object *other)
{
    return text_equals(id_of(preparation, one), id_of(preparation, other)) ||
           json_says(one, "asked", json_get_string(other, "asked"));
}

/* A new node is compared with the first one that exists. */
static json_object *predecessors_image(const struct preparation *preparation, const struct demand *demand)
{
    json_object *image = image_of_node(preparation, demand);
    array_each_while(preparation->demands, preparation->count, other, !image)
        image = image_of_node(preparation, other);
    return image;
}

static void report_system_change(struct preparation *preparation, const struct demand *demand, json_object *image)
{
    json_object *before = predecessors_image(preparation, demand);
    if (!before || is_same_kind(preparation, before, image))
        return;

    const char *from = system_of(preparation, before), *to = system_of(preparation, image);
    if (!text_equals(from, to))
        preparation->failed |= json_fill(json_ensure_object(preparation->result, "system_changes"),
                                         JSON_OBJECT(demand->name, JSON_TEXT("from", from), JSON_TEXT("to", to)));
}

int32_t images_keep_earlier(struct preparation *preparation)
{
    json_object *images = json_get_object(preparation->choices, "images");
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    const char *outdated = NULL;
    array_each(preparation->demands, preparation->count, demand) {
        json_object *before = image_of_node(preparation, demand), *now = json_get_object(images, demand->architecture);
        if (!keeps_image(preparation, demand)) {
            report_system_change(preparation, demand, now);
            continue;
        }

        if (!text_equals(id_of(preparation, before), id_of(preparation, now)))
            preparation->failed |= json_set(json_get_object(nodes, demand->name), "image", json_ref(before));
        if (!outdated && !is_same_kind(preparation, before, now))
            outdated = demand->name;
    }

    if (outdated)
        preparation_note(preparation, "config.image",
                         "existing nodes keep their previous image until you replace each node explicitly: memories "
                         "heal %s --node %s",
                         preparation->cloud->deployment, outdated);
    return MEMORIES_OK;
}
