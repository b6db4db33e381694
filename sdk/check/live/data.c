/* data.c - the live cases about data: their revision, backups, and their loss; see live.h */
#include "sdk/check/live/live.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"

#define COPY_NAME "copy"

enum { LONG_MARK_BYTES = 70000, QUICK_LOOKS = 5 };

static bool says(const struct live *live, const char *trait)
{
    return json_get_bool(live->check->plugin->description, trait, false);
}

static const char *revision_grows(struct live *live)
{
    return live_revision(live) > live->revision ? NULL : "no copy of the data has a higher `revision` than before";
}

/* A look right after a write may find copies that lack it. */
static void judge_revisions(struct live *live)
{
    for (int i = 0; i < QUICK_LOOKS && live_works(live, "before a write"); i++) {
        live->revision = live_revision(live);
        if (!live_await(live, live_write, "at a later write") || !live_await(live, revision_grows, "after a write"))
            return;
        json_object *data = json_get(live->status, "data");
        json_each_member(json_object_object_length(data) == 1 ? data : NULL, name, set)
            json_each(json_get(set, "copies"), copy)
                if (json_get_bool(copy, "current", false) &&
                    json_get_int(copy, "revision", INT64_MAX) <= live->revision)
                    check_fail(live->check, "status",
                               "report a copy as `current` only if it has the latest `revision`; a current copy with a "
                               "lower `revision` is treated as data loss",
                               "a copy of the data is reported as `current`, but lacks a write that was acknowledged");
    }
}

/* Whether a new mark was written there. A node may refuse that, as a standby does. */
static bool write_at(struct live *live, json_object *node)
{
    live->via = json_get_string(json_get(node, "outputs"), "address");
    bool is_written = live->write && live_has_other_copies(live, json_get_string(node, "name")) && !live_write(live);
    live->via = NULL;
    return is_written;
}

void live_mark(struct live *live)
{
    bool has_data = json_find_having(json_get(live->scene.spec, "nodes"), "data");
    if (!has_data && !live->write)
        check_not_applicable(live->check,
                             "no node in the topology's spec declares `data`, so there is no data to test");
    else if (!live->write || !live->read)
        check_skip(live->check,
                   "the check can't test whether data is kept: pass --write and --read, or add `live_check` to the "
                   "plugin's description");
    else if (!has_data)
        check_fail(live->check, "plan",
                   "declare the field `data` on the nodes that store data; otherwise such a node is replaced "
                   "without a warning",
                   "the deployment stores the check's test values, so at least one node in the spec must "
                   "declare `data`");
    else if (json_get(live_current_copy(live), "revision"))
        judge_revisions(live);
    AUTO_JSON json_object *nodes = json_ref(json_get(live->scene.real, "nodes"));
    json_each_while(nodes, node, !live->check->failed) {
        AUTO_FREE char *when = text_format("after a write at %s", json_get_string(node, "name"));
        if (when && write_at(live, node))
            live_works(live, when);
    }
}

/* ---- Backups ----------------------------------------------------------------------------------------------------- */

/* How many bytes the slot sends if it succeeds, and else SIZE_MAX. */
static size_t bytes_of_backup(struct live *live)
{
    AUTO_ERROR memories_error *error = NULL;
    probe_reset_counts();
    AUTO_JSON json_object *answer = check_call(live->check, check_slot("backup"), NULL, live->scene.real, &error);
    check_refusal(live->check, "backup", error);
    return answer && !json_get(answer, "read") ? probe_counts().streamed_bytes : SIZE_MAX;
}

/* The requests fail from each round on in turn, and then those to each node. */
static void disturb_backups(struct live *live)
{
    json_object *nodes = json_get(live->scene.real, "nodes");
    size_t whole = bytes_of_backup(live), rounds = probe_counts().rounds;
    for (size_t i = 0; whole != SIZE_MAX && i < rounds + json_count(nodes) && !live->check->failed; i++) {
        probe.http = PROBE_HTTP_ERROR;
        probe.good_rounds = i < rounds ? i : 0;
        probe.only_node = i < rounds ? NULL : json_at(nodes, i - rounds);
        size_t bytes = bytes_of_backup(live);
        const char *name = json_get_string(probe.only_node, "name");
        if (bytes == SIZE_MAX && name && json_count(nodes) > 2 && live->write && live_has_other_copies(live, name) &&
            !json_says(live->status, "leader", name))
            check_fail(live->check, "backup",
                       "if a node does not respond, take the backup from another node that has a copy of the data",
                       "the backup fails although %s is the only node that does not respond", name);
        if (bytes < whole / 2)
            check_fail(live->check, "backup",
                       "check the result of each request and command, because an incomplete backup would replace a "
                       "good backup",
                       "while %s, the backup succeeds with %zu of %zu bytes, so an incomplete backup is reported as "
                       "a success",
                       probe_http_text(probe.http), bytes, whole);
    }
    probe = (struct probe){ .is_live = true };
}

static int write_stream(const char *node, const char *bytes, size_t count, void *fd)
{
    return write_all(*(int *)fd, bytes, count);
}

static void restore_aside(struct live *live)
{
    struct call_environment *environment = &live->check->environment, usual = *environment;
    AUTO_FREE char *file = text_format("%s/data-XXXXXX", live->check->subject->state_dir);
    AUTO_FD int fd = file ? mkostemp(file, O_CLOEXEC) : -1;
    environment->on_log = NULL;
    environment->on_late_failure = NULL;
    environment->on_stream = write_stream;
    environment->user_data = &fd;
    if (bytes_of_backup(live) != SIZE_MAX)
        check_restore_of(&live->scene, file);
    *environment = usual;
}

/* The path of a new backup; NULL if there is none. */
static char *make_backup(struct live *live)
{
    const struct memories_topology_ops *ops = &live->check->plugin->ops.topology;
    if (!ops->backup && !ops->restore && !says(live, "data_are_files")) {
        check_not_applicable(live->check, "the topology does not support backups");
        return NULL;
    }
    /* More than fits a usual buffer, if the service takes that. It is the newest write, which some copies lack. */
    live->padding = LONG_MARK_BYTES;
    json_object *nodes = json_get(live->scene.real, "nodes"), *last = json_at(nodes, json_count(nodes) - 1);
    if (!write_at(live, last))
        live_write(live);
    live->padding = 0;
    if (!live_current_copy(live) && !live_await(live, live_read, "before backup"))
        return NULL;
    AUTO_FREE char *file = text_format("%s/%08x.backup", live->check->subject->state_dir, arc4random());
    AUTO_JSON json_object *told =
        live_result(live, "backup", memories_backup(live->context, live->id, file, NULL, &live->error));
    if (*live->mark && (json_get_bool(told, "empty", false) || json_get_bool(told, "lost", false)))
        check_fail(live->check, "backup", NULL,
                   "the backup is reported as `empty` or `lost`, although test values were written");
    return told ? STEAL(file) : NULL;
}

/* Backups have no tokens and no certificates, so those of the copy are new. */
void live_backup(struct live *live)
{
    AUTO_FREE char *file = make_backup(live);
    if (!file || !live_await(live, live_is_well, "after backup") || !live_await_copies(live, "after backup"))
        return;
    if (live->check->plugin->ops.topology.backup && !says(live, "live_data")) {
        disturb_backups(live);
        restore_aside(live);
        live_expect_no_change(live, "backup", json_ref(live->scene.real));
    }
    memories_config *config =
        live->check->failed ? NULL : memories_config_load_backup(live->context, file, &live->error);
    bool is_named = config && !memories_config_set_name(config, COPY_NAME, &live->error);
    live->id = COPY_NAME;
    if (live_did(live, "with new tokens and certificates, the command `deploy --from`",
                 is_named ? memories_deploy(live->context, config, 0, &live->error) : NULL) &&
        live_works(live, "in a new deployment that was created from the backup"))
        live_delete(live);
    memories_config_free(config);
}

void live_restore(struct live *live)
{
    char saved[MARK_BYTES], later[MARK_BYTES];
    AUTO_FREE char *file = make_backup(live);
    memcpy(saved, live->mark, MARK_BYTES);
    if (!file || !live_works(live, "after backup"))
        return;
    memcpy(later, live->mark, MARK_BYTES);
    memcpy(live->mark, saved, MARK_BYTES);
    if (live_did(live, "restore", memories_restore(live->context, live->id, file, NULL, &live->error)) &&
        live_works(live, "after restore") && live->marks && strstr(live->marks, later))
        check_fail(live->check, "restore", NULL,
                   "a test value that was written after the backup still exists after the restore");
}

/* ---- Loss -------------------------------------------------------------------------------------------------------- */

/* Removes what the spec names as the `data` of each stopped node. */
static bool wipe(struct live *live)
{
    json_each(json_get(live->scene.real, "nodes"), node) {
        const char *directory = json_get_string(json_get(node, "outputs"), "data_directory");
        json_each_string(
            json_get(json_find(json_get(live->scene.spec, "nodes"), "name", json_get_string(node, "name")), "data"),
            place) {
            AUTO_FREE char *path = directory && text_begins_with(place, "%d") && !strstr(place, "..")
                                       ? text_format("%s%s", directory, place + strlen("%d"))
                                       : NULL;
            if (!path || directory_remove(path, NULL) || (text_equals(place, "%d") && mkdir(path, 0755))) {
                check_skip(live->check, "the check can't remove the data path %s of node %s", place,
                           json_get_string(node, "name"));
                return false;
            }
        }
    }
    return true;
}

static const char *loss_is_told(struct live *live)
{
    memories_cluster_status_free(memories_status(live->context, live->id, NULL)); /* puts the loss on record */
    if (live_look(live))
        return live->problem;
    json_each_member(json_get(live->scene.real, "data"), name, set)
        if (json_get_bool(set, "lost", false))
            return NULL;
    return "the plugin does not detect the data loss: each node's `data` must name the location of the "
           "data, and the status must report an empty copy with a `lineage` of null";
}

/* Whether `start` succeeds is the topology's business: its programs may refuse to run without data. */
static bool start_empty(struct live *live)
{
    memories_deployment_free(memories_start(live->context, live->id, 0, &live->error));
    if (memories_error_code(live->error) != MEMORIES_INTERNAL && memories_error_code(live->error) != MEMORIES_TIMEOUT)
        memories_error_free(STEAL(live->error));
    if (!live_did(live, "after all nodes have lost their data, the command `start`", NULL) ||
        !live_await(live, loss_is_told, "after all nodes have lost their data"))
        return false;
    if (json_get(live_current_copy(live), "lineage"))
        check_fail(live->check, "converge",
                   "initialize new data only in three cases: the request has `never_worked`, a restore is in "
                   "progress, or the data is marked `given_up`",
                   "after all nodes had lost their data, new data was initialized although no operator had "
                   "accepted the loss");
    else if (json_says(live->status, "status", "running") && live_write(live))
        check_fail(live->check, "status", NULL,
                   "the data is lost and no test value can be written, but the reported status is \"running\"");
    return !live->check->failed;
}

void live_loss(struct live *live)
{
    AUTO_JSON json_object *former = json_ref(live_current_copy(live));
    if (!former || says(live, "live_data")) {
        check_not_applicable(live->check, "the topology reports no data that the check can remove");
        return;
    }
    if (!live_did(live, "stop", memories_stop(live->context, live->id, 0, &live->error)) || !wipe(live) ||
        !start_empty(live))
        return;
    *live->mark = '\0';
    if (live_did(live, "the command `heal --allow-data-loss`, which passes `given_up` to the slot `converge`,",
                 memories_heal(live->context, live->id, NULL, MEMORIES_ALLOW_DATA_LOSS, &live->error)) &&
        live_works(live, "after the data loss was accepted with --allow-data-loss") &&
        json_says(live_current_copy(live), "lineage", json_get_string(former, "lineage")))
        check_fail(live->check, "status",
                   "generate a random `lineage` (the data's identifier) when data is initialized",
                   "the newly initialized data has the same `lineage` as the lost data");
}
