/*
 * old_images.c - removes from the nodes the images that services have left behind
 *
 * An engine can't tell who has brought an image. So a label of the swarm has a ledger:
 *
 *     {"used": {image: whether memories brought it}, "now": {service: image}, "before": {service: image}}
 *
 * "used" are the images that the deployment's services have had, and that nodes may still have; "now" those with which
 * all services last worked. Nothing depends on a removal: what an engine refuses is tried again after the next change.
 *
 * A workload's images are found by their repository instead, also those that never got to a service. "builds" has the
 * names of the latest ones that have worked, as long as nodes may have any.
 */

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"

/* At least as many as there are releases to roll back to. */
#define BUILDS_MAX 32

static const char *image_in(json_object *definition)
{
    return json_get_string(service_container(definition), "Image");
}

/* ---- The ledger ---- */

/* Notes the images of the listed services in "used", and in `present`: {service: image}. */
static int note_present(const struct swarm *swarm, json_object *ledger, json_object *present)
{
    json_object *used = json_ensure_object(ledger, "used");
    int failed = !used || !present;
    json_each_while(swarm->services_listed, listed, !failed) {
        json_object *definition = service_listed_spec(listed);
        const char *name = json_get_string(definition, "Name"), *image = image_in(definition);
        json_object *service = service_is_ours(swarm, listed) ? service_of_spec(swarm, name) : NULL;
        if (!service || !image)
            continue;
        failed = json_set_string(present, name, image);
        if (!image_is_workload(service) && !json_get(used, image))
            failed |= json_set_bool(used, image, image_is_archive(service) || image_is_built(service));
    }
    return failed;
}

/* Begins the list if the spec has a workload's image, and puts that last if it works. */
static int note_build(const struct swarm *swarm, json_object *ledger)
{
    json_object *name = json_get(workload_image_service(swarm->spec), "image");
    if (!name)
        return 0;
    json_object *builds = json_ensure_array(ledger, "builds");
    if (!builds || swarm->waiting)
        return builds ? 0 : MEMORIES_NO_MEMORY;

    for (size_t i = json_count(builds); i-- > 0;)
        if (json_equal(json_at(builds, i), name) || (i == 0 && json_count(builds) >= BUILDS_MAX))
            json_object_array_del_idx(builds, i, 1);
    return json_add(builds, json_ref(name));
}

/* A service that has changed or gone gets its last image as the one before. Those that went earlier lose theirs. */
static int advance(json_object *ledger, json_object *present)
{
    json_object *now = json_ensure_object(ledger, "now"), *before = json_ensure_object(ledger, "before");
    if (!now || !before)
        return MEMORIES_NO_MEMORY;
    if (json_object_equal(now, present))
        return 0;
    AUTO_JSON json_object *next = json_object_new_object();
    json_object_object_foreach(now, name, image) {
        json_object *former = json_object_equal(image, json_get(present, name)) ? json_get(before, name) : image;
        if (former && json_set(next, name, json_ref(former)))
            return MEMORIES_NO_MEMORY;
    }
    return !next || json_set(ledger, "before", STEAL(next)) || json_set(ledger, "now", json_ref(present));
}

/* {image: true} of what stays: the version before, and whatever any service runs or Docker could roll it back to. */
static json_object *find_needed(const struct swarm *swarm, json_object *ledger)
{
    AUTO_JSON json_object *needed = json_object_new_object();
    int failed = !needed;
    json_each_member(json_get_object(ledger, "before"), name, image) {
        failed |= json_set_bool(needed, image ? json_object_get_string(image) : "", true);
    }
    json_each(swarm->services_listed, listed) {
        const char *now = image_in(service_listed_spec(listed)), *former = image_in(json_get(listed, "PreviousSpec"));
        failed |= (now && json_set_bool(needed, now, true)) || (former && json_set_bool(needed, former, true));
    }
    return failed ? NULL : STEAL(needed);
}

/* ---- The nodes ---- */

/* An image that somebody has loaded or built on a node has no digest of a registry, and could not be pulled again. */
static bool was_pulled(json_object *told)
{
    return json_count(json_get_array(told, "RepoDigests"));
}

/* A service may know an archive's image by the name that came with it. Removing the id removes this name, too. */
static bool has_needed_name(json_object *told, json_object *needed)
{
    json_object *tags = json_get_array(told, "RepoTags");
    json_each_member(needed, image, unused) {
        if (image_is_among(image, tags))
            return true;
    }
    return false;
}

/* Without force: an engine keeps an image that a container has, or that has several names. */
static int32_t remove_image(struct swarm *swarm, const char *image, bool is_archive, json_object *needed, bool *is_gone)
{
    struct batch looks = { .swarm = swarm }, removals = { .swarm = swarm };
    const char *path = swarm_format(swarm, "/images/%s", image), *look = swarm_format(swarm, "%s/json", path);
    for (const struct swarm_node *node = swarm->nodes; node < swarm->nodes + swarm->count; node++)
        if (node->role && node->info)
            batch_ask(&looks, node, "GET", look);
    int32_t code = batch_send(&looks);
    *is_gone = true;
    for (size_t i = 0; !code && i < looks.count; i++) {
        const struct memories_http_response *response = looks.responses[i];
        AUTO_JSON json_object *told = swarm_document(response);
        bool stays = is_archive && has_needed_name(told, needed);
        *is_gone &= !stays && (response->status == 200 || response->status == 404);
        if (response->status == 200 && !stays && (is_archive || was_pulled(told)))
            batch_ask(&removals, looks.nodes[i], "DELETE", path);
    }
    if (!code)
        code = batch_send(&removals);
    for (size_t i = 0; !code && i < removals.count; i++)
        *is_gone &= swarm_removed(removals.responses[i]);
    return code;
}

/* By its names: an engine refuses the id of an image that has several. */
static void add_removals(struct batch *removals, const struct swarm_node *node, json_object *image)
{
    json_each_string(json_get_array(image, "RepoTags"), name)
        if (text_begins_with(name, WORKLOAD_REPOSITORY ":"))
            batch_ask(removals, node, "DELETE", swarm_format(removals->swarm, "/images/%s", name));
}

static int32_t remove_builds(struct swarm *swarm, json_object *ledger, json_object *needed)
{
    /* {"reference":["memories-workload"]} */
    static const char path[] = "/images/json?filters=%7B%22reference%22%3A%5B%22" WORKLOAD_REPOSITORY "%22%5D%7D";
    struct batch lists = { .swarm = swarm }, removals = { .swarm = swarm };
    array_each(swarm->nodes, swarm->count, node)
        if (node->role && node->info)
            batch_ask(&lists, node, "GET", path);
    int32_t code = batch_send(&lists);
    if (code)
        return code;

    bool are_gone = !workload_image_service(swarm->spec);
    for (size_t i = 0; i < lists.count; i++) {
        AUTO_JSON json_object *images = swarm_document(lists.responses[i]);
        are_gone &= images && !json_count(images);
        json_each(images, image)
            if (!json_get(needed, json_get_string_or(image, "Id", "")))
                add_removals(&removals, lists.nodes[i], image);
    }
    if (are_gone)
        json_object_object_del(ledger, "builds");
    return batch_send(&removals);
}

static int32_t remove_unneeded(struct swarm *swarm, json_object *ledger)
{
    AUTO_JSON json_object *needed = find_needed(swarm, ledger);
    if (!needed)
        return plugin_no_memory(swarm->call);
    json_object *used = json_get_object(ledger, "used");
    json_object_object_foreach(used, image, is_archive) {
        bool is_gone = false;
        int32_t code = MEMORIES_OK;
        if (!json_get(needed, image))
            code = remove_image(swarm, image, json_object_get_boolean(is_archive), needed, &is_gone);
        if (code)
            return code;
        if (is_gone)
            json_object_object_del(used, image);
    }
    return json_get(ledger, "builds") ? remove_builds(swarm, ledger, needed) : MEMORIES_OK;
}

/* ---- The steps ---- */

static json_object *labels_of(const struct swarm *swarm)
{
    return json_get_object(json_get_object(swarm_cluster(swarm), "Spec"), "Labels");
}

/* New reference. */
static json_object *read_ledger(const struct swarm *swarm)
{
    const char *recorded = json_get_string(labels_of(swarm), LABEL_IMAGES);
    json_object *ledger = recorded && *recorded == '{' ? json_tokener_parse(recorded) : NULL;
    return ledger ? ledger : json_object_new_object();
}

static int32_t write_ledger(struct swarm *swarm, json_object *ledger)
{
    const char *text = json_object_to_json_string_ext(ledger, JSON_C_TO_STRING_PLAIN), *problem;
    if (text_equals(text, json_get_string(labels_of(swarm), LABEL_IMAGES)))
        return MEMORIES_OK;
    if (!text || json_set_string(labels_of(swarm), LABEL_IMAGES, text))
        return plugin_no_memory(swarm->call);
    return swarm_update_cluster(swarm, swarm_cluster(swarm), "", &problem);
}

int32_t old_images_note_coming(struct swarm *swarm)
{
    AUTO_JSON json_object *ledger = NULL;
    json_each_while(json_get_array(swarm->spec, "services"), service, labels_of(swarm)) {
        const char *pinned = image_is_ready(service) ? ready_image_find(swarm, service) : NULL;
        if (!pinned && !image_is_built(service))
            continue;

        const char *name = pinned ? pinned : built_image_name(swarm, service);
        ledger = ledger ? ledger : read_ledger(swarm);
        if (!name || json_set_bool(json_ensure_object(ledger, "used"), name, !pinned))
            return plugin_no_memory(swarm->call);
    }
    return ledger ? write_ledger(swarm, ledger) : MEMORIES_OK;
}

bool old_images_had_build(const struct swarm *swarm, const char *name)
{
    AUTO_JSON json_object *ledger = read_ledger(swarm);
    return json_has_string(json_get_array(ledger, "builds"), name);
}

int32_t old_images_tidy(struct swarm *swarm)
{
    if (!labels_of(swarm))
        return MEMORIES_OK;
    AUTO_JSON json_object *ledger = read_ledger(swarm);
    AUTO_JSON json_object *present = json_object_new_object();
    if (note_present(swarm, ledger, present) || note_build(swarm, ledger) ||
        (!swarm->waiting && advance(ledger, present)))
        return plugin_no_memory(swarm->call);
    int32_t code = swarm->waiting ? MEMORIES_OK : remove_unneeded(swarm, ledger);
    return code ? code : write_ledger(swarm, ledger);
}
