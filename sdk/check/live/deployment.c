/* deployment.c - what the live cases share: the library's context, waiting, and the author's marks; see live.h */
#include "sdk/check/live/live.h"

#include <stdio.h>
#include <string.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/base/variadic.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/search.h"
#include "operations/session/filter.h"
#include "operations/session/topology_request.h"
#include "sdk/check/watch/probe.h"

enum { LOOK_MS = 200, COMMAND_MS = 20000, MARKS_BYTES_MAX = 16 << 20 };

/* The variables also lead a `memories` in the author's commands to this deployment, and to no other. */
static memories_context *open_context(const struct check_subject *subject, const char *first, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s:%s", first, search_path_or_default(subject->options->plugin_path));
    AUTO_FREE char *state = text_format("%s/live", subject->state_dir);
    if (!path || !state || setenv("MEMORIES_PLUGIN_PATH", path, 1) || setenv("MEMORIES_STATE_DIR", state, 1) ||
        unsetenv("MEMORIES_PROVIDER") || unsetenv("MEMORIES_STATE"))
        return error_null(error);
    memories_context *context = memories_context_new(NULL, error);
    memories_context_set_timeout(context, subject->options->timeout_ms / 1000);
    memories_context_set_busy_timeout(context, subject->options->timeout_ms / 1000);
    return context;
}

void live_run(struct check *check, const struct check_case *check_case)
{
    const struct check_options *options = check->subject->options;
    json_object *own = json_get(check->plugin->description, "live_check");
    struct live live = { .check = check,
                         .id = LIVE_NAME,
                         .write = options->write ? options->write : json_get_string(own, "write"),
                         .read = options->read ? options->read : json_get_string(own, "read"),
                         .change = options->change ? options->change : json_get_string(own, "change") };
    const char *file = check->subject->file;
    AUTO_FREE char *directory = strndup(file, (size_t)(strrchr(file, '/') - file));
    probe.is_live = true;
    live.context = directory ? open_context(check->subject, directory, &live.error) : error_null(&live.error);
    if (!live.context)
        check_fail_error(check, NULL, STEAL(live.error));
    else if (check_case->live == live_deploy || live_works(&live, "before the case"))
        check_case->live(&live);
    /* All of it ends with this process. */
}

int live_remove(int report, void *data)
{
    memories_context *context = open_context(data, "", NULL);
    memories_deployment_list *list = memories_list(context, NULL);
    int left = !list;
    for (size_t i = memories_deployment_list_count(list); i-- > 0;)
        left |= !memories_delete(context, memories_deployment_id(memories_deployment_list_at(list, i)),
                                 MEMORIES_FORGET | MEMORIES_ALLOW_DATA_LOSS, NULL);
    return left;
}

/* ---- Public calls ------------------------------------------------------------------------------------------------ */

/* The error's hint is of no use, because the deployment is deleted. */
static bool succeeded(struct live *live, const char *what)
{
    AUTO_ERROR memories_error *error = STEAL(live->error);
    AUTO_FREE char *reason = error ? error_reason(error) : NULL;
    const char *where = memories_error_where(error);
    const char *last_lines = check_is_defect(error) ? NULL : memories_error_output(error); /* or see tracebacks.c */
    if (error)
        check_fail(live->check, NULL, last_lines, "%s has failed: %s%s%s", what, where ? where : "", where ? ": " : "",
                   reason ? reason : "");
    return !live->check->failed;
}

bool live_did(struct live *live, const char *what, memories_deployment *result)
{
    bool is_running = text_equals(memories_deployment_status(result), "running");
    memories_deployment_free(result);
    json_each_member(is_running && !live_look(live) ? json_get(live->status, "data") : NULL, name, set) {
        json_each(json_get(set, "copies"), copy)
            if (json_object_object_get_ex(copy, "lineage", NULL) && !json_get(copy, "lineage") &&
                !json_get(copy, "backup_only"))
                check_fail(live->check, "converge",
                           "wait until every node has its copy of the data; otherwise, replacing the next batch of "
                           "nodes may remove the last copy",
                           "%s has finished, but %s has no copy of %s yet", what, json_get_string(copy, "node"), name);
    }
    return succeeded(live, what);
}

json_object *live_result(struct live *live, const char *what, char *json)
{
    AUTO_FREE char *text = json;
    return succeeded(live, what) ? json_parse(text, what, NULL) : NULL;
}

bool live_was_refused(struct live *live)
{
    bool was = memories_error_code(live->error) == MEMORIES_UNSUPPORTED;
    if (was) {
        check_not_applicable(live->check, live_say(live, "%s", memories_error_message(live->error)));
        memories_error_free(STEAL(live->error));
    }
    return was;
}

memories_config *live_config(struct live *live, const char *topology, const char *name, const char *text)
{
    memories_config *config =
        text ? memories_config_parse(live->context, text, strlen(text), "", &live->error)
             : memories_config_load(live->context, live->check->subject->options->config_file, &live->error);
    if (config && !memories_config_set_topology(config, topology, &live->error) &&
        !memories_config_set_provider(config, "local", &live->error) &&
        !memories_config_set_name(config, name, &live->error))
        return config;
    memories_config_free(config);
    return NULL;
}

/* ---- Conditions -------------------------------------------------------------------------------------------------- */

const char *live_say(struct live *live, const char *format, ...)
{
    VARIADIC_WRITE(live->problem, sizeof live->problem, format);
    return live->problem;
}

bool live_await(struct live *live, live_condition *condition, const char *when)
{
    int64_t deadline_ms = clock_monotonic_ms() + live->check->subject->options->timeout_ms;
    for (const char *problem; !live->check->failed && (problem = condition(live)); clock_wait(LOOK_MS, NULL))
        if (clock_monotonic_ms() > deadline_ms)
            check_fail(live->check, NULL, NULL, "%s, %s", when, problem);
    return !live->check->failed;
}

static int drop_stream(const char *node, const char *bytes, size_t count, void *user_data)
{
    return 0;
}

const char *live_look(struct live *live)
{
    struct check *check = live->check;
    AUTO_ERROR memories_error *error = NULL;
    struct session *session = session_find(live->context, live->id, &error);
    json_object *request = session ? session_refreshed_request(session, "status", &error) : NULL;
    if (!request) {
        session_free(session);
        return live_say(live, "the state of the deployment's nodes can't be read: %s", memories_error_message(error));
    }
    session_free(live->session);
    json_object_put(live->scene.real);
    live->session = session;
    live->scene =
        (struct scene){ .check = check, .deployment = session->id, .spec = json_get(request, "spec"), .real = request };
    check->environment = session->environment;
    check->environment.on_stream = drop_stream;
    json_replace(&live->status, check_call(check, check_slot("status"), NULL, request, &error));
    if (check_is_defect(error))
        check_refusal(check, "status", error);
    return error ? live_say(live, "status fails: %s", memories_error_message(error)) : NULL;
}

/* ---- Marks ------------------------------------------------------------------------------------------------------- */

static int export_variable(struct live *live, const char *name, const char *value)
{
    json_each(live->via ? json_get(live->scene.real, "nodes") : NULL, node) {
        const char *address = json_get_string(json_get(node, "outputs"), "address");
        const char *at = address ? strstr(value, address) : NULL;
        AUTO_FREE char *changed =
            at ? text_format("%.*s%s%s", (int)(at - value), value, live->via, at + strlen(address)) : NULL;
        if (changed)
            return setenv(name, changed, 1);
    }
    return setenv(name, value, 1);
}

/* Gives this process the variables of `memories env`. */
static const char *export_variables(struct live *live)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_FREE char *text = memories_environment(live->context, live->id, &error);
    AUTO_JSON json_object *environment = text ? json_parse(text, "the variables", &error) : NULL;
    json_each_member(json_get(environment, "variables"), name, value)
        if (value ? export_variable(live, name, json_object_get_string(value)) : unsetenv(name))
            return live_say(live, "the variable \"%s\" can't be set", name);
    return error ? live_say(live, "`memories env` fails: %s", memories_error_message(error)) : NULL;
}

static const char *run_command(struct live *live, const char *verb, const char *const *words)
{
    AUTO_BUFFER struct buffer output = { 0 };
    struct child_result result;
    struct memories_exec_options options = { .size = sizeof options, .service = "workload", .command = words };
    AUTO_JSON json_object *login =
        live->user ? live_result(live, "exec", memories_exec_command(live->context, live->user, &options, &live->error))
                   : NULL;
    AUTO_FREE const char **on_node = login ? child_arguments(json_get(login, "command")) : NULL;
    if (!live->user && export_variables(live))
        return live->problem;
    child_run(&(struct child){ live->user ? on_node : words, .output = &output, .output_bytes_max = MARKS_BYTES_MAX,
                               .timeout_ms = COMMAND_MS, .is_unattended = true },
              &result);
    free(live->marks);
    live->marks = buffer_take(&output);
    if (result.end == CHILD_WELL && live->marks)
        return NULL;
    return live_say(live, "the command that %s the test value fails (%s): %s", verb,
                    result.end == CHILD_LATE ? "timed out" : result.how,
                    filter_text(live->session, (char *)child_first_line(&result)));
}

const char *live_write(struct live *live)
{
    char mark[MARK_BYTES];
    snprintf(mark, sizeof mark, "mark%08x%08x", arc4random(), arc4random());
    AUTO_FREE char *assignment = text_format("MARK=%.*d%s", (int)live->padding, 0, mark);
    if (!live->write || !assignment)
        return assignment ? NULL : "the check ran out of memory";
    if (run_command(live, "writes", (const char *const[]){ "env", assignment, "sh", "-c", live->write, NULL }))
        return live->problem;
    memcpy(live->mark, mark, sizeof mark);
    return NULL;
}

const char *live_read(struct live *live)
{
    if (!live->read || !*live->mark)
        return NULL;
    if (run_command(live, "reads", (const char *const[]){ "sh", "-c", live->read, NULL }))
        return live->problem;
    return strstr(live->marks, live->mark) ? NULL : "the test value that was written can't be read back";
}
