/*
 * restore.c - `restore`: the volumes of a backup into the nodes that have the services now
 *
 * The core has let `converge` end the services that have volumes, and lets it start them afterwards. A swarm may have
 * other nodes than the one that was saved: a volume goes to the node of the same name, or to the only one that wants
 * it.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

/* For how long an engine may take nothing while it writes. */
#define SILENCE_MS 300000

struct restore {
    struct memories_call *call;
    json_object *request;
    const char *deployment;
    struct contents contents;
    json_object *places; /* as volumes_find has them */
    bool tells;          /* what is left out */
};

static void restore_close(struct restore *restore)
{
    contents_close(&restore->contents);
    json_object_put(restore->places);
    json_object_put(restore->request);
}
#define AUTO_RESTORE __attribute__((cleanup(restore_close)))

/* ---- Which volume goes where ---- */

/* {volume: [its copies]} */
static json_object *copies_by_volume(const struct contents *contents)
{
    AUTO_JSON json_object *by_volume = json_object_new_object();
    json_each(contents->copies, copy) {
        const char *volume = json_get_string(copy, "volume");
        if (json_add(json_ensure_array(by_volume, volume), json_ref(copy)))
            return NULL;
    }
    return STEAL(by_volume);
}

static int32_t refuse_homeless(const struct restore *restore, const char *volume, json_object *copies)
{
    return plugin_fail(
        restore->call, MEMORIES_CONFLICT, volume,
        "bind the service that uses the volume to one node in the configuration (placement: {node: NAME}), or use "
        "the same number of nodes as in the backup",
        "the backup has the data of volume %s from %zu node%s, such as %s, but the services that use "
        "this volume run on other nodes",
        volume, json_count(copies), json_count(copies) == 1 ? "" : "s", json_get_string(json_at(copies, 0), "node"));
}

/* Gives the copies of one volume their member "to". */
static int32_t place_volume(const struct restore *restore, const char *volume, json_object *copies)
{
    json_object *nodes = json_get_object(restore->places, volume);
    size_t placed = 0;
    int failed = 0;
    if (!nodes) {
        if (restore->tells)
            plugin_log(restore->call, MEMORIES_LOG_WARNING,
                       "volume %s of the backup is skipped: no configured service uses it", volume);
        return MEMORIES_OK;
    }
    json_each(copies, copy) {
        const char *node = json_get_string(copy, "node");
        if (!json_get(nodes, node))
            continue;
        failed |= json_set_string(copy, "to", node);
        placed++;
    }
    if (!placed && json_count(copies) == 1 && json_object_object_length(nodes) == 1) {
        struct json_object_iterator only = json_object_iter_begin(nodes);
        failed |= json_set_string(json_at(copies, 0), "to", json_object_iter_peek_name(&only));
        placed = 1;
    }
    if (failed)
        return plugin_no_memory(restore->call);
    if (!placed)
        return refuse_homeless(restore, volume, copies);
    if (placed < json_count(copies) && restore->tells)
        plugin_log(restore->call, MEMORIES_LOG_WARNING,
                   "%zu of %zu copies of volume %s are skipped: they come from nodes on which no service that "
                   "uses the volume runs",
                   json_count(copies) - placed, json_count(copies), volume);
    return MEMORIES_OK;
}

static int32_t place_all(const struct restore *restore)
{
    AUTO_JSON json_object *by_volume = copies_by_volume(&restore->contents);
    size_t known = 0;
    if (!by_volume)
        return plugin_no_memory(restore->call);
    json_object_object_foreach(by_volume, volume, copies) {
        int32_t code = place_volume(restore, volume, copies);
        if (code)
            return code;
        known += json_get(restore->places, volume) != NULL;
    }
    if (known || !json_object_object_length(by_volume))
        return MEMORIES_OK;
    return plugin_fail(restore->call, MEMORIES_CONFLICT, NULL,
                       "add the volumes to the services in the configuration, or use the backup's configuration: "
                       "memories deploy --from FILE --name NEW",
                       "no configured service uses any of the backup's volumes");
}

/* member: that of the request which names the file. */
static int32_t read_request(struct restore *restore, const char *text, const char *member)
{
    struct memories_call *call = restore->call;
    restore->request = plugin_parse(call, text, "request of restore");
    if (!restore->request)
        return MEMORIES_INTERNAL;
    json_object *spec = json_get_object(restore->request, "spec");
    const char *file = json_get_string(restore->request, member);
    restore->deployment = json_get_string(restore->request, "deployment");
    restore->tells = json_get_bool(restore->request, "check", false);
    if (!file || !restore->deployment)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the restore request specifies no file or no deployment");
    if (!contents_open(&restore->contents))
        return plugin_no_memory(call);
    return FIRST_FAILURE(contents_read(&restore->contents, call, file, json_get_int(restore->request, "offset", 0)),
                         volumes_find(call, restore->deployment, spec, &restore->places), place_all(restore));
}

/* ---- Volumes that have to stay as they are ---- */

/* A restore, and the check before it, fail for a volume whose content is kept outside of its engine. When a
 * restore is undone, such volumes were not changed, so their member "to" is removed. Engines that do not answer are
 * skipped. */
static int32_t judge_volumes(struct swarm *swarm, const struct restore *restore, bool is_undone)
{
    json_object *copies = restore->contents.copies;
    struct volume_place *places = plugin_host->allocate(swarm->call, (json_count(copies) + 1) * sizeof *places);
    json_object **asked = plugin_host->allocate(swarm->call, (json_count(copies) + 1) * sizeof *asked);
    AUTO_JSON json_object *told = NULL;
    size_t count = 0;
    if (!places || !asked)
        return plugin_no_memory(swarm->call);
    json_each(copies, copy) {
        const struct swarm_node *node = swarm_find(swarm, json_get_string(copy, "to"));
        if (!node || !node->swarm_state)
            continue;
        asked[count] = copy;
        places[count++] = (struct volume_place){ node, json_get_string(copy, "volume") };
    }
    int32_t code = volume_ask(swarm, places, count, &told);
    for (size_t i = 0; !code && i < count; i++) {
        if (!is_undone)
            code = volume_refuse_foreign(swarm, &places[i], json_at(told, i));
        else if (volume_is_foreign(json_at(told, i)))
            json_object_object_del(asked[i], "to");
    }
    return code;
}

/* "NODE/VOLUME" of where a copy goes; "" when it goes nowhere, NULL: no memory. */
static const char *place_of(struct swarm *swarm, json_object *copy)
{
    const char *to = json_get_string(copy, "to");
    return to ? plugin_format(swarm->call, "%s/%s", to, json_get_string(copy, "volume")) : "";
}

/* Previous data return only to the volumes that the restore has changed, and to nodes that replace lost ones. */
static int32_t leave_others(struct swarm *swarm, const struct restore *former, const struct restore *undone)
{
    AUTO_JSON json_object *touched = json_object_new_object();
    json_each(undone->contents.copies, copy) {
        const char *place = place_of(swarm, copy);
        if (!place || json_set_bool(touched, place, true))
            return plugin_no_memory(swarm->call);
    }
    json_each(former->contents.copies, copy) {
        const char *place = place_of(swarm, copy);
        if (!place)
            return plugin_no_memory(swarm->call);
        bool is_new = *place && json_has_string(json_get(former->request, "new_nodes"), json_get_string(copy, "to"));
        if (!is_new && !json_get(touched, place))
            json_object_object_del(copy, "to");
    }
    return MEMORIES_OK;
}

/* ---- Filling ---- */

/* One volume's part of the file, and the end of an archive behind it. */
struct part {
    int file;
    off_t at, end;
    size_t end_left;
};

static int64_t next_body(void *user_data, char *bytes, size_t room)
{
    struct part *part = user_data;
    if (part->at >= part->end) {
        size_t count = part->end_left < room ? part->end_left : room;
        memset(bytes, 0, count);
        part->end_left -= count;
        return (int64_t)count;
    }
    off_t left = part->end - part->at;
    ssize_t got = TEMP_FAILURE_RETRY(pread(part->file, bytes, left < (off_t)room ? (size_t)left : room, part->at));
    part->at += got > 0 ? got : 0;
    return got > 0 ? got : -1; /* it has become shorter */
}

/* The round-th volume of each node; *count: how many there were. An engine takes one archive for a container after the
 * other: the next ones would wait in silence for as long as the first takes. */
static int32_t fill_round(struct swarm *swarm, const struct restore *restore, int file, size_t round, size_t *count)
{
    static const char *const tar[] = { "Content-Type: application/x-tar", NULL };
    json_object *copies = restore->contents.copies;
    size_t most = json_count(copies);
    off_t offset = (off_t)json_get_int(restore->request, "offset", 0);
    size_t *seen = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *seen);
    struct batch batch = { .swarm = swarm, .timeout_ms = SILENCE_MS };
    struct part *parts = plugin_host->allocate(swarm->call, (most + 1) * sizeof *parts);
    if (!seen || !parts)
        return plugin_no_memory(swarm->call);
    for (size_t i = 0; i < most; i++) {
        json_object *copy = json_at(copies, i);
        const struct swarm_node *node = swarm_find(swarm, json_get_string(copy, "to"));
        if (!node || seen[node - swarm->nodes]++ != round)
            continue;
        parts[i] = (struct part){ file, offset + (off_t)json_get_int(copy, "at", 0),
                                  offset + (off_t)json_get_int(copy, "end", 0), TAR_END_BYTES };
        struct memories_http_request request =
            swarm_request(swarm, node, "PUT", "/containers/" VOLUME_CONTAINER "/archive?path=/", NULL);
        request.headers = tar;
        request.next_body = next_body;
        request.user_data = &parts[i];
        batch_add(&batch, node, request);
    }
    *count = batch.count;
    return volume_send(&batch, "receive the content of a volume", false);
}

/* Groups the volumes by node. */
static int32_t list_access(struct swarm *swarm, const struct restore *restore, struct volume_access *list)
{
    json_each(restore->contents.copies, copy) {
        const char *to = json_get_string(copy, "to"), *volume = json_get_string(copy, "volume");
        const struct swarm_node *node = swarm_find(swarm, to);
        if (!to)
            continue;
        if (!node)
            return plugin_fail(
                swarm->call, MEMORIES_CONFLICT, to,
                plugin_format(swarm->call, "replace the node with: memories heal %s --node %s", swarm->deployment, to),
                "the node %s, which must receive volume %s, is missing", to, volume);
        struct volume_access *access = &list[node - swarm->nodes];
        const char *path = plugin_format(swarm->call, "/%s/%s", json_get_string(copy, "node"), volume);
        access->volumes = access->volumes ? access->volumes : json_object_new_object();
        if (!path || json_set_string(access->volumes, path, volume))
            return plugin_no_memory(swarm->call);
    }
    return MEMORIES_OK;
}

/* undone: data that did not work, and are to be in no volume any more; without copies: none. */
static int32_t put_back(struct swarm *swarm, const struct restore *restore, const struct restore *undone)
{
    AUTO_FD int file = open(json_get_string(restore->request, "file"), O_RDONLY | O_CLOEXEC);
    struct volume_access *list = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *list);
    size_t count = 0;
    if (file < 0)
        return plugin_fail_errno(swarm->call, errno, NULL, NULL, "can't read the backup's data");
    int32_t code = FIRST_FAILURE(list ? list_access(swarm, restore, list) : plugin_no_memory(swarm->call),
                                 list_access(swarm, undone, list));
    if (list)
        count = volume_access_pack(swarm, list);
    if (!code && count) {
        code = volume_access_open(swarm, list, count, true);
        for (size_t round = 0, filled = 1; !code && filled; round++)
            code = fill_round(swarm, restore, file, round, &filled);
        int32_t closed = volume_access_close(swarm, list, count);
        if (!code)
            code = closed;
    }
    for (size_t i = 0; list && i < swarm->count; i++)
        json_object_put(list[i].volumes);
    return code;
}

static int32_t undo(struct swarm *swarm, const struct restore *former, const char *request)
{
    AUTO_RESTORE struct restore undone = { .call = swarm->call };
    return FIRST_FAILURE(read_request(&undone, request, "undone"), judge_volumes(swarm, &undone, true),
                         leave_others(swarm, former, &undone), put_back(swarm, former, &undone));
}

/* The result names the nodes that receive a volume. */
static json_object *make_result(const struct restore *restore)
{
    AUTO_JSON json_object *receivers = json_object_new_object();
    json_each(restore->contents.copies, copy) {
        const char *node = json_get_string(copy, "to");
        if (node && json_set_bool(receivers, node, true))
            return NULL;
    }
    return receivers ? json_build(JSON_NEW("nodes", json_keys(receivers))) : NULL;
}

int32_t swarmed_restore(struct memories_call *call, const char *request)
{
    AUTO_RESTORE struct restore restore = { .call = call };
    AUTO_SWARM struct swarm swarm = { .call = call };
    int32_t code = read_request(&restore, request, "file");
    bool has_nodes = json_count(json_get_array(restore.request, "nodes"));
    if (!code && (has_nodes || !restore.tells))
        code = swarm_open(&swarm, call, request);
    if (!code && json_get_string(restore.request, "undone"))
        code = undo(&swarm, &restore, request);
    else if (!code && restore.tells)
        code = has_nodes ? judge_volumes(&swarm, &restore, false) : MEMORIES_OK;
    else if (!code)
        code = put_back(&swarm, &restore, &(struct restore){ .call = call });
    if (code)
        return code;
    return swarm.out_of_memory ? plugin_no_memory(call) : plugin_result(call, make_result(&restore));
}
