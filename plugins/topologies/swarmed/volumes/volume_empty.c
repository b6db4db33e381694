/*
 * volume_empty.c - emptying volumes, which keep their options and labels
 *
 * An engine can't empty a volume, only remove it and create another one. If that breaks off in between, the options and
 * labels would be lost. So a further volume on the same node has them in a label of its own until all are there again.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"

#define NOTE_VOLUME VOLUME_CONTAINER ".kept"
#define KEPT_LABEL "memories.volumes"

int32_t volume_ask(struct swarm *swarm, const struct volume_place *places, size_t count, json_object **told)
{
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++)
        batch_ask(&batch, places[i].node, "GET", swarm_format(swarm, "/volumes/%s", places[i].volume));
    AUTO_JSON json_object *list = json_object_new_array();
    int32_t code = list ? batch_send(&batch) : plugin_no_memory(swarm->call);
    const struct memories_http_response **responses = batch.responses;
    for (size_t i = 0; !code && i < count; i++) {
        json_object *volume = swarm_document(responses[i]);
        if (!volume && responses[i]->status != 404)
            return plugin_fail(swarm->call, MEMORIES_TRANSIENT, places[i].node->name, "run the command again",
                               "%s can't inspect volume %s: %s", places[i].node->name, places[i].volume,
                               http_problem(swarm->call, responses[i]));
        if (json_add(list, volume))
            return plugin_no_memory(swarm->call);
    }
    *told = code ? NULL : STEAL(list);
    return code;
}

/* ---- Volumes that are kept elsewhere ---- */

static const char *device_of(json_object *volume)
{
    return json_get_string(json_get_object(volume, "Options"), "device");
}

/* Docker's driver "local" also mounts directories, disks and shares; removing such a volume leaves their content. */
bool volume_is_foreign(json_object *volume)
{
    bool is_in_memory = json_says(json_get(volume, "Options"), "type", "tmpfs");
    return volume && (!json_says(volume, "Driver", "local") || (device_of(volume) && !is_in_memory));
}

int32_t volume_refuse_foreign(struct swarm *swarm, const struct volume_place *place, json_object *volume)
{
    if (!volume_is_foreign(volume))
        return MEMORIES_OK;
    const char *device = device_of(volume), *driver = json_get_string(volume, "Driver");
    const char *holder = device ? device : swarm_format(swarm, "driver %s", driver ? driver : "?");
    return plugin_fail(swarm->call, MEMORIES_UNSUPPORTED, place->node->name,
                       "remove that volume from the configuration, restore the other volumes, and restore that "
                       "volume's content with the tools of its storage system",
                       "volume %s on %s can't be restored: its content is stored by %s, not by the node's Docker "
                       "engine",
                       place->volume, place->node->name, holder);
}

/* ---- Removing them, and creating them again ---- */

/* What volumes of one node were. */
struct kept {
    const struct swarm_node *node;
    json_object *volumes; /* {name: the body of the request that creates it}; owned */
};

/* Volumes that exist stay as they are. */
static int32_t create_again(struct swarm *swarm, const struct kept *kept, size_t count)
{
    struct batch creations = { .swarm = swarm, .timeout_ms = VOLUME_TIMEOUT_MS }, removals = creations;
    for (size_t i = 0; i < count; i++) {
        json_each_member(kept[i].volumes, name, body)
            batch_add(&creations, kept[i].node, swarm_post(swarm, kept[i].node, "/volumes/create", body));
        if (json_object_object_length(kept[i].volumes))
            batch_ask(&removals, kept[i].node, "DELETE", "/volumes/" NOTE_VOLUME);
    }
    return FIRST_FAILURE(volume_send(&creations, "create a volume", false),
                         volume_send(&removals, "remove the saved definitions of its volumes", true));
}

/* Before anything is removed. */
static int32_t write_down(struct swarm *swarm, const struct kept *kept, size_t count)
{
    struct batch batch = { .swarm = swarm, .timeout_ms = VOLUME_TIMEOUT_MS };
    for (size_t i = 0; i < count; i++) {
        if (!json_object_object_length(kept[i].volumes))
            continue;
        AUTO_JSON json_object *body = json_object_new_object();
        json_object *labels = json_set_new_object(body, "Labels");
        const char *text = json_object_to_json_string_ext(kept[i].volumes, JSON_C_TO_STRING_PLAIN);
        if (!text || json_set_string(body, "Name", NOTE_VOLUME) || json_set_string(labels, KEPT_LABEL, text) ||
            json_set_string(labels, LABEL_DEPLOYMENT, swarm->deployment))
            return plugin_no_memory(swarm->call);
        batch_add(&batch, kept[i].node, swarm_post(swarm, kept[i].node, "/volumes/create", body));
    }
    return volume_send(&batch, "save the definitions of its volumes", false);
}

/* The body of the request that creates such a volume. */
static int keep(json_object *volumes, const char *name, json_object *volume)
{
    static const char *const members[][2] = { { "Driver", "Driver" },
                                              { "Options", "DriverOpts" },
                                              { "Labels", "Labels" } };
    json_object *body = json_set_new_object(volumes, name);
    int failed = json_set_string(body, "Name", name);
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        failed |= json_set_optional_ref(body, members[i][1], json_get(volume, members[i][0]));
    return failed;
}

/* What an interrupted call has removed comes back first. */
static int32_t finish_earlier(struct swarm *swarm, struct kept *kept, size_t count)
{
    struct volume_place *places = plugin_host->allocate(swarm->call, (count + 1) * sizeof *places);
    AUTO_JSON json_object *told = NULL;
    if (!places)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++)
        places[i] = (struct volume_place){ kept[i].node, NOTE_VOLUME };
    int32_t code = volume_ask(swarm, places, count, &told);
    for (size_t i = 0; !code && i < count; i++) {
        const char *text = label_in(json_at(told, i), KEPT_LABEL);
        AUTO_JSON json_object *volumes = text ? json_tokener_parse(text) : json_object_new_object();
        if (!json_object_is_type(volumes, json_type_object))
            return plugin_no_memory(swarm->call);
        json_replace(&kept[i].volumes, STEAL(volumes));
    }
    return code ? code : create_again(swarm, kept, count);
}

/* A container may have a volume at two paths. */
static size_t find_places(const struct volume_access *access, struct volume_place *places)
{
    size_t count = 0;
    json_each_member(access->volumes, path, name) {
        const char *volume = json_object_get_string(name);
        size_t i = 0;
        while (i < count && strcmp(places[i].volume, volume) != 0)
            i++;
        places[i] = (struct volume_place){ access->node, volume };
        count += i == count;
    }
    return count;
}

static int32_t renew(struct swarm *swarm, struct kept *kept, size_t count, const struct volume_place *places,
                     size_t volumes)
{
    struct batch batch = { .swarm = swarm, .timeout_ms = VOLUME_TIMEOUT_MS };
    AUTO_JSON json_object *told = NULL;
    int32_t code = volume_ask(swarm, places, volumes, &told);
    struct kept *of_node = kept;
    for (size_t i = 0; !code && i < volumes; i++) {
        while (of_node->node != places[i].node)
            of_node++;
        if (!json_at(told, i))
            continue;
        code = volume_refuse_foreign(swarm, &places[i], json_at(told, i));
        if (!code && keep(of_node->volumes, places[i].volume, json_at(told, i)))
            code = plugin_no_memory(swarm->call);
        batch_ask(&batch, places[i].node, "DELETE", swarm_format(swarm, "/volumes/%s", places[i].volume));
    }
    return FIRST_FAILURE(code, write_down(swarm, kept, count), volume_send(&batch, "empty a volume", true),
                         create_again(swarm, kept, count));
}

int32_t volumes_empty(struct swarm *swarm, const struct volume_access *list, size_t count)
{
    size_t most = 0, volumes = 0;
    for (size_t i = 0; i < count; i++)
        most += (size_t)json_object_object_length(list[i].volumes);
    struct kept *kept = plugin_host->allocate(swarm->call, (count + 1) * sizeof *kept);
    struct volume_place *places = plugin_host->allocate(swarm->call, (most + 1) * sizeof *places);
    if (!kept || !places)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < count; i++) {
        kept[i].node = list[i].node;
        volumes += find_places(&list[i], places + volumes);
    }
    int32_t code = finish_earlier(swarm, kept, count);
    for (size_t i = 0; i < count; i++)
        json_replace(&kept[i].volumes, json_object_new_object());
    if (!code)
        code = renew(swarm, kept, count, places, volumes);
    for (size_t i = 0; i < count; i++)
        json_object_put(kept[i].volumes);
    return code;
}
