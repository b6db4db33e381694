/* run.c - the service host->run: the commands of a plugin, on this machine and on nodes */
#include "core/loader/run.h"

#include <errno.h>
#include <string.h>

#include "common/base/mask.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"

#define TIMEOUT_MS 30000
#define OUTPUT_MAX (1u << 20)

struct job {
    const struct memories_command *command;
    struct login login;
    struct buffer output;
    bool has_streamed;     /* some output has gone to on_output */
    memories_error *error; /* why it has no exit code */
};

void login_close(struct login *login)
{
    free(login->arguments);
    json_object_put(login->answer);
}

bool login_has_failed(const struct login *login, const struct child_result *result)
{
    return login->exit_code && result->code == login->exit_code;
}

/* Certificates are public, and texts of less than 8 bytes could be found by chance. */
void run_remember_secret(struct memories_call *call, const char *text)
{
    bool is_public =
        text_begins_with(text, "-----BEGIN CERTIFICATE-") || text_begins_with(text, "-----BEGIN X509 CRL-");
    if (!is_public || strstr(text, "PRIVATE KEY"))
        mask_add_text(call->secrets = call->secrets ? call->secrets : json_object_new_array(), text, strlen(text), 8);
}

static const char *broken_rule(struct memories_call *call, const struct memories_command *command)
{
    if (!strcmp(call->slot, "describe") || !strcmp(call->slot, "plan") || !strcmp(call->slot, "lower"))
        return "although this callback must have no side effects";
    if (!command || !MEMORIES_HAS(command, memories_command, service))
        return "without a complete struct memories_command";
    if (!command->words || !*command->words)
        return "without a program";
    if (command->node ? call->plugin->kind != MEMORIES_PLUGIN_TOPOLOGY : command->service != NULL)
        return command->node ? "on a node, but only topology plugins may run commands on nodes"
                             : "for a service, without specifying the node to run the command on";
    LOCK_SCOPE(&call->lock);
    json_each_string(call->environment->hidden, secret)
        run_remember_secret(call, secret);
    bool has_secret = false;
    for (const char *const *word = command->words; *word; word++)
        has_secret |= mask_finds(call->secrets, *word);
    return has_secret ? "with a secret in its arguments; pass secrets on standard input instead" : NULL;
}

/* The nodes are those of the slot's request, so neither store nor provider is read. The call's lock is held. */
static int find_way(struct memories_call *call, struct job *job)
{
    const struct call_environment *environment = call->environment;
    const char *name = job->command->node;
    if (!call->nodes && call->invocation->request) {
        AUTO_JSON json_object *request = json_tokener_parse(call->invocation->request);
        call->nodes = json_index(json_get_array(request, "nodes"), "name");
        call->planned = json_index(json_get_array(json_get(request, "spec"), "nodes"), "name");
    }
    if (!json_get(call->nodes, name) || !environment->log_in)
        return error_set(&job->error, MEMORIES_NOT_FOUND, "there is no node \"%s\"", name);
    return environment->log_in(environment->session, json_get(call->nodes, name), json_get(call->planned, name),
                               job->command, &job->login, &job->error);
}

static bool streams(const struct memories_command *command)
{
    return MEMORIES_HAS(command, memories_command, user_data) && command->on_output;
}

static int pass_output(const char *bytes, size_t count, void *user_data)
{
    struct job *job = user_data;
    job->has_streamed = true;
    return job->command->on_output(job->command->user_data, bytes, count);
}

static struct child prepare(struct memories_call *call, const struct memories_command *command, struct job *job)
{
    *job = (struct job){ .command = command, .output = { .allocate = call_allocate, .pool = call } };
    pthread_mutex_lock(&call->lock);
    if (command->node && !call_is_cancelled(call))
        find_way(call, job);
    pthread_mutex_unlock(&call->lock);
    return (struct child){ .arguments = command->node ? job->login.arguments : command->words,
                           .given = command->input,
                           .given_bytes = command->input_bytes,
                           .on_output = streams(command) ? pass_output : NULL,
                           .user_data = job,
                           .output = streams(command) ? NULL : &job->output,
                           .output_bytes_max = command->max_output_bytes ? command->max_output_bytes : OUTPUT_MAX,
                           .cancel = call->environment->cancel,
                           .timeout_ms = command->timeout_ms ? command->timeout_ms : TIMEOUT_MS,
                           .is_unattended = true };
}

/* Sets the job's error, unless it has one or an exit code. */
static void judge(struct job *job, const struct child_result *end)
{
    const struct login *login = &job->login;
    const char *program = job->command->words[0];
    bool is_denied = (login->denied && strstr(end->words, login->denied)) ||
                     (login->untrusted && strstr(end->words, login->untrusted));
    if (end->start_error)
        error_set(&job->error, end->start_error == ENOENT ? MEMORIES_NOT_FOUND : MEMORIES_FAILED, "can't run %s: %s",
                  login->arguments ? login->arguments[0] : program, strerrordesc_np(end->start_error));
    else if (end->end == CHILD_LATE)
        error_set(&job->error, MEMORIES_TIMEOUT, "%s did not finish within its time limit", program);
    else if (end->end == CHILD_STOPPED && job->has_streamed)
        error_set(&job->error, MEMORIES_FAILED, "the caller stopped reading the output of %s", program);
    else if (end->end == CHILD_STOPPED)
        error_set(&job->error, MEMORIES_FAILED, "%s has written more than %zu bytes of output", program,
                  job->output.length);
    else if (login_has_failed(login, end))
        error_set(&job->error, is_denied ? MEMORIES_DENIED : MEMORIES_TRANSIENT, "memories can't log in to %s%s%s",
                  job->command->node, login->hint ? ": " : "", login->hint ? login->hint : "");
    else if (end->code < 0)
        error_set(&job->error, MEMORIES_FAILED, "%s ended with %s", program, end->how);
}

/* NULL without memory. */
static struct memories_command_result *result_of(struct memories_call *call, struct job *job, struct child_result *end)
{
    judge(job, end);
    struct buffer messages = { .allocate = call_allocate, .pool = call }, why = messages;
    buffer_add(&messages, end->words);
    buffer_add(&why, job->error ? memories_error_message(job->error) : "");
    struct memories_command_result result = {
        .size = sizeof result,
        .exit_code = job->error ? -1 : end->code,
        .error_code = memories_error_code(job->error),
        .reached = job->command->node ? !job->error || job->output.length || job->has_streamed : end->has_started,
        .output_bytes = (uint32_t)job->output.length,
        .output = buffer_text(&job->output),
        .messages = buffer_text(&messages),
        .error = job->error ? why.data : NULL,
    };
    void *kept = result.output && result.messages && !why.failed ? call_allocate(call, sizeof result) : NULL;
    return kept ? memcpy(kept, &result, sizeof result) : NULL;
}

int32_t host_run(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                 const struct memories_command_result **results)
{
    for (size_t i = 0; i < count; i++) {
        const char *rule = broken_rule(call, commands[i]);
        if (rule) {
            call_defect(call, "ran command %zu %s", i, rule);
            return MEMORIES_INTERNAL;
        }
    }
    AUTO_FREE struct job *jobs = calloc(count + 1, sizeof *jobs);
    AUTO_FREE struct child *children = calloc(count + 1, sizeof *children);
    AUTO_FREE struct child_result *ends = calloc(count + 1, sizeof *ends);
    if (!jobs || !children || !ends)
        return call_report_no_memory(call);
    for (size_t i = 0; i < count; i++)
        children[i] = prepare(call, commands[i], &jobs[i]);
    int64_t deadline_ms = call_deadline_ms(call);
    for (size_t i = 0; i < count; i++)
        children[i].deadline_ms = deadline_ms;
    memories_error *error = NULL;
    if (!call_check_lease(call->environment, &error))
        child_run_all(children, count, ends);
    if (call_is_cancelled(call))
        error_set(&error, MEMORIES_CANCELLED, "stopped on request");
    for (size_t i = 0; i < count; i++) {
        if (!error && !(results[i] = result_of(call, &jobs[i], &ends[i])))
            error_no_memory(&error);
        login_close(&jobs[i].login);
        memories_error_free(jobs[i].error);
    }
    return error ? call_report(call, error) : 0;
}
