/* images.c - which nodes keep an image that was chosen earlier, see preparation.h */
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/common/cloud/prepare/preparation.h"

json_object *image_of_earlier(const struct preparation *preparation, const char *architecture)
{
    return architecture ? json_get_object(json_get_object(preparation->earlier, "images"), architecture) : NULL;
}

/* The image that was chosen for a node earlier, for it alone or for all nodes. NULL: none was. */
static json_object *former_image(const struct preparation *preparation, const struct demand *demand)
{
    json_object *own = json_get_object(demand->earlier, "image");
    return own ? own : image_of_earlier(preparation, json_get_string(demand->earlier, "architecture"));
}

const char *image_name(const struct preparation *preparation, json_object *image)
{
    return json_object_get_string(json_get(image, preparation->terms->image_key));
}

/* Whether a node exists, or can be created from the same image again. */
static bool keeps_image(const struct preparation *preparation, const struct demand *demand)
{
    const char *former = image_name(preparation, former_image(preparation, demand));
    return demand->earlier && !image_is_withdrawn(preparation->cloud, demand->name, former);
}

bool image_is_needed(const struct preparation *preparation, const char *architecture, bool to_be_made)
{
    array_each(preparation->demands, preparation->count, demand)
        if (text_equals(demand->architecture, architecture) && !(to_be_made && keeps_image(preparation, demand)))
            return true;
    return false;
}

bool image_is_missed(const struct preparation *preparation, json_object *image)
{
    array_each(preparation->demands, preparation->count, demand)
        if (image_is_withdrawn(preparation->cloud, demand->name, image_name(preparation, image)))
            return true;
    return false;
}

int32_t images_keep_earlier(struct preparation *preparation)
{
    const char *key = preparation->terms->image_key;
    json_object *images = json_get_object(preparation->choices, "images");
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    array_each(preparation->demands, preparation->count, demand) {
        const char *architecture = json_get_string(demand->earlier, "architecture");
        json_object *before = former_image(preparation, demand);
        json_object *now = json_get_object(images, demand->architecture);
        if (json_get(before, key) && keeps_image(preparation, demand) &&
            text_equals(architecture, demand->architecture) &&
            !json_object_equal(json_get(before, key), json_get(now, key)))
            preparation->failed |= json_set(json_get_object(nodes, demand->name), "image", json_ref(before));
    }
    return MEMORIES_OK;
}
