/* backup_data.c - reads the data of a deployment's nodes into a backup, see backup_output.h */
#include "operations/backup/backup_output.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/child.h"
#include "core/base/json.h"
#include "operations/archive/archive.h"
#include "operations/backup/after_failure.h"
#include "operations/backup/hooks.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/node/enter.h"
#include "operations/node/node_command.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/topology_request.h"

/* How many of the files that have changed while they were read are named. */
#define CHANGES_TOLD 10
#define PROBE_MS 30000

/* ---- Data that the topology sends ---- */

static int on_archive(const char *bytes, size_t count, void *user_data)
{
    return backup_writer_add(user_data, bytes, count);
}

static int on_data(const char *node, const char *bytes, size_t count, void *user_data)
{
    return backup_writer_add(user_data, bytes, count);
}

/* Adds why the file could not be written. The plugin only hears that its data are not wanted any more. */
static int explain(struct session *session, struct backup_writer *writer, memories_error *problem,
                   memories_error **error)
{
    int failed = backup_writer_check(writer, error);
    if (!failed && atomic_load(&session->context->cancel))
        failed = error_set(error, MEMORIES_CANCELLED, "stopped on request; no backup of %s was written", session->id);
    if (!failed)
        return error_move(error, problem);
    memories_error_free(problem);
    return failed;
}

/* A topology that gets no data from its programs may name a script that prints them on a node. */
static int read_from_node(struct session *session, struct backup_output *output, memories_error **error)
{
    AUTO_JSON json_object *read = json_ref(json_get_object(output->told, "read"));
    const char *script = json_get_string(read, "script");
    if (!script)
        return 0;
    json_object_object_del(output->told, "read");
    const struct node_command command = { .node = json_get_string(read, "node"),
                                          .words = (const char *const[]){ "sh", "-c", script, NULL },
                                          .doing = "read its data",
                                          .on_output = on_archive,
                                          .user_data = output->writer };
    return node_command_run(session, &command, error);
}

/* {node: what its script has printed}, without those on which it fails. NULL without memory. */
static json_object *run_probes(struct session *session, json_object *probes)
{
    AUTO_JSON json_object *probed = json_object_new_object();
    json_each_member(probes, node, script) {
        struct buffer output = { 0 };
        const char *const words[] = { "sh", "-c", json_object_get_string(script), NULL };
        const struct node_command command = { .node = node,
                                              .words = words,
                                              .doing = "report the state of its data",
                                              .output = &output,
                                              .timeout_ms = PROBE_MS };
        int failed = node_command_run(session, &command, NULL);
        AUTO_FREE char *text = buffer_take(&output);
        if (!failed && json_set_string(probed, node, text))
            return NULL;
    }
    return STEAL(probed);
}

static int write_data(struct session *session, struct backup_output *output, memories_error **error)
{
    struct backup_writer *writer = output->writer;
    memories_error *problem = NULL;
    AUTO_JSON json_object *request = session_refreshed_request(session, "backup", error);
    if (!request)
        return MEMORIES_FAILED;
    if (output->is_final && json_set_bool(request, "final", true))
        return error_no_memory(error);
    struct call_environment environment = session_transfer_environment(session);
    environment.on_log = NULL;
    environment.on_stream = on_data;
    environment.user_data = writer;
    session_say(session, MEMORIES_EVENT_PHASE, "backup", "reading the data");
    int failed = call_document(session->topology, &environment, "backup", request, &output->told, &problem);
    json_object *probes = json_get_object(json_get(output->told, "read"), "probes");
    if (!failed && probes) {
        if (json_set_new(request, "probed", run_probes(session, probes)))
            return error_no_memory(error);
        json_object_put(STEAL(output->told));
        failed = call_document(session->topology, &environment, "backup", request, &output->told, &problem);
    }
    if (!failed)
        failed = read_from_node(session, output, &problem);
    json_each_string(json_get_array(output->told, "warnings"), warning)
        backup_output_warn(output, "%s", warning);
    return failed ? explain(session, writer, problem, error) : backup_writer_check(writer, error);
}

/* ---- Files ---- */

/* tar runs on this machine if that has the data, and else on the node. */
static int run_tar(struct session *session, const char *exclusion, json_object *changes, struct backup_writer *writer,
                   memories_error **error)
{
    bool is_here = node_data_are_here(session->provider);
    AUTO_FREE char *directory = node_data_directory(session, error);
    if (!directory)
        return MEMORIES_FAILED;
    const struct archive_command command = archive_command("-", directory, exclusion);
    AUTO_LOGIN struct login login = { 0 };
    if (!is_here && login_open(&login, session, &(struct node_command){ .words = command.words }, error))
        return MEMORIES_FAILED;
    const struct child tar = { is_here ? command.words : login.arguments, .on_output = on_archive, .user_data = writer,
                               .cancel = &session->context->cancel, .has_own_environment = is_here };
    return archive_make(&tar, login.exit_code, changes, error);
}

static void warn_of_changes(struct backup_output *output, json_object *changes)
{
    struct buffer text = { 0 };
    for (size_t i = 0; i < json_count(changes) && i < CHANGES_TOLD; i++)
        buffer_printf(&text, "%s%s", i ? "; " : "", json_string_at(changes, i));
    AUTO_FREE char *files = buffer_take(&text);
    if (json_count(changes))
        backup_output_warn(output,
                           "some files still changed after workload.backup.before had run, so their copies may be "
                           "unusable: %s%s",
                           files ? files : "?", json_count(changes) > CHANGES_TOLD ? "; and more" : "");
}

/* is_used: the workload is running and uses its data. */
static int archive(struct session *session, bool is_used, struct backup_output *output, memories_error **error)
{
    memories_error *problem = NULL;
    AUTO_JSON json_object *changes = is_used ? json_object_new_array() : NULL;
    const char *cache = json_get_string(record_own_program(session->record), "cache");
    const char *left_out = is_used ? hooks_left_out(session) : cache;
    AUTO_FREE char *exclusion = left_out ? text_format("--exclude=./%s", left_out) : NULL;
    if (left_out && !exclusion)
        return error_no_memory(error);
    session_say(session, MEMORIES_EVENT_PHASE, "backup", "reading the data");
    if (run_tar(session, exclusion, changes, output->writer, &problem))
        return explain(session, output->writer, problem, error);
    warn_of_changes(output, changes);
    return 0;
}

/* ---- All of it ---- */

int backup_data_read(struct session *session, struct way_back *way, struct backup_output *output,
                     memories_error **error)
{
    bool are_files = restore_has_files(session->topology) && !restore_is_live(session->topology);
    int failed = are_files ? archive(session, false, output, error) : write_data(session, output, error);
    return FIRST_FAILURE(failed, way_back_confirm(way, error), backup_output_complete(output, error));
}

/* A node that was never set up to its end may lack the workload's commands. */
static int begin_holding(struct session *session, const char *status, struct way_back **way, memories_error **error)
{
    memories_error *problem = NULL;
    int failed = hooks_begin(session, way, &problem);
    if (failed == MEMORIES_FAILED && !strcmp(status, "deploying")) {
        error_set(error, failed, "%s may not be ready for a backup: its deployment was interrupted before it finished",
                  session->id);
        error_hint(error, "finish the deployment with: memories resume %s", session->id);
    }
    if (failed)
        error_chain(error, problem);
    return failed;
}

int backup_data_read_held(struct session *session, struct backup_output *output, memories_error **error)
{
    AUTO_FREE char *status = strdup(record_status(session->record));
    if (!status)
        return error_no_memory(error);

    bool keeps_failure = text_equals(status, "failed") && session->context->purpose.remark;
    int failed = keeps_failure ? after_failure_record(session, "updating", error)
                               : session_set_goal(session, NULL, "updating", error);
    if (failed)
        return failed;

    struct way_back *way = NULL;
    failed = FIRST_FAILURE(begin_holding(session, status, &way, error),
                           backup_lineage_ask_held(&output->lineage, session, error),
                           archive(session, true, output, error), way_back_confirm(way, error));
    /* the workload must go on, even if the caller has cancelled the backup */
    if (!session_has_lost_lease(session))
        context_hold_cancel(session->context);
    memories_error *problem = NULL;
    int unended = FIRST_FAILURE(hooks_end(session, way, &problem), session_settle(session, status, &problem));
    context_release_cancel(session->context);
    if (!failed)
        failed = backup_output_complete(output, error);
    if (unended)
        error_chain(error, problem);
    return failed ? failed : unended;
}
