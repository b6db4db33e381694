/*
 * held_layers.c - which layers an engine has, and therefore need not be sent to it
 *
 * `docker load` does not open the file of a layer if the engine has that layer on top of the same lower ones (Load in
 * Moby's image/tarexport, from 20.10 to 28). The containerd image store differs: it accepts an archive with missing
 * files, and the image may then be unusable (LoadImage in daemon/containerd). Such an engine counts as having none.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"

/* Each image takes a request. An engine lists the newest first. */
#define IMAGES_MAX 64

static bool accepts_missing_layers(const struct swarm_node *node)
{
    json_each(json_get_array(node->info, "DriverStatus"), pair)
        if (text_equals(json_string_at(pair, 0), "driver-type"))
            return false;
    return true;
}

json_object *image_layers(json_object *inspected)
{
    return json_get_array(json_get_object(inspected, "RootFS"), "Layers");
}

static void ask_about_images(struct batch *batch, const struct swarm_node *node,
                             const struct memories_http_response *listing)
{
    AUTO_JSON json_object *images = swarm_document(listing);
    for (size_t i = 0; i < json_count(images) && i < IMAGES_MAX; i++) {
        const char *id = json_get_string(json_at(images, i), "Id");
        if (id)
            batch_ask(batch, node, "GET", swarm_format(batch->swarm, "/images/%s/json", id));
    }
}

int32_t held_layers_find(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count, json_object **held)
{
    struct batch lists = { .swarm = swarm }, images = { .swarm = swarm };
    for (size_t i = 0; i < count; i++)
        if (accepts_missing_layers(nodes[i]))
            batch_ask(&lists, nodes[i], "GET", "/images/json");
    int32_t code = batch_send(&lists);
    if (code)
        return code;

    for (size_t i = 0; i < lists.count; i++)
        ask_about_images(&images, lists.nodes[i], lists.responses[i]);
    code = batch_send(&images);
    if (code)
        return code;

    *held = json_object_new_object();
    for (size_t i = 0; i < images.count; i++) {
        AUTO_JSON json_object *inspected = swarm_document(images.responses[i]);
        json_object *layers = image_layers(inspected);
        if (layers && json_add(json_ensure_array(*held, images.nodes[i]->name), json_ref(layers)))
            return plugin_no_memory(swarm->call);
    }
    return MEMORIES_OK;
}

size_t held_layers_count(json_object *held, const struct swarm_node *node, json_object *layers)
{
    size_t most = 0;
    json_each(json_get_array(held, node->name), present) {
        size_t same = 0;
        while (same < json_count(layers) && text_equals(json_string_at(layers, same), json_string_at(present, same)))
            same++;
        if (same > most)
            most = same;
    }
    return most;
}
