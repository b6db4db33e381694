/*
 * volume_lineage.c - tells a volume from one of the same name that has taken its place
 *
 * An engine creates a missing volume when a task needs it, without a word. So volumes are created before that, with a
 * random label, which the engine's own lacks. A label can't be added later, and CreatedAt is no help: in Docker 20.10
 * it changes with the content.
 */
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

#define LINEAGE_RANDOM_BYTES 8
#define WITHOUT_LABEL "unlabelled"

/* The volumes of the services, each on each of its nodes. */
struct places {
    json_object *found; /* owned; it has the volumes' names */
    struct volume_place *items;
    size_t count;
};

static void places_close(struct places *places)
{
    json_object_put(places->found);
}
#define AUTO_PLACES __attribute__((cleanup(places_close)))

static int32_t find_places(struct swarm *swarm, struct places *places)
{
    size_t most = 1;
    *places = (struct places){ .found = volumes_find_own(swarm) };
    if (!places->found)
        return plugin_no_memory(swarm->call);
    json_each_member(places->found, one, its_nodes) {
        most += (size_t)json_object_object_length(its_nodes);
    }
    places->items = plugin_allocate(swarm->call, most * sizeof *places->items);
    if (!places->items)
        return plugin_no_memory(swarm->call);
    json_object_object_foreach(places->found, volume, nodes)
        array_each(swarm->nodes, swarm->count, node)
            if (json_get(nodes, node->name))
                places->items[places->count++] = (struct volume_place){ node, volume };
    return MEMORIES_OK;
}

static const char *set_name(struct swarm *swarm, const struct volume_place *place)
{
    return swarm_format(swarm, "%s/%s", place->node->name, place->volume);
}

static json_object *recorded(struct swarm *swarm, const struct volume_place *place)
{
    return json_get_object(json_get_object(swarm->request, "data"), set_name(swarm, place));
}

/* ---- Beginning ---- */

int volume_add_lineage(json_object *options)
{
    unsigned char random[LINEAGE_RANDOM_BYTES];
    char lineage[2 * sizeof random + 1];
    if (getentropy(random, sizeof random))
        return MEMORIES_FAILED;
    hex_write(random, sizeof random, lineage);
    return json_set_string(json_set_new_object(options, "Labels"), LABEL_LINEAGE, lineage);
}

/* A volume that exists stays as it is. One that can't be created now is left to its engine. */
int32_t volumes_begin(struct swarm *swarm)
{
    AUTO_PLACES struct places places;
    struct batch batch = { .swarm = swarm };
    int32_t code = find_places(swarm, &places);
    array_each_while(places.items, places.count, place, !code) {
        if (json_get(recorded(swarm, place), "lineage") || !place->node->swarm_state)
            continue;
        AUTO_JSON json_object *body = json_object_new_object();
        if (json_set_string(body, "Name", place->volume) || volume_add_lineage(body))
            return plugin_no_memory(swarm->call);
        batch_add(&batch, place->node, swarm_post(swarm, place->node, "/volumes/create", body));
    }
    return code ? code : batch_send(&batch);
}

/* ---- Telling ---- */

/* response: NULL if its engine does not answer. A volume that no task has needed yet is no set, and neither is one
 * whose content is kept elsewhere. */
static int add_set(struct swarm *swarm, const struct volume_place *place, const struct memories_http_response *response,
                   json_object *document)
{
    AUTO_JSON json_object *volume = swarm_document(response);
    if (!recorded(swarm, place) && (!volume || volume_is_foreign(volume)))
        return 0;
    json_object *set = json_set_new_object(json_ensure_object(document, "data"), set_name(swarm, place));
    json_object *copy = json_add_new_object(json_set_new_array(set, "copies"));
    int failed = json_set_string(copy, "node", place->node->name) | json_set_bool(copy, "current", true);
    const char *label = label_in(volume, LABEL_LINEAGE);
    if (volume)
        return failed | json_set_string(copy, "lineage", label ? label : WITHOUT_LABEL);
    return response && response->status == 404 ? failed | json_set(copy, "lineage", NULL) : failed;
}

int32_t volumes_report(struct swarm *swarm, json_object *document)
{
    AUTO_PLACES struct places places;
    struct batch batch = { .swarm = swarm };
    size_t taken = 0;
    int32_t code = find_places(swarm, &places);
    for (size_t i = 0; !code && i < places.count; i++)
        if (places.items[i].node->swarm_state)
            batch_ask(&batch, places.items[i].node, "GET", swarm_format(swarm, "/volumes/%s", places.items[i].volume));
    if (!code)
        code = batch_send(&batch);
    array_each_while(places.items, places.count, place, !code)
        if (add_set(swarm, place, place->node->swarm_state ? batch.responses[taken++] : NULL, document))
            code = plugin_no_memory(swarm->call);
    return code;
}
