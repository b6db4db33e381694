/*
 * backup.c - `backup`: the volumes of the services as one archive
 *
 * The core has let `converge` end the services that write into them. Each node's engine sends an archive; their members
 * go on as they come, so that a volume may be of any size. memories-db alone goes on: of its volume the archive has a
 * snapshot of the notes, and nothing else. If it has lost them, the snapshot is that of a task of memories-api.
 */

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "plugins/topologies/swarmed/services/release_command.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"
#include "sdk/kit/http.h"

/* For how long an engine may send nothing while it reads its disk. */
#define SILENCE_MS 60000
/* Where it can't be taken piece by piece, see memories_http_request.on_body. */
#define WHOLE_BYTES_MAX (256u << 20)

/* ---- Which there are ---- */

/* A volume that no task has needed yet does not exist. */
static int32_t find_existing(struct swarm *swarm, json_object *places, struct volume_access *list, size_t *count)
{
    size_t most = 0, at = 0;
    json_each_member(places, one, its_nodes) {
        most += (size_t)json_object_object_length(its_nodes);
    }
    struct volume_place *asked = plugin_host->allocate(swarm->call, (most + 1) * sizeof *asked);
    AUTO_JSON json_object *told = NULL;
    if (!asked)
        return plugin_no_memory(swarm->call);
    json_each_member(places, volume, nodes) {
        json_object_object_foreach(nodes, name, value) {
            const struct swarm_node *node = swarm_find(swarm, name);
            if (!node)
                return plugin_fail(swarm->call, MEMORIES_CONFLICT, name,
                                   plugin_format(swarm->call, "replace the node with: memories heal %s --node %s",
                                                 swarm->deployment, name),
                                   "the node %s, which stores volume %s, is missing", name, volume);
            asked[at++] = (struct volume_place){ node, volume };
        }
    }
    int32_t code = volume_ask(swarm, asked, at, &told);
    for (size_t i = 0; !code && i < at; i++) {
        if (!json_at(told, i))
            continue;
        struct volume_access *access = &list[asked[i].node - swarm->nodes];
        const char *path = plugin_format(swarm->call, "/%s/%s", asked[i].node->name, asked[i].volume);
        access->volumes = access->volumes ? access->volumes : json_object_new_object();
        if (!path || json_set_string(access->volumes, path, asked[i].volume))
            return plugin_no_memory(swarm->call);
        *count += 1;
    }
    return code;
}

/* ---- Their content ---- */

struct saving {
    struct memories_call *call;
    struct contents contents;
    struct tar_reader *reader; /* of the present node's archive */
    bool is_unwanted;          /* nobody listens any more */
};

static int on_member(void *user_data, const struct tar_member *member)
{
    struct saving *saving = user_data;
    return contents_add(&saving->contents, member);
}

static int on_blocks(void *user_data, const char *bytes, size_t count)
{
    struct saving *saving = user_data;
    saving->is_unwanted = plugin_host->stream(saving->call, NULL, bytes, count) != 0;
    return saving->is_unwanted;
}

static int32_t on_body(void *user_data, const char *bytes, size_t count)
{
    struct saving *saving = user_data;
    return tar_reader_add(saving->reader, bytes, count);
}

/* The last name of the directory is that of a node. */
static int32_t save_directory(struct swarm *swarm, struct saving *saving, const struct container *container,
                              const char *directory)
{
    const struct swarm_node *node = container->node;
    const char *path = swarm_format(swarm, "/containers/%s/archive?path=%s", container->id, directory);
    struct memories_http_request request = swarm_request(swarm, node, "GET", path, NULL);
    const struct memories_http_response *response;
    request.timeout_ms = SILENCE_MS;
    request.max_response_bytes = WHOLE_BYTES_MAX;
    request.on_body = on_body;
    request.user_data = saving;
    saving->reader =
        tar_reader_new(&(struct tar_listener){ .on_member = on_member, .on_blocks = on_blocks, .user_data = saving });
    int32_t code = saving->reader ? swarm_send(swarm, request, &response) : plugin_no_memory(swarm->call);
    const char *refused = saving->reader ? tar_reader_problem(saving->reader) : NULL;
    bool is_whole = saving->reader && tar_reader_is_whole(saving->reader);
    tar_reader_free(saving->reader);
    if (code || saving->contents.out_of_memory)
        return code ? code : plugin_no_memory(swarm->call);
    refused = refused ? refused : saving->contents.problem;
    if (refused)
        return plugin_fail(swarm->call, MEMORIES_UNSUPPORTED, node->name,
                           "remove the unsupported files from the volume, or move them elsewhere",
                           "the volumes on %s can't be saved, because their archive is rejected: %s", node->name,
                           refused);
    if (response->status == 200 && is_whole)
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_TRANSIENT, node->name, "run the command again",
                       "the download of the volumes on %s is incomplete: %s", node->name,
                       response->status == 200 ? "the archive is truncated" : http_problem(swarm->call, response));
}

static int32_t save(struct swarm *swarm, const struct volume_access *list, size_t count)
{
    struct saving saving = { .call = swarm->call };
    int32_t code =
        contents_open(&saving.contents) ? volume_access_open(swarm, list, count, false) : plugin_no_memory(swarm->call);
    for (size_t i = 0; !code && i < count; i++)
        code = save_directory(swarm, &saving, &(struct container){ .node = list[i].node, .id = VOLUME_CONTAINER },
                              swarm_format(swarm, "/%s", list[i].node->name));
    contents_close(&saving.contents);
    int32_t closed = volume_access_close(swarm, list, count);
    return code ? code : closed;
}

static int32_t save_volumes(struct swarm *swarm, json_object *places, size_t *volumes)
{
    struct volume_access *list = plugin_host->allocate(swarm->call, (swarm->count + 1) * sizeof *list);
    if (!list)
        return plugin_no_memory(swarm->call);
    int32_t code = find_existing(swarm, places, list, volumes);
    size_t count = volume_access_pack(swarm, list);
    if (!code && count)
        code = save(swarm, list, count);
    for (size_t i = 0; i < count; i++)
        json_object_put(list[i].volumes);
    return code;
}

/* ---- The notes ---- */

/* Without its service the volume is saved like any other: so it is before a restore. */
static int32_t find_database(struct swarm *swarm, bool *is_there)
{
    if (!server_is_planned(swarm->spec))
        return MEMORIES_OK;
    int32_t code = swarm->manager ? swarm_read(swarm) : MEMORIES_OK;
    if (!code && !swarm->services_listed)
        return plugin_fail(swarm->call, MEMORIES_TRANSIENT, SERVER_DATABASE, "run the command again",
                           "no manager reports whether " SERVER_DATABASE " runs");
    *is_there = service_listed(swarm, SERVER_DATABASE);
    return code;
}

static int32_t find_snapshot(struct swarm *swarm, struct volume_access *access)
{
    AUTO_JSON json_object *told = NULL;
    int32_t code = volume_ask(swarm, &(struct volume_place){ access->node, SERVER_DATABASE }, 1, &told);
    const char *place = json_get_string(json_at(told, 0), "Mountpoint");
    if (!code && !place)
        return plugin_fail(swarm->call, MEMORIES_FAILED, access->node->name, "run the command again",
                           "%s does not report where its volume " SERVER_DATABASE " is", access->node->name);
    access->part = code ? NULL : swarm_format(swarm, "%s/" NOTES_SNAPSHOT, place);
    return code;
}

struct notes {
    int64_t count;       /* -1: they are not counted */
    const char *warning; /* or NULL */
    bool are_saved;
};

/* A snapshot without notes stays out, so that the core sees a backup without data. */
static int32_t save_snapshot(struct swarm *swarm, struct notes *notes)
{
    const char *node = server_database_node(swarm->spec);
    struct volume_access access = { .node = swarm_find(swarm, node),
                                    .directory = swarm_format(swarm, "/%s/" SERVER_DATABASE, node) };
    notes->are_saved = true;
    return FIRST_FAILURE(notes->count > 0 ? find_snapshot(swarm, &access) : MEMORIES_OK, save(swarm, &access, 1),
                         notes_drop_snapshot(swarm));
}

static int32_t save_copy(struct swarm *swarm, const struct container *task, struct notes *notes)
{
    struct saving saving = { .call = swarm->call };
    notes->are_saved = true;
    notes->warning = swarm_format(
        swarm, "the notes were taken from " SERVER_API " on %s, since " SERVER_DATABASE " did not provide them",
        task->node->name);
    int32_t code =
        contents_open(&saving.contents) ? notes_take_copy(swarm, task, &notes->count) : plugin_no_memory(swarm->call);
    if (!code)
        code = save_directory(swarm, &saving, task, notes_copy_directory(swarm));
    contents_close(&saving.contents);
    return code ? code : notes_drop_copy(swarm, task);
}

/* It saves what it has open by itself, within a second, if it can. */
static int32_t save_displaced(struct swarm *swarm, const struct api_state *state, struct notes *notes)
{
    int32_t code = notes_count(swarm, &notes->count);
    if (code || notes->count > 0 || !state->database_health.copy.revision)
        return code;
    const struct container *task = copies_choose(swarm, state, true);
    if (task)
        return save_copy(swarm, task, notes);
    return plugin_fail(swarm->call, MEMORIES_FAILED, SERVER_DATABASE,
                       plugin_format(swarm->call, "find the cause with: memories logs %s --service " SERVER_DATABASE,
                                     swarm->deployment),
                       "the files of " SERVER_DATABASE
                       " were removed while it was running, and it has not saved its notes");
}

static int32_t save_notes(struct swarm *swarm, struct notes *notes)
{
    struct api_state state = { 0 };
    bool has_database = false;
    int32_t code = find_database(swarm, &has_database);
    if (!code && copies_are_told(swarm) && !(code = api_state_read(swarm, &state)))
        code = api_state_ask_database(swarm, &state);
    if (code)
        return code;
    const struct container *task = copies_choose(swarm, &state, false);
    if (task)
        return save_copy(swarm, task, notes);
    if (state.database_health.copy.is_absent) {
        notes->warning = "the backup has no notes: " SERVER_DATABASE " has lost them, and no task has a copy";
        return MEMORIES_OK;
    }
    code = state.database_health.copy.is_displaced ? save_displaced(swarm, &state, notes) : MEMORIES_OK;
    if (code || notes->are_saved || !has_database)
        return code;
    return FIRST_FAILURE(notes_take_snapshot(swarm, &notes->count), save_snapshot(swarm, notes));
}

/* The core has the swarm converge for this reason after each backup, also after one that has failed. */
int32_t backup_sweep(struct swarm *swarm)
{
    if (!server_is_planned(swarm->spec) || !text_equals(swarm->reason, "resume"))
        return MEMORIES_OK;
    int32_t code = volume_access_sweep(swarm);
    return code || swarm->waiting ? code : notes_drop_snapshot(swarm);
}

/* ---- All of it ---- */

static int32_t save_all(struct swarm *swarm, size_t *volumes, struct notes *notes)
{
    AUTO_JSON json_object *places = NULL;
    int32_t code =
        FIRST_FAILURE(volumes_find(swarm->call, swarm->deployment, swarm->spec, &places), save_notes(swarm, notes));
    if (!code && notes->are_saved) {
        json_object_object_del(places, SERVER_DATABASE);
        *volumes += 1;
    }
    return code ? code : save_volumes(swarm, places, volumes);
}

/* The archives of images that the backup has only the paths of. It can't be deployed without them. */
static json_object *list_archives(const struct swarm *swarm)
{
    AUTO_JSON json_object *archives = json_object_new_array();
    int failed = !archives;
    json_each_while(json_get_array(swarm->spec, "services"), service, !failed) {
        const char *path = json_get_string(service, "image_archive");
        if (!path || image_archive_is_kept(service) || json_find(archives, "path", path))
            continue;
        const char *why =
            plugin_format(swarm->call, "this archive contains the image %s", json_get_string(service, "image"));
        failed = !why || json_add_object(archives, JSON_TEXT("path", path), JSON_TEXT("why", why));
    }
    return failed ? NULL : STEAL(archives);
}

static json_object *list_warnings(const struct swarm *swarm)
{
    AUTO_JSON json_object *warnings = json_object_new_array();
    json_each(json_get_array(swarm->spec, "services"), service) {
        const char *problem = image_archive_problem(swarm, service);
        if (!problem)
            continue;
        if (json_add_format(warnings,
                            "the image that service %s runs is not in the image archive %s: %s; keep an archive of the "
                            "running image too",
                            json_get_string(service, "name"), json_get_string(service, "image_archive"), problem))
            return NULL;
    }
    return STEAL(warnings);
}

int32_t swarmed_backup(struct memories_call *call, const char *request)
{
    static const char end[TAR_END_BYTES] = { 0 };
    AUTO_SWARM struct swarm swarm;
    size_t volumes = 0;
    struct notes notes = { .count = -1 };
    int32_t code = FIRST_FAILURE(swarm_open(&swarm, call, request), release_command_check_backup(&swarm),
                                 save_all(&swarm, &volumes, &notes));
    if (code)
        return code;
    if (plugin_host->stream(call, NULL, end, sizeof end))
        return MEMORIES_CANCELLED;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed = swarm.out_of_memory || json_set_int(result, "volumes", (int64_t)volumes) ||
                 (notes.count >= 0 && json_set_int(result, "notes", notes.count)) ||
                 json_set_new(result, "keep", list_archives(&swarm)) ||
                 json_set_new(result, "warnings", list_warnings(&swarm)) ||
                 (notes.warning && json_add_string(json_get(result, "warnings"), notes.warning));
    return plugin_result(call, failed ? NULL : STEAL(result));
}
