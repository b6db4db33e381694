/* step.c - runs a step of node/archiver/steps.py, see step.h */
#include "operations/archiver/step.h"

#include <errno.h>
#include <paths.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "common/product/bundle.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/node_data.h"
#include "operations/bootstrap/archive_service.h"
#include "operations/node/node_command.h"
#include "operations/record/care.h"
#include "operations/session/filter.h"

#define SAID "memories: "
#define LINE_BYTES_MAX (16u << 20)

struct reading {
    struct archiver_step *step;
    struct buffer line;
    memories_error *problem;
};

/* Other lines are those of a login's scripts. */
static void take_line(struct reading *reading)
{
    struct archiver_step *step = reading->step;
    const char *line = text_make_printable(reading->line.data);
    if (*line == '{')
        step->answer = json_parse(line, "the archive's response", &reading->problem);
    else
        context_say(step->context, MEMORIES_EVENT_WARNING, step->session ? step->session->id : NULL, "archive",
                    text_after(line, SAID));
    buffer_clear(&reading->line);
}

static int read_output(const char *bytes, size_t count, void *user_data)
{
    struct reading *reading = user_data;
    struct archiver_step *step = reading->step;
    for (; count && !step->answer && !reading->problem; bytes++, count--) {
        if (reading->line.failed || reading->line.length > LINE_BYTES_MAX)
            return error_set(&reading->problem, MEMORIES_FAILED, "the archive's response is too long");
        if (*bytes != '\n')
            buffer_add_bytes(&reading->line, bytes, 1);
        else if (reading->line.length)
            take_line(reading);
    }
    return reading->problem || (step->answer && step->on_rest && step->on_rest(step, bytes, count, &reading->problem));
}

static int explain(const struct archiver_step *step, struct child_result *result, memories_error **error)
{
    static const int codes[][2] = { { EX_DATAERR, MEMORIES_INVALID },
                                    { EX_NOINPUT, MEMORIES_NOT_FOUND },
                                    { EX_UNAVAILABLE, MEMORIES_UNSUPPORTED },
                                    { EX_NOPERM, MEMORIES_DENIED } };
    char *said = strstr(step->session ? filter_text(step->session, result->words) : result->words, SAID);
    if (said) {
        said += strlen(SAID);
        said[strcspn(said, "\n")] = '\0';
        text_make_printable(said);
    }
    for (size_t i = 0; said && i < ARRAY_COUNT(codes); i++)
        if (result->code == codes[i][0])
            return error_set(error, codes[i][1], "%s", said);
    error_set(error, MEMORIES_FAILED, "%s can't use the archive at %s", step->session ? "the node" : "this machine",
              json_get_string(json_get(step->request, "access"), "to"));
    error_cause(error, "%s", said ? said : result->how);
    if (!said)
        error_output(error, "%s", result->words);
    error_hint(error, "see docs/operating/archive.md for the requirements on the archive's address and access keys");
    return MEMORIES_FAILED;
}

/* A step on this machine falls back on the bundled programs. Returns the words that precede its command, or NULL. */
static json_object *bundle_words(void)
{
    AUTO_JSON json_object *words = json_object_new_array();
    AUTO_FREE char *programs = bundle_programs();
    if (!words || !programs)
        return STEAL(words);

    const char *path = secure_getenv("PATH");
    AUTO_FREE char *ca_file = secure_getenv("SSL_CERT_FILE") ? NULL : bundle_ca_file(BUNDLE_OPENSSL_CA_FILE);
    bool failed = json_add_string(words, "env") ||
                  json_add_format(words, "PATH=%s:%s", path && *path ? path : _PATH_DEFPATH, programs) ||
                  (ca_file && json_add_format(words, "SSL_CERT_FILE=%s", ca_file));
    return failed ? NULL : STEAL(words);
}

/* Returns 0 or an errno value, as child_run does. */
static int run_here(struct child child, struct child_result *result)
{
    AUTO_JSON json_object *words = bundle_words();
    for (const char *const *word = child.arguments; words && *word; word++)
        if (json_add_string(words, *word))
            return ENOMEM;

    AUTO_FREE const char **arguments = words ? child_arguments(words) : NULL;
    child.arguments = arguments;
    return arguments ? child_run(&child, result) : ENOMEM;
}

int archiver_step_run(struct archiver_step *step, memories_error **error)
{
    if (care_put_archive_identity(step->request, step->session ? step->session->record : NULL))
        return error_no_memory(error);

    bool may_install = step->session && (!node_data_are_here(step->session->provider) ||
                                         json_says(record_config(step->session->record), "isolation", "machine"));
    struct node_command command = step->login;
    command.words = (const char *const[]){ ARCHIVE_STEP_WORDS(may_install, step->name), NULL };
    command.service = ARCHIVE_SERVICE;
    AUTO_LOGIN struct login login = { 0 };
    int failed = step->session ? login_open(&login, step->session, &command, error) : 0;
    char *request =
        failed || json_set_string(step->request, "program", script_archiver_steps) ? NULL : json_text(step->request);
    if (!request)
        return failed ? failed : error_no_memory(error);
    struct reading reading = { .step = step };
    const struct child child = { .arguments = step->session ? login.arguments : command.words,
                                 .given = request,
                                 .given_bytes = strlen(request),
                                 .on_output = read_output,
                                 .user_data = &reading,
                                 .cancel = &step->context->cancel };
    struct child_result result;
    int number = step->session ? child_run(&child, &result) : run_here(child, &result);
    text_wipe(&request);
    buffer_clear(&reading.line);
    if (number)
        return error_set_errno(error, number, "can't run %s", child.arguments[0]);
    if (reading.problem || result.end == CHILD_WELL)
        return error_move(error, reading.problem);
    if (result.end == CHILD_STOPPED)
        return error_set(error, MEMORIES_CANCELLED, "stopped on request");
    return step->session && login_has_failed(&login, &result)
               ? node_command_explain(step->session, &command, &login, &result, error)
               : explain(step, &result, error);
}
