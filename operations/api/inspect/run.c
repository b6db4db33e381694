/* run.c - runs a program on a node, or tells how: as root, in a container, or by node/updater/runner.py */
#include <errno.h>
#include <fcntl.h>

#include <memories/run.h>

#include "common/base/child.h"
#include "common/product/rules.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/enter.h"
#include "operations/record/names.h"

/* For `sh -c`, with the variables of a launcher. Its argument is the runner's request. */
static const char start_runner[] =
    "cd \"$MEMORIES_CONFIGURATION/shipping/private\" && [ -S run.socket ] && "
    "exec python3 -I -S updater.py run \"$1\"; "
    "echo 'memories: the node lacks the program for this; its next update brings it' >&2; exit 125";

/* name: may be NULL. */
static int require_named(const struct session *session, json_object *list, const char *noun, const char *name,
                         memories_error **error)
{
    if (!name || json_find(list, "name", name))
        return 0;
    AUTO_JSON json_object *names = json_index(list, "name");
    AUTO_FREE char *known = names ? names_list(names) : NULL;
    error_set(error, MEMORIES_NOT_FOUND, "%s has no %s \"%s\"", session->id, noun, name);
    if (known && *known)
        error_hint(error, "available: %s", known);
    return MEMORIES_NOT_FOUND;
}

static int check(const struct session *session, json_object *shipment, const char *service, const char *job,
                 memories_error **error)
{
    if (!shipment || shipment_stand_in(shipment) || !json_get(record_config(session->record), "workload")) {
        error_set(error, MEMORIES_UNSUPPORTED,
                  "%s has no application with `workload.directory`, `workload.release` or `workload.jobs`",
                  session->id);
        error_hint(error, "to run a program on a node, use `memories exec %s`", session->id);
        return MEMORIES_UNSUPPORTED;
    }
    json_object *owner = shipment_has_engine(shipment) ? json_get(shipment, "engine") : shipment;
    int failed = require_named(session, json_get(owner, "services"), "service", service, error);
    return failed ? failed : require_named(session, json_get(shipment, "jobs"), "job", job, error);
}

/* New string; NULL without memory. */
static char *write_request(const struct memories_exec_options *options, const char *job, bool is_in_data)
{
    AUTO_JSON json_object *request = json_object_new_object();
    if (job)
        return json_set_string(request, "job", job) ? NULL : json_text(request);
    int failed = login_add_words(json_set_new_array(request, "command"), false, exec_words(options)) ||
                 json_set_string(request, "service", options->service) ||
                 (is_in_data && json_set_bool(request, "in_data", true)) ||
                 json_set_bool(request, "terminal", options->flags & MEMORIES_EXEC_TERMINAL);
    return failed ? NULL : json_text(request);
}

/* A build's programs come first in its services' PATH, so root must not get their variables. A container's
 * command belongs in its image. */
static bool needs_account(const struct session *session, json_object *node, const char *service)
{
    json_object *launcher =
        service ? json_find(json_get(json_get(node, "bootstrap"), "services"), "name", service) : NULL;
    if (json_get_bool(launcher, "is_container", false))
        return true;
    if (!rule_applies(record_spec(session->record), RULE_EXEC_AS_SERVICE))
        return false;

    return json_get(shipment_of(node), "build") && json_get(launcher, "user") && !json_says(launcher, "user", "root") &&
           !json_get_bool(launcher, "apart", false);
}

static int read_options(struct memories_exec_options *options, const struct memories_exec_options *given,
                        memories_error **error)
{
    return argument_options(options, sizeof *options, END_OF(memories_exec_options, command), given,
                            "struct memories_exec_options", error) ||
           argument_flags(options->flags, MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL, error);
}

/* A service with the variables that start_runner needs: any launcher, or on a swarm's builder the receiver. */
static const char *choose_launcher(json_object *shipment)
{
    if (shipment_has_engine(shipment))
        return RECEIVER_SERVICE;
    return json_get_string(json_at(json_get(shipment, "services"), 0), "name");
}

/* Adds the time limit for a caller that runs the words itself. */
static char *result_text(const struct session *session, json_object *result, memories_error **error)
{
    int64_t limit_ms = session->options.timeout_ms;
    bool is_limited = result && limit_ms && later_rule_applies(record_spec(session->record), RULE_LIMIT_PROGRAMS);
    if (is_limited && json_set_int(result, "timeout_s", limit_ms / 1000))
        return error_null(error);

    return json_result(result, error);
}

static char *describe(memories_context *context, const char *id, const struct memories_exec_options *given,
                      const char *job, bool is_exec, memories_error **error)
{
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    if (read_options(&options, given, error))
        return NULL;
    context_begin(context);
    AUTO_SESSION struct session *session = session_find_partial(context, id, error);
    json_object *node = session ? json_at(record_nodes(session->record), 0) : NULL, *shipment = shipment_of(node);
    if (session && is_exec && !needs_account(session, node, options.service)) {
        AUTO_JSON json_object *result = exec_describe(session, &options, EXEC_PROGRAM_VARIABLES, error);
        return result_text(session, result, error);
    }
    if (!session || check(session, shipment, options.service, job, error))
        return NULL;
    AUTO_FREE char *request = write_request(&options, job, is_exec);
    if (!request)
        return error_null(error);
    options.command = (const char *const[]){ "sh", "-c", start_runner, "sh", request, NULL };
    if (!is_exec)
        options.service = choose_launcher(shipment);
    AUTO_JSON json_object *result = exec_describe(session, &options, EXEC_LAUNCHER_VARIABLES, error);
    if (result && !is_exec)
        json_object_object_del(result, "service");
    return result_text(session, result, error);
}

char *memories_exec_command(memories_context *context, const char *id, const struct memories_exec_options *given,
                            memories_error **error)
{
    return describe(context, id, given, NULL, true, error);
}

char *memories_run_command(memories_context *context, const char *id, const struct memories_exec_options *given,
                           memories_error **error)
{
    return describe(context, id, given, NULL, false, error);
}

char *memories_job_command(memories_context *context, const char *id, const char *job, memories_error **error)
{
    return argument_given(job, "job", error) ? NULL : describe(context, id, NULL, job, false, error);
}

/* ---- Running the words ---- */

static int pass_output(const char *bytes, size_t count, void *user_data)
{
    const struct memories_streams *streams = user_data;
    return streams->on_output && streams->on_output(STDOUT_FILENO, bytes, count, streams->user_data);
}

static int pass_messages(const char *bytes, size_t count, void *user_data)
{
    const struct memories_streams *streams = user_data;
    return streams->on_output && streams->on_output(STDERR_FILENO, bytes, count, streams->user_data);
}

static int run_words(memories_context *context, json_object *way, bool shares_input, struct memories_streams *streams,
                     memories_error **error)
{
    AUTO_FREE const char **words = way ? child_arguments(json_get_array(way, "command")) : NULL;
    if (!words)
        return error_no_memory(error);
    AUTO_FD int input = shares_input ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1) : -1;
    if (shares_input && input < 0)
        return error_set_errno(error, errno, "can't forward standard input");
    const struct child child = { .arguments = words,
                                 .input = shares_input ? input : 0,
                                 .given = streams->input,
                                 .given_bytes = streams->input_bytes,
                                 .on_output = pass_output,
                                 .on_messages = pass_messages,
                                 .user_data = streams,
                                 .cancel = &context->cancel,
                                 .timeout_ms = context->patience_ms,
                                 .is_unattended = true };
    struct child_result result;
    if (child_run(&child, &result))
        return error_set_errno(error, result.start_error, "can't run %s on this machine", words[0]);
    if (result.end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request");
    if (result.end == CHILD_LATE)
        return error_set(error, MEMORIES_TIMEOUT, "the program did not exit within the time limit");
    if (result.code < 0 && !result.signal)
        return error_set(error, MEMORIES_FAILED, "the exit code is unknown: this process ignores SIGCHLD");
    return result.signal ? 128 + result.signal : result.code;
}

static int run(memories_context *context, const char *id, const struct memories_exec_options *given, const char *job,
               bool is_exec, const struct memories_streams *given_streams, memories_error **error)
{
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    struct memories_streams streams = MEMORIES_STREAMS_INIT;
    if (read_options(&options, given, error) ||
        argument_options(&streams, sizeof streams, END_OF(memories_streams, user_data), given_streams,
                         "struct memories_streams", error) ||
        argument_flags(streams.flags, 0, error) ||
        (streams.input_bytes && argument_given(streams.input, "input", error)))
        return MEMORIES_INVALID;
    bool shares_input = options.flags & MEMORIES_EXEC_INPUT;
    if (options.flags & MEMORIES_EXEC_TERMINAL)
        return error_with_hint(error, MEMORIES_INVALID,
                               "get the program's command line from the library instead, for example with "
                               "memories_exec_command(), and run that command line in your terminal",
                               "MEMORIES_EXEC_TERMINAL: the library can't run a program in a terminal");
    if (streams.input && (job || shares_input))
        return error_set(error, MEMORIES_INVALID, "`input` can't be given %s",
                         job ? "to a job" : "with MEMORIES_EXEC_INPUT");
    options.flags |= streams.input ? MEMORIES_EXEC_INPUT : 0;
    memories_error *problem = NULL;
    AUTO_FREE char *text = describe(context, id, &options, job, is_exec, &problem);
    AUTO_JSON json_object *way = text ? json_tokener_parse(text) : NULL;
    return text ? run_words(context, way, shares_input, &streams, error) : error_move(error, problem);
}

int memories_exec(memories_context *context, const char *id, const struct memories_exec_options *options,
                  const struct memories_streams *streams, memories_error **error)
{
    return run(context, id, options, NULL, true, streams, error);
}

int memories_run(memories_context *context, const char *id, const struct memories_exec_options *options,
                 const struct memories_streams *streams, memories_error **error)
{
    return run(context, id, options, NULL, false, streams, error);
}

int memories_run_job(memories_context *context, const char *id, const char *job, const struct memories_streams *streams,
                     memories_error **error)
{
    return argument_given(job, "job", error) ? MEMORIES_INVALID : run(context, id, NULL, job, false, streams, error);
}
