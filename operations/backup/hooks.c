/* hooks.c - the commands of a workload around a backup, see hooks.h */
#include "operations/backup/hooks.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/child.h"
#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/node/enter.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/recording.h"

#define TIMEOUT_S 300
/* How many seconds `after` may wait for `before` to end, see run_alone. */
#define ALONE_S 20

static json_object *hooks_of(const struct session *session)
{
    return json_get_object(record_spec(session->record), "backup");
}

static int64_t timeout_s_of(const struct session *session)
{
    return json_get_int(hooks_of(session), "timeout_s", TIMEOUT_S);
}

bool hooks_are_given(const struct session *session)
{
    return hooks_of(session) && (session->provider->ops.provider.enter || !hooks_left_out(session));
}

const char *hooks_left_out(const struct session *session)
{
    return json_get_string(hooks_of(session), "left_out");
}

/* ---- On the node ---- */

/* A lost connection does not stop the commands that were started through it. So `before` gets a mark, by which `after`
 * finds it: an argument of the shell that waits for its end, and an environment variable of everything that it starts.
 * Two state directories on one machine can have the same id, so the mark also has the time of creation. */
#define MARK "memories_hold_%" PRId64 "="
static const char run_marked[] = "export \"$0\"; \"$@\"; exit $?";

/* `before`, with all its processes, has to end before `after` begins: this waits as long as the shell with the mark
 * exists. Processes that `before` leaves running after its own end are left to `after`. */
static const char run_alone[] =
    "marked() { printf %s \"$mark$0\" | grep -lszxF -f - \"$@\" | cut -d / -f 3 | sort -u; }\n"
    "tries=0\n"
    "while [ $tries != 0 ] || [ \"$(marked /proc/[0-9]*/cmdline)\" ]; do\n"
    "    left=$(marked /proc/[0-9]*/cmdline /proc/[0-9]*/environ)\n"
    "    [ \"$left\" ] || break\n"
    "    case $tries in\n"
    "    0) kill $left 2>/dev/null ;;\n"
    "    50) kill -KILL $left 2>/dev/null ;;\n"
    "    100) echo \"the command before the backup does not end: processes\" $left >&2; exit 1 ;;\n"
    "    esac\n"
    "    tries=$((tries + 1))\n"
    "    sleep 0.1\n"
    "done\n"
    "exec \"$@\"\n";

/* As the way back, `after` has no standard output: that carries the answers to the signs of life. Archivers up to
 * 1.1 recognize this shell by the text "await_operator;". */
static const char run_when_due[] = "shift; await_operator; exec >&2 </dev/null\n";
/* That shell's first argument, by which the archiver sees that a backup is running (node/archiver/files.py). */
#define BACKUP_MARK "memories_backup=%s"

enum hook { HOOK_BEFORE, HOOK_AFTER, HOOK_AFTER_WHEN_DUE };

/* The command line for the node. Without a command, `after` only waits for the end of `before`. NULL without memory. */
static json_object *prepare(const struct session *session, enum hook hook, json_object *command)
{
    bool is_before = hook == HOOK_BEFORE, is_way_back = hook == HOOK_AFTER_WHEN_DUE;
    AUTO_JSON json_object *words = json_object_new_array();
    const char *prefix = SHORT_TEXT(64, MARK, record_created_at_ms(session->record));
    AUTO_FREE char *mark = text_format("%s%s", is_before ? prefix : "", session->id);
    AUTO_FREE char *script = text_format("%s%smark=%s\n%s", is_way_back ? script_way_back : "",
                                         is_way_back ? run_when_due : "", prefix, is_before ? run_marked : run_alone);
    const char *as_root = exec_root_script(session->record);
    const char *const start[] = { "/bin/sh", "-c", as_root, "memories", "sh", "-c", script, mark, NULL };
    if (!words || !mark || !script || login_add_words(words, false, start))
        return NULL;
    if (is_way_back && json_add_format(words, BACKUP_MARK, session->id))
        return NULL;

    int failed = json_count(command) ? json_add_all(words, command) : json_add_string(words, "true");
    return failed ? NULL : STEAL(words);
}

/* ---- Running them ---- */

static int explain_connection(const struct session *session, const char *which, const struct child_result *result,
                              memories_error **error)
{
    error_set(error, MEMORIES_TRANSIENT, "memories can't log in to %s to run the workload's hook command %s a backup",
              session->id, which);
    error_output(error, "%s", result->words);
    error_hint(error, "when `memories exec %s -- true` works, resume the workload with: memories resume %s",
               session->id, session->id);
    return MEMORIES_TRANSIENT;
}

/* has_ended: whether the command has run to its end on the node, successfully or not. */
static int judge(const struct session *session, const char *which, const struct child_result *result, bool *has_ended,
                 memories_error **error)
{
    *has_ended = result->end == CHILD_WELL || result->end == CHILD_FAILED;
    if (result->end == CHILD_WELL)
        return 0;
    if (result->end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request");
    bool is_late = result->end == CHILD_LATE;
    if (is_late)
        error_set(error, MEMORIES_TIMEOUT, "the workload's hook command %s a backup did not finish within %lld s",
                  which, (long long)timeout_s_of(session));
    else
        error_set(error, MEMORIES_FAILED, "the workload's hook command %s a backup failed: %s", which, result->how);
    error_where(error, "config.workload.backup.%s", which);
    error_output(error, "%s", result->words);
    error_hint(error, "test the command with: memories exec %s -- COMMAND", session->id);
    return is_late ? MEMORIES_TIMEOUT : MEMORIES_FAILED;
}

static int run(struct session *session, const char *which, bool *has_ended, memories_error **error)
{
    json_object *hooks = hooks_of(session), *command = json_get_array(hooks, which);
    int64_t timeout_s = timeout_s_of(session);
    bool is_before = !strcmp(which, "before");
    *has_ended = false;
    if (is_before && !command)
        return 0;
    AUTO_JSON json_object *prepared = prepare(session, is_before ? HOOK_BEFORE : HOOK_AFTER, command);
    AUTO_FREE const char **words = prepared ? child_arguments(prepared) : NULL;
    AUTO_LOGIN struct login login = { 0 };
    const struct node_command asked = { .words = words, .service = json_get_string(hooks, "service") };
    if (!words || login_open(&login, session, &asked, error))
        return words ? MEMORIES_FAILED : error_no_memory(error);
    const struct child child = { .arguments = login.arguments,
                                 .cancel = &session->context->cancel,
                                 .timeout_ms = (timeout_s + (is_before ? 0 : ALONE_S)) * 1000,
                                 .is_unattended = is_before /* or it could begin after the way back has ended */ };
    struct child_result result;
    session_say(session, MEMORIES_EVENT_PHASE, "backup",
                is_before ? "running the workload's command that prepares its data for the backup"
                          : "resuming the workload");
    int failed = child_run(&child, &result);
    if (failed)
        return error_set_errno(error, failed, "can't run %s", child.arguments[0]);
    filter_text(session, result.words);
    if (result.end != CHILD_STOPPED && login_has_failed(&login, &result))
        return explain_connection(session, which, &result, error);
    return judge(session, which, &result, has_ended, error);
}

static int open_way_back(struct session *session, struct way_back **way, memories_error **error)
{
    json_object *hooks = hooks_of(session), *command = json_get_array(hooks, "after");
    if (!json_count(command))
        return 0;
    AUTO_JSON json_object *prepared = prepare(session, HOOK_AFTER_WHEN_DUE, command);
    AUTO_FREE const char **words = prepared ? child_arguments(prepared) : NULL;
    const struct node_command asked = { .words = words,
                                        .service = json_get_string(hooks, "service"),
                                        .doing = "prepare the hook command that the workload runs after a backup" };
    return words ? way_back_open(session, &asked, way, error) : error_no_memory(error);
}

int hooks_begin(struct session *session, struct way_back **way, memories_error **error)
{
    bool has_ended;
    json_object *yes = json_object_new_boolean(true);
    return FIRST_FAILURE(yes ? session_set_pending(session, PENDING_HELD, yes, error) : error_no_memory(error),
                         open_way_back(session, way, error), run(session, "before", &has_ended, error));
}

/* By the way back, and by a new login if that is lost. */
static int run_after(struct session *session, struct way_back *way, bool *has_ended, memories_error **error)
{
    struct child_result result;
    if (way)
        session_say(session, MEMORIES_EVENT_PHASE, "backup", "resuming the workload");
    if (!way_back_take(way, (timeout_s_of(session) + ALONE_S) * 1000, &result))
        return run(session, "after", has_ended, error);
    return judge(session, "after", &result, has_ended, error);
}

int hooks_end(struct session *session, struct way_back *way, memories_error **error)
{
    if (!way && !pending_get(session->record, PENDING_HELD))
        return 0;
    bool has_ended;
    int failed = run_after(session, way, &has_ended, error);
    memories_error *problem = NULL;
    /* If this can't be recorded, `after` is run once more later. */
    int unnoted = has_ended ? session_set_pending(session, PENDING_HELD, NULL, &problem) : 0;
    if (!problem)
        return failed;
    error_chain(error, problem);
    return failed ? failed : unnoted;
}

int hooks_catch_up(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (hooks_end(session, NULL, &problem))
        session_say(session, MEMORIES_EVENT_PHASE, "backup", memories_error_message(problem));
    return 0;
}
