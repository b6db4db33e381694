/*
 * restore_files.c - restores a backup's data as files of the nodes, and keeps the former ones until the new ones work
 *
 * node_data.sh moves the files (node_data.h), while nothing uses them. Nodes whose data are on this machine are
 * switched off for that, before the main path starts them. Other machines can only be reached while they run: the main
 * path starts them, and the script stops their services. The recorded phases (restore.h) are:
 *
 *     {"phase": "wanted", "file", "token"}   a new deployment: its nodes are created, and are to get the data
 *     {"phase": "put", "token"}              the new data are beside the old ones, and take their place
 *     {"phase": "check"}                     the services are started, and have to work as a whole
 *     {"phase": "end"}                       they do: the old data are removed
 *     {"phase": "undo"}                      they do not: the old data come back
 *     {"phase": "read"}                      no restore: the services of other machines are stopped for a backup
 */
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/archive/archive.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/restart.h"
#include "operations/converge/run.h"
#include "operations/node/enter.h"
#include "operations/node/watchdog.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

#define EMPTY_TAR_BYTES 1024

static bool is_here(const struct session *session)
{
    return node_data_are_here(session->provider);
}

/* ---- Putting the new data beside the old ones ---- */

/* Calls the topology's slot `restore`, which makes the data of each node. targets: as in the slot's request.
 * staged: NULL if the data come from an archive. */
static int make_data(struct session *session, const char *staged, const char *token, json_object *targets,
                     memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *request = session_topology_request(session, "restore", NULL, error);
    if (!request)
        return MEMORIES_FAILED;
    if (json_fill(request, JSON_REF("targets", targets), JSON_TEXT("file", staged), JSON_TEXT("token", token)))
        return error_no_memory(error);

    const struct call_environment environment = session_transfer_environment(session);
    return call_document(session->topology, &environment, "restore", request, &answer, error);
}

/* {"node1": {"%d/etcd": "/…/ID.nodes/node1/etcd"}}. Creates the directories for them. */
static json_object *make_targets(struct session *session, const char *directory, memories_error **error)
{
    AUTO_JSON json_object *targets = json_object_new_object();
    int failed = !targets;
    json_each_while(record_nodes(session->record), node, !failed) {
        json_object *data = json_get_array(node, "data");
        const char *name = json_get_string(node, "name");
        json_object *places = json_object_new_object();
        AUTO_FREE char *own = text_format("%s/%s", directory, name);
        failed = json_set(targets, name, places) || !own;
        if (!failed && directory_make(own, 0700, error))
            return NULL;
        json_each_string_while(data, place, !failed)
            failed = json_set_format(places, place, "%s%s", own, place + 2);
    }
    return failed ? error_null(error) : STEAL(targets);
}

static int send_file(struct session *session, json_object *node, const char *path, memories_error **error)
{
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return error_set_errno(error, errno, "can't open %s", path);
    const char *name = json_get_string(node, "name");
    if (!is_here(session))
        session_printf(session, MEMORIES_EVENT_PHASE, "restore", "sending the data to %s", name);
    return node_data_receive(session, node, file, error);
}

/* Sends the data of one node as an archive. Both are removed at once, to free the disk for the next node's archive. */
static int send_directory(struct session *session, json_object *node, const char *directory, memories_error **error)
{
    AUTO_FREE char *own = text_format("%s/%s", directory, json_get_string(node, "name"));
    AUTO_FREE char *archive = own ? text_format("%s.tar", own) : NULL;
    if (!archive)
        return error_no_memory(error);
    int failed = FIRST_FAILURE(archive_write(own, archive, &session->context->cancel, error),
                               directory_remove(own, error), send_file(session, node, archive, error));
    unlink(archive);
    return failed;
}

static int send_all(struct session *session, const char *staged, const char *directory, memories_error **error)
{
    int failed = 0;
    json_each_while(record_nodes(session->record), node, !failed)
        if (json_count(json_get_array(node, "data")))
            failed =
                directory ? send_directory(session, node, directory, error) : send_file(session, node, staged, error);
    return failed;
}

static int make_and_send(struct session *session, const char *staged, const char *token, memories_error **error)
{
    if (restore_has_files(session->topology))
        return send_all(session, staged, NULL, error);
    if (is_here(session)) {
        AUTO_JSON json_object *beside = node_data_paths(session, ".restored", error);
        return beside ? make_data(session, staged, token, beside, error) : MEMORIES_FAILED;
    }
    AUTO_FREE char *directory = restore_path(session, RESTORE_NODES);
    int failed = directory ? directory_remove(directory, error) : error_no_memory(error);
    AUTO_JSON json_object *targets = failed ? NULL : make_targets(session, directory, error);
    if (!targets)
        return MEMORIES_FAILED;
    failed = make_data(session, staged, token, targets, error);
    return failed ? failed : send_all(session, staged, directory, error);
}

/* For a moment of an archive, whose file has no data. The nodes get empty ones, which the first node fills. */
static int fetch(struct session *session, const struct backup_file *file, const char *staged, json_object *state,
                 memories_error **error)
{
    AUTO_JSON json_object *whole = backup_secrets_read(session->context, file);
    json_object *recipe = json_get_object(whole, "archive");
    if (!recipe)
        return error_set(error, MEMORIES_DENIED,
                         "the archive's access settings were encrypted with another state directory's key, so this "
                         "state directory can't decrypt them");
    bool is_shipped = shipment_of(json_at(record_nodes(session->record), 0));
    if (json_set_bool(recipe, "awaits_release", is_shipped && restore_changes_release(session, whole)) ||
        json_take_members(recipe, json_get(record_spec(session->record), "postgres"),
                          (const char *const[]){ "version", NULL }))
        return error_no_memory(error);
    if (truncate(staged, EMPTY_TAR_BYTES))
        return error_set_errno(error, errno, "can't write %s", staged);

    const char *token = json_get_string(state, "token");
    int failed = make_and_send(session, restore_has_files(session->topology) ? staged : NULL, token, error);
    session_printf(session, MEMORIES_EVENT_PHASE, "restore", "fetching the data of %s from the archive",
                   json_get_string(file->header, "created_at"));
    return failed ? failed : node_data_fetch(session, recipe, state, error);
}

/* Removes the prepared data from the nodes, even if the caller has cancelled the work. If this fails, the staged file
 * stays, and the next work on the deployment tries again. */
static void clean_up(struct session *session)
{
    if (!session_has_lost_lease(session))
        context_hold_cancel(session->context);
    AUTO_ERROR memories_error *problem = NULL;
    if (!node_data_step(session, "forget", &problem))
        restore_forget(session);
    else
        session_say(session, MEMORIES_EVENT_WARNING, "restore", memories_error_message(problem));
    context_release_cancel(session->context);
}

/* For new data on this machine: keeps jobs from running with them until they work, and makes them durable. */
static int complete_here(struct session *session, memories_error **error)
{
    bool has_jobs = json_get(shipment_of(json_at(record_nodes(session->record), 0)), "jobs");
    return FIRST_FAILURE(has_jobs ? node_data_step(session, "hold_jobs", error) : 0, node_data_sync(session, error));
}

/* Returns when the new data are on disk. After a failure nothing of them is left on the nodes. */
static int prepare(struct session *session, const struct backup_file *file, json_object *state, memories_error **error)
{
    const char *token = json_get_string(state, "token");
    AUTO_FREE char *staged = restore_path(session, RESTORE_STAGED);
    int failed = staged ? node_data_step(session, is_here(session) ? "clear" : "look", error) : error_no_memory(error);
    if (failed && staged && access(staged, F_OK))
        restore_forget(session);
    if (failed)
        return failed;
    session_say(session, MEMORIES_EVENT_PHASE, "restore", "checking the backup and preparing its data");
    failed = FIRST_FAILURE(restore_stage(session, file, staged, error),
                           json_get(file->header, "archive") ? fetch(session, file, staged, state, error)
                                                             : make_and_send(session, staged, token, error));
    if (!failed && is_here(session))
        failed = complete_here(session, error);
    if (failed)
        clean_up(session);
    return failed;
}

/* ---- Putting them in place ---- */

/* The engine takes a node without its data directory for a lost one, so that is mended first. is_undo: a lost node is
 * left out, since `heal` replaces it only when the restore is over. */
static int switch_off(struct session *session, bool is_undo, memories_error **error)
{
    int failed = node_data_step(session, "mend", error);
    AUTO_JSON json_object *lost = !failed && is_undo ? session_find_lost(session, error) : NULL;
    if (failed || (is_undo && !lost))
        return failed ? failed : MEMORIES_FAILED;
    session_say(session, MEMORIES_EVENT_PHASE, "stop", "stopping the nodes, to replace their data");
    return session_run_engine_except(session, record_resources(session->record), true,
                                     &(struct engine_exceptions){ .nodes = lost }, error);
}

/* Nodes on this machine are created here, and stay off. */
static int await_nodes(struct session *session, memories_error **error)
{
    if (is_here(session))
        return session_run_engine(session, record_resources(session->record), true, error);
    session_say(session, MEMORIES_EVENT_PHASE, "restore", "waiting until the nodes can receive the data");
    return node_data_await(session, error);
}

static int prepare_wanted(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *state = json_copy(pending_get(session->record, PENDING_RESTORING));
    if (!state || json_set_string(state, "phase", "put"))
        return error_no_memory(error);

    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    return FIRST_FAILURE(await_nodes(session, error), restore_open_wanted(session, &file, error),
                         prepare(session, &file, state, error),
                         session_set_pending(session, PENDING_RESTORING, json_ref(state), error));
}

static int put(struct session *session, memories_error **error)
{
    int failed = 0;
    if (is_here(session))
        failed = switch_off(session, false, error);
    else
        session_say(session, MEMORIES_EVENT_PHASE, "restore", "stopping the services, to replace their data");
    return FIRST_FAILURE(failed, node_data_insist(session, "put", NULL, error), restore_enter(session, "check", error));
}

/* If the data are plain files, only a start of the services shows whether the programs can use them. */
static int start_with_restored(struct session *session, memories_error **error)
{
    int failed = node_data_insist(session, "start", NULL, error);
    if (failed || !restore_has_files(session->topology))
        return failed;
    session_say(session, MEMORIES_EVENT_PHASE, "restore",
                "checking that the services keep running with the restored data");
    return node_data_insist(session, "watch", NULL, error);
}

/* Starts the services that the script has stopped, with the old data. The restore is over then. */
static int start_as_before(struct session *session, json_object *lost, memories_error **error)
{
    int failed = is_here(session) ? 0 : node_data_insist(session, "start", lost, error);
    return failed ? failed : restore_finish(session, error);
}

/* lost: the machines that can't be reached any more, as {node: true}; or NULL. */
static int take_back(struct session *session, json_object *lost, memories_error **error)
{
    return FIRST_FAILURE(is_here(session) ? switch_off(session, true, error) : 0,
                         node_data_insist(session, "back", lost, error), start_as_before(session, lost, error));
}

static int take_phases(struct session *session, memories_error **error)
{
    int failed = 0;
    if (!pending_get(session->record, PENDING_RESTORING)) {
        AUTO_FREE char *staged = restore_path(session, RESTORE_STAGED);
        if (staged && !access(staged, F_OK)) { /* a process ended before the restore was recorded, or just after it */
            session_say(session, MEMORIES_EVENT_WARNING, "restore",
                        "removing the temporary files of an interrupted restore; that restore may not have restored "
                        "any data");
            clean_up(session);
        }
        return 0;
    }
    if (pending_is_restoring(session->record, "read"))
        return start_as_before(session, NULL, error);
    if (pending_is_restoring(session->record, "undo"))
        return take_back(session, NULL, error);
    if (pending_is_restoring(session->record, "wanted"))
        failed = prepare_wanted(session, error);
    if (!failed && pending_is_restoring(session->record, "put"))
        failed = put(session, error);
    if (!failed && pending_is_restoring(session->record, "check") && !is_here(session))
        failed = start_with_restored(session, error);
    return failed;
}

/* With a lost machine the main path does not get as far as `fill`, and `heal` waits for the end of the restore. */
static int take_back_beside_lost(struct session *session, memories_error **error)
{
    if (!pending_is_restoring(session->record, "undo"))
        return 0;
    AUTO_JSON json_object *lost = session_find_lost(session, error);
    return !lost ? MEMORIES_FAILED : json_first_entry(lost) ? take_back(session, lost, error) : 0;
}

static int begin(struct session *session, memories_error **error)
{
    return is_here(session) ? take_phases(session, error) : take_back_beside_lost(session, error);
}

/* A machine that has replaced a lost one during the restore may still be booting. */
static int await_successors(struct session *session, memories_error **error)
{
    if (!record_has_irreversible_restore(session->record))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    json_each(resources, resource)
        if (resource_node(resource) && resource_generation(resource) > 1)
            return node_data_await(session, error);
    return resources ? 0 : MEMORIES_FAILED;
}

static int fill(struct session *session, memories_error **error)
{
    if (is_here(session))
        return 0;
    return FIRST_FAILURE(await_successors(session, error), take_phases(session, error));
}

/* On this machine nothing watches whether a program ends over its files later, so the former ones stay at hand. */
static int end(struct session *session, memories_error **error)
{
    bool is_new = record_has_first_restore(session->record);
    bool sets_aside = is_here(session) && !is_new && restore_has_files(session->topology);
    int failed = sets_aside ? node_data_step(session, "set_aside", error) : 0;
    return failed ? failed : node_data_insist(session, "forget", NULL, error);
}

static int undo(struct session *session, memories_error **error)
{
    return FIRST_FAILURE(restore_enter(session, "undo", error), begin(session, error));
}

/* The machines of a new deployment get their data by a login, which must be possible. */
static int check(struct session *session, json_object *spec, const memories_backup_file *source, memories_error **error)
{
    return spec && !is_here(session) ? exec_check(session, error) : 0;
}

/* ---- For a backup ---- */

static int check_halt(struct session *session, memories_error **error)
{
    return is_here(session) ? session_require_restartable(session, error) : node_data_step(session, "look", error);
}

static int halt_nodes(struct session *session, struct way_back **way, memories_error **error)
{
    int failed = watchdog_open(session, WATCHDOG_FINISH, way, error);
    if (failed)
        return failed;
    session_say(session, MEMORIES_EVENT_PHASE, "stop", "stopping the nodes, so that their data does not change");
    return session_run_engine(session, record_resources(session->record), true, error);
}

static int halt(struct session *session, struct way_back **way, memories_error **error)
{
    if (is_here(session))
        return halt_nodes(session, way, error);
    session_say(session, MEMORIES_EVENT_PHASE, "stop", "stopping the services, so that their data does not change");
    json_object *state = restore_new_state(session, "read", NULL, NULL);
    int failed = state ? session_set_pending(session, PENDING_RESTORING, state, error) : error_no_memory(error);
    return failed ? failed : node_data_pause(session, way, error);
}

const struct restore_method restore_files = { .first_phase = "put",
                                              .check = check,
                                              .prepare = prepare,
                                              .begin = begin,
                                              .fill = fill,
                                              .end = end,
                                              .undo = undo,
                                              .check_halt = check_halt,
                                              .halt = halt };
