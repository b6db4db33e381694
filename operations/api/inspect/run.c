/* run.c - the command lines that have node/updater/runner.py run a program or a job, see memories/run.h */
#include <memories/run.h>

#include "core/base/argument.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/enter.h"
#include "operations/record/names.h"

/* For `sh -c`, with the variables of a launcher. Its argument is the runner's request. */
static const char start_runner[] =
    "cd \"$MEMORIES_CONFIGURATION/shipping/private\" && [ -S run.socket ] && "
    "exec python3 -I -S updater.py run \"$1\"; "
    "echo 'memories: the node lacks the program for this; its next update brings it' >&2; exit 125";

static int refuse_unshipped(const struct session *session, memories_error **error)
{
    error_set(error, MEMORIES_UNSUPPORTED, "%s has no application with workload.directory, release or jobs",
              session->id);
    error_hint(error, "`memories exec %s` runs a program on a node", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* name: may be NULL. */
static int require_named(const struct session *session, json_object *list, const char *noun, const char *name,
                         memories_error **error)
{
    if (!name || names_find(list, name))
        return 0;
    AUTO_JSON json_object *names = json_index(list, "name");
    AUTO_FREE char *known = names ? names_list(names) : NULL;
    error_set(error, MEMORIES_NOT_FOUND, "%s has no %s \"%s\"", session->id, noun, name);
    if (known && *known)
        error_hint(error, "it has: %s", known);
    return MEMORIES_NOT_FOUND;
}

static int check(const struct session *session, json_object *shipment, const char *service, const char *job,
                 memories_error **error)
{
    if (!shipment || shipment_stand_in(shipment) || !json_get(record_config(session->record), "workload"))
        return refuse_unshipped(session, error);
    int failed = require_named(session, json_get(shipment, "services"), "service", service, error);
    return failed ? failed : require_named(session, json_get(shipment, "jobs"), "job", job, error);
}

/* New string; NULL without memory. */
static char *write_request(const struct memories_exec_options *options, const char *job)
{
    AUTO_JSON json_object *request = json_object_new_object();
    if (job)
        return json_set_string(request, "job", job) ? NULL : json_text(request);
    int failed = login_add_words(json_set_new_array(request, "command"), false, exec_words(options)) ||
                 json_set_string(request, "service", options->service) ||
                 json_set_bool(request, "terminal", options->flags & MEMORIES_EXEC_TERMINAL);
    return failed ? NULL : json_text(request);
}

static char *describe(memories_context *context, const char *id, struct memories_exec_options options, const char *job,
                      memories_error **error)
{
    context_begin(context);
    AUTO_SESSION struct session *session = session_find(context, id, error);
    json_object *shipment = session ? shipment_of(json_at(record_nodes(session->record), 0)) : NULL;
    if (!session || check(session, shipment, options.service, job, error))
        return NULL;
    AUTO_FREE char *request = write_request(&options, job);
    if (!request)
        return error_null(error);
    options.command = (const char *const[]){ "sh", "-c", start_runner, "sh", request, NULL };
    options.service = json_get_string(json_at(json_get(shipment, "services"), 0), "name"); /* any launcher will do */
    AUTO_JSON json_object *result = exec_describe(session, &options, EXEC_LAUNCHER_VARIABLES, error);
    if (result)
        json_object_object_del(result, "service");
    return json_result(result, error);
}

char *memories_run_command(memories_context *context, const char *id, const struct memories_exec_options *given,
                           memories_error **error)
{
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    if (argument_options(&options, sizeof options, ARGUMENT_BYTES(struct memories_exec_options, command), given,
                         "struct memories_exec_options", error) ||
        argument_flags(options.flags, MEMORIES_EXEC_INPUT | MEMORIES_EXEC_TERMINAL, error))
        return NULL;
    return describe(context, id, options, NULL, error);
}

char *memories_job_command(memories_context *context, const char *id, const char *job, memories_error **error)
{
    return argument_given(job, "job", error) ? NULL : describe(context, id, memories_exec_options_init(), job, error);
}
