/*
 * restore_live.c - restores a backup's data into nodes that run, over the network
 *
 * For a topology with "live_data" in its description. `converge` first makes its programs release the data
 * ("release_data"); then its slots `backup` and `restore` work on the running nodes. The recorded phases
 * (restore.h) are:
 *
 *     {"phase": "wanted", "file", "token"}   a new deployment: its nodes are created, and get the data before its
 *                                            programs start
 *     {"phase": "save", "token"}             the old data are copied to this machine
 *     {"phase": "fill", "token"}             the new data replace them
 *     {"phase": "check", "filled"}           the programs start, and have to work; "filled" names the nodes that
 *                                            have received data, if the topology reports them
 *     {"phase": "undo", "new_nodes"}         they do not: the old data are put back
 */
#include <errno.h>
#include <fcntl.h>

#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/store/resource.h"
#include "operations/archive/backup_file.h"
#include "operations/archive/source.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/converge.h"
#include "operations/converge/run.h"
#include "operations/node/watchdog.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* The request for a deployment that has no nodes yet. */
static json_object *first_request(struct session *session, json_object *spec, memories_error **error)
{
    json_object *request =
        json_build(JSON_INT("version", 1), JSON_TEXT("deployment", session->id), JSON_TEXT("reason", "restore"),
                   JSON_REF("spec", spec), JSON_NEW("nodes", json_object_new_array()));
    return request ? request : error_null(error);
}

/* Asks the topology whether the data of this backup fit. */
static int check(struct session *session, json_object *spec, const memories_backup_file *source, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file backup = { .fd = -1 };
    AUTO_JSON json_object *answer = NULL;
    int failed = backup_source_read(source, &backup, error);
    if (failed)
        return failed;
    AUTO_JSON json_object *request =
        spec ? first_request(session, spec, error) : session_topology_request(session, "restore", NULL, error);
    if (!request)
        return MEMORIES_FAILED;
    if (json_set_string(request, "file", source->path) || json_set_int(request, "offset", (int64_t)backup.data_at) ||
        json_set_bool(request, "check", true))
        return error_no_memory(error);
    return call_document(session->topology, &session->environment, "restore", request, &answer, error);
}

/* ---- What was there before ---- */

struct copy {
    int file;
    int number; /* errno of the write that failed */
};

static int on_data(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct copy *copy = user_data;
    if (!copy->number && write_all(copy->file, bytes, count))
        copy->number = errno;
    return copy->number;
}

static int save_former(struct session *session, memories_error **error)
{
    AUTO_FREE char *path = restore_path(session, RESTORE_FORMER);
    AUTO_JSON json_object *request = path ? session_refreshed_request(session, "backup", error) : NULL;
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        return path ? MEMORIES_FAILED : error_no_memory(error);
    AUTO_FD int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (file < 0)
        return error_set_errno(error, errno, "can't write %s", path);
    struct copy copy = { .file = file };
    struct call_environment environment = session_transfer_environment(session);
    environment.on_log = NULL;
    environment.on_stream = on_data;
    environment.user_data = &copy;
    session_say(session, MEMORIES_EVENT_PHASE, "restore",
                "saving a copy of the current data, in case the restored data does not work");
    memories_error *problem = NULL;
    int failed = call_document(session->topology, &environment, "backup", request, &answer, &problem);
    /* With the staged file beside it, this is the only copy of either data while the nodes are filled. */
    if (!copy.number)
        return failed ? error_move(error, problem) : file_sync_disk(path, error);
    memories_error_free(problem);
    return error_set_errno(error, copy.number, "can't write %s", path);
}

/* ---- Putting data into the nodes ---- */

static int note_filled(struct session *session, json_object *nodes, memories_error **error)
{
    AUTO_JSON json_object *state = json_copy(pending_get(session->record, PENDING_RESTORING));
    if (json_set(state, "filled", json_ref(nodes)))
        return error_no_memory(error);

    return session_set_pending(session, PENDING_RESTORING, STEAL(state), error);
}

/* undone: a file with new data that did not work and have to leave the nodes; NULL: there is none. */
static int fill(struct session *session, const char *path, const char *undone, memories_error **error)
{
    AUTO_JSON json_object *request = session_topology_request(session, "restore", NULL, error);
    AUTO_JSON json_object *answer = NULL;
    if (!request)
        return MEMORIES_FAILED;
    json_object *state = pending_get(session->record, PENDING_RESTORING);
    if (json_fill(request, JSON_TEXT("file", path), JSON_OPTIONAL_TEXT("undone", undone),
                  JSON_TEXT("token", json_get_string(state, "token")),
                  JSON_OPTIONAL_REF("new_nodes", json_get(state, "new_nodes"))))
        return error_no_memory(error);
    session_say(session, MEMORIES_EVENT_PHASE, "restore", "loading the data into the nodes");
    const struct call_environment environment = undone ? session->environment : session_transfer_environment(session);
    int failed = call_document(session->topology, &environment, "restore", request, &answer, error);
    json_object *filled = json_get_array(answer, "nodes");
    if (!failed && filled && !undone)
        failed = note_filled(session, filled, error);
    return failed || !node_data_are_here(session->provider) ? failed : node_data_sync(session, error);
}

/* The way back of a backup that was cut off may still be about to start what that has stopped. It must not do so while
 * other work has the data, and it ends when it sees those programs. They need not work. */
static int end_former_way_back(struct session *session, memories_error **error)
{
    if (!record_has_goal(session->record, "running") || !text_equals(record_status(session->record), "stopping"))
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    enum reason reason = session->options.reason;
    session_set_reason(session, FOR_RESUME);
    int failed = session_converge(session, &problem);
    session_set_reason(session, reason);
    return failed && !session_can_go_on(session, problem) ? error_move(error, STEAL(problem)) : 0;
}

static int prepare(struct session *session, const struct backup_file *file, json_object *state, memories_error **error)
{
    AUTO_FREE char *staged = restore_path(session, RESTORE_STAGED);
    int failed = staged ? end_former_way_back(session, error) : error_no_memory(error);
    return failed ? failed : restore_stage(session, file, staged, error);
}

static int stage_wanted(struct session *session, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    return FIRST_FAILURE(restore_open_wanted(session, &file, error), prepare(session, &file, NULL, error));
}

static int put_back(struct session *session, const char *staged, memories_error **error)
{
    AUTO_FREE char *former = restore_path(session, RESTORE_FORMER);
    return FIRST_FAILURE(former ? fill(session, former, staged, error) : error_no_memory(error),
                         lineages_forget(session, false, NULL, error), restore_finish(session, error));
}

static int take_phases(struct session *session, memories_error **error)
{
    if (!pending_get(session->record, PENDING_RESTORING) || pending_is_restoring(session->record, "check"))
        return 0;
    AUTO_FREE char *staged = restore_path(session, RESTORE_STAGED);
    if (!staged)
        return error_no_memory(error);
    int failed = FIRST_FAILURE(pending_is_restoring(session->record, "wanted") ? stage_wanted(session, error) : 0,
                               session_quiesce(session, error));
    if (failed || pending_is_restoring(session->record, "undo"))
        return failed ? failed : put_back(session, staged, error);
    if (pending_is_restoring(session->record, "save"))
        failed = FIRST_FAILURE(save_former(session, error), restore_enter(session, "fill", error));
    return FIRST_FAILURE(failed, fill(session, staged, NULL, error), restore_enter(session, "check", error));
}

/* The record forgets the replaced nodes before their successors exist. */
static int note_new_nodes(struct session *session, json_object *replaced, memories_error **error)
{
    AUTO_JSON json_object *state = json_copy(pending_get(session->record, PENDING_RESTORING));
    if (json_add_all(json_ensure_array(state, "new_nodes"), replaced))
        return error_no_memory(error);

    return session_set_pending(session, PENDING_RESTORING, STEAL(state), error);
}

static int begin(struct session *session, memories_error **error)
{
    if (!pending_get(session->record, PENDING_RESTORING)) {
        restore_forget(session); /* the files of a process that ended before the restore was on record */
        return 0;
    }

    json_object *replaced = pending_get(session->record, PENDING_REPLACING);
    return replaced ? note_new_nodes(session, replaced, error) : 0;
}

/* In the phase "save" the nodes still have their old data, and the programs only need to start again. */
static int undo(struct session *session, memories_error **error)
{
    return pending_is_restoring(session->record, "save") ? restore_finish(session, error)
                                                         : restore_enter(session, "undo", error);
}

/* ---- Stopping for a backup ---- */

#define RESTORE_WHEN_DUE                         \
    "saved=$(sh -c \"$1\" </dev/null) || exit\n" \
    "await_operator || printf %s \"$saved\" | sh -c \"$2\"\n"

int restore_live_ask_way_back(struct session *session, json_object **answer, memories_error **error)
{
    if (!json_get_bool(session->topology->description, "has_way_back", false))
        return 0;

    AUTO_JSON json_object *request = session_refreshed_request(session, "backup", error);
    if (!request || json_set_bool(request, "way_back", true))
        return request ? error_no_memory(error) : MEMORIES_FAILED;
    return call_document(session->topology, &session->environment, "converge", request, answer, error);
}

/* Leaves *way NULL if the topology names no node for it. */
static int open_on_node(struct session *session, struct way_back **way, memories_error **error)
{
    AUTO_JSON json_object *told = NULL;
    int failed = restore_live_ask_way_back(session, &told, error);
    const char *save = json_get_string(told, "save"), *restore = json_get_string(told, "restore");
    if (failed || !save || !restore)
        return failed;
    AUTO_FREE char *script = text_format("%s%s", script_way_back, RESTORE_WHEN_DUE);
    const struct node_command command = { .node = json_get_string(told, "node"),
                                          .words =
                                              (const char *const[]){ "sh", "-c", script, "sh", save, restore, NULL },
                                          .doing = "prepare to start its services again" };
    return script ? way_back_open(session, &command, way, error) : error_no_memory(error);
}

/* On a node if possible, and else on this machine. */
static int open_way_back(struct session *session, struct way_back **way, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    bool is_possible = json_get_bool(session->topology->description, "has_way_back", false) &&
                       session->provider->ops.provider.enter && !exec_check(session, NULL);
    if (is_possible && open_on_node(session, way, &problem)) {
        way_back_take(STEAL(*way), 0, &(struct child_result){ 0 });
        if (!session_can_go_on(session, problem))
            return error_move(error, STEAL(problem));
        session_printf(session, MEMORIES_EVENT_WARNING, "stop",
                       "if this command is interrupted, the node won't restart the stopped services by itself, and "
                       "only this machine can restart them: %s",
                       memories_error_message(problem));
    }
    return *way ? 0 : watchdog_open(session, WATCHDOG_FINISH, way, error);
}

/* With lost nodes, the topology may refuse the backup before anything is stopped or recorded. */
static int check_lost_nodes(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *lost = session_find_lost(session, NULL);
    AUTO_JSON json_object *answer = NULL;
    AUTO_ERROR memories_error *problem = NULL;
    if (!json_first_entry(lost) || restore_live_ask_way_back(session, &answer, &problem) != MEMORIES_CONFLICT)
        return 0;
    return error_move(error, STEAL(problem));
}

static int check_halt(struct session *session, memories_error **error)
{
    return FIRST_FAILURE(check_lost_nodes(session, error), end_former_way_back(session, error));
}

static int halt(struct session *session, struct way_back **way, memories_error **error)
{
    int failed = open_way_back(session, way, error);
    if (failed)
        return failed;
    session_say(session, MEMORIES_EVENT_PHASE, "stop",
                "stopping the services that use the data, so that it does not change");
    return session_quiesce(session, error);
}

const struct restore_method restore_live = { .first_phase = "save",
                                             .check = check,
                                             .prepare = prepare,
                                             .begin = begin,
                                             .fill = take_phases,
                                             .undo = undo,
                                             .check_halt = check_halt,
                                             .halt = halt };
