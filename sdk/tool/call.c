/* call.c - the command call: runs one slot of a plugin by hand, and prints its answer */
#include "sdk/tool/call.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/terminal/screen.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "core/loader/schemas.h"
#include "core/loader/slot.h"
#include "operations/context/answers.h"
#include "operations/pki/pki.h"
#include "sdk/check/driver/driver.h"
#include "sdk/check/rehearsal.h"
#include "sdk/check/run.h"
#include "sdk/tool/tool.h"

#define REQUEST_BYTES_MAX (64u << 20)
#define PLANNING_TIMEOUT_MS 60000

static atomic_int interruption; /* the signal, or 0 */
static atomic_bool has_streamed;

/* ---- The host's services ----------------------------------------------------------------------------------------- */

static void on_signal(int number)
{
    interruption = number;
}

/* The first signal cancels the call, and the second one ends the program. */
static void catch_signals(void)
{
    const struct sigaction action = { .sa_handler = on_signal, .sa_flags = SA_RESETHAND | SA_RESTART };
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
}

static void on_log(const char *plugin, int32_t level, const char *text, void *unused)
{
    text_format_line(stderr, "", "%s: %s%s", plugin, level == MEMORIES_LOG_WARNING ? "warning: " : "", text);
}

static void on_progress(size_t index, const char *text, void *unused)
{
    text_format_line(stderr, "", "operation %zu: %s", index, text);
}

static int on_stream(const char *node, const char *bytes, size_t count, void *unused)
{
    has_streamed = true;
    return fwrite(bytes, 1, count, stdout) != count || fflush(stdout);
}

/* Invented nodes have loopback addresses, at which a real service of this machine may listen. So their requests go to a
 * proxy that can't exist. */
struct dead_end {
    struct http_router router;
    const struct caller *caller;
};

static int choose_route(struct http_router *router, const char *address, enum http_manner manner, char **proxy,
                        memories_error **error)
{
    const struct caller *caller = ((struct dead_end *)router)->caller;
    if (json_get(caller->given, "nodes") || !text_begins_with(address, "127."))
        return 0;

    *proxy = strdup("socks5h://localhost/dev/null/none");
    return *proxy ? 0 : error_no_memory(error);
}

static void await_route(struct http_router *router, const char *address, const atomic_int *cancel)
{
}

static char *explain_route(struct http_router *router, const char *address, int port, int *error_number)
{
    return strdup("the request has no field `nodes`, so the call uses a placeholder node, which can't be "
                  "reached");
}

/* ---- The command line -------------------------------------------------------------------------------------------- */

static json_object *read_given(const struct tool_request *request, memories_error **error)
{
    const char *text = request->values[TOOL_OPTION_REQUEST];
    size_t bytes;
    AUTO_FREE char *input = NULL;
    if (!text && !isatty(STDIN_FILENO) && !(text = input = file_read("-", REQUEST_BYTES_MAX, &bytes, error)))
        return NULL;
    if (!text || !text[strspn(text, " \t\r\n")])
        text = "{}";

    AUTO_JSON json_object *given = json_parse(text, "the request", error);
    if (json_object_is_type(given, json_type_object))
        return STEAL(given);

    error_set(error, MEMORIES_INVALID, "the request is not a JSON object");
    error_hint(error, "pass an object with the fields that differ from the defaults; --print-request shows the "
                      "defaults");
    return NULL;
}

/* Plugins make names of files from the id. */
static int read_deployment(struct caller *caller, memories_error **error)
{
    json_object *instance = json_get(caller->given, "instance");
    const char *otherwise = json_get_string_or(instance, "deployment", CHECK_PLANNED_DEPLOYMENT);
    const char *id = json_get_string_or(caller->given, "deployment", otherwise);
    caller->deployment = id;
    if (*id && !id[strspn(id, "abcdefghijklmnopqrstuvwxyz0123456789_-")])
        return 0;

    return error_with_hint(error, MEMORIES_INVALID, "use lower-case letters, digits, - and _",
                           "`deployment` in the request: \"%s\" is not a valid deployment id", id);
}

static bool is_callable(const struct plugin *plugin, const struct slot *slot)
{
    return slot_is_filled(plugin, slot) && slot->shape != INVOCATION_INIT && slot->shape != INVOCATION_CLOSE;
}

static int require_slot(const struct plugin *plugin, const char *name, memories_error **error)
{
    const struct slot *slot = slot_find(plugin->kind, name);
    if (caller_is_driver_function(plugin, name) || (slot && is_callable(plugin, slot)))
        return 0;

    if (driver_is(plugin))
        return error_with_hint(error, MEMORIES_INVALID,
                               "use one of the functions `create`, `list`, `delete` or `power`",
                               "%s has no function \"%s\"", plugin->name, name);

    AUTO_JSON json_object *names = json_object_new_array();
    for (size_t i = 0; i < loader_slot_count; i++)
        if (is_callable(plugin, &loader_slots[i]))
            json_add_string(names, loader_slots[i].name);

    AUTO_FREE char *list = json_join(names, NULL, ", ", SIZE_MAX);
    error_set(error, MEMORIES_INVALID, "%s has no slot \"%s\" that can be called", plugin->name, name);
    error_hint(error, "use one of these: %s", list ? list : "");
    return MEMORIES_INVALID;
}

/* The default spec of a check has three nodes. One is enough here, and may cost money. */
static int read_subject(struct check_subject *subject, const struct tool_request *request, memories_error **error)
{
    const struct check_options options = { .config_file = request->values[TOOL_OPTION_CONFIG],
                                           .plugin_path = request->values[TOOL_OPTION_PLUGIN_PATH],
                                           .timeout_ms = PLANNING_TIMEOUT_MS };
    int failed = subject_read(subject, &options, error);
    if (failed || !json_says(subject->spec, "topology", "check"))
        return failed;

    json_replace(&subject->spec, rehearsal_spec_with(subject->spec, (const char *[]){ "node1", NULL }));
    return subject->spec ? 0 : error_no_memory(error);
}

/* An absolute path. New string; NULL with an error. */
static char *make_state_dir(const char *given, memories_error **error)
{
    const char *temporary = text_of_variable("TMPDIR");
    AUTO_FREE char *path =
        given ? strdup(given) : text_format("%s/memories-call-XXXXXX", temporary ? temporary : "/tmp");
    if (!path)
        return error_null(error);
    if (given && directory_make(path, 0700, error))
        return NULL;

    char *absolute = given || mkdtemp(path) ? realpath(path, NULL) : NULL;
    if (!absolute)
        error_set_errno(error, errno, "can't create the state directory %s", path);
    return absolute;
}

/* ---- The call ---------------------------------------------------------------------------------------------------- */

/* These return what is printed, as a new reference. It may come with an error. */
static json_object *call_with_document(struct caller *caller, bool only_request, memories_error **error)
{
    AUTO_JSON json_object *request = caller_request(caller, error);
    if (!request || only_request)
        return STEAL(request);
    if (caller_make_secrets(caller, error))
        return NULL;

    json_object *result = NULL;
    call_instance_report(caller->plugin, &caller->environment, caller->slot, caller->instance, request, &result, error);
    if (result)
        answers_warn(caller->plugin, &caller->environment, caller->slot, request, result);
    return result;
}

static json_object *call_with_instance(struct caller *caller, enum invocation_shape shape, bool only_request,
                                       memories_error **error)
{
    AUTO_JSON json_object *opening = caller_open_request(caller, error);
    if (!opening || (shape == INVOCATION_OPEN && only_request))
        return STEAL(opening);

    memories_error *problem = NULL;
    if (call_open(caller->plugin, &caller->environment, opening, &caller->instance, &problem)) {
        if (shape == INVOCATION_OPEN)
            error_move(error, problem);
        else
            caller_blame(caller, "open", problem, error);
        return NULL;
    }

    json_object *result = NULL;
    if (caller_is_driver_function(caller->plugin, caller->slot))
        result = caller_driver_function(caller, only_request, error);
    else if (shape == INVOCATION_BATCH)
        result = caller_batch(caller, only_request, error);
    else if (shape != INVOCATION_OPEN)
        result = call_with_document(caller, only_request, error);

    call_close(caller->plugin, caller->instance);
    return result;
}

static json_object *call_slot(struct caller *caller, bool only_request, memories_error **error)
{
    if (caller_is_driver_function(caller->plugin, caller->slot))
        return call_with_instance(caller, INVOCATION_INSTANCE_DOCUMENT, only_request, error);

    enum invocation_shape shape = slot_find(caller->plugin->kind, caller->slot)->shape;
    if (shape == INVOCATION_DESCRIBE)
        return only_request ? json_object_new_object() : json_copy(caller->plugin->description);
    if (shape == INVOCATION_DOCUMENT)
        return call_with_document(caller, only_request, error);
    return call_with_instance(caller, shape, only_request, error);
}

static json_object *call_in_environment(struct caller *caller, bool only_request, memories_error **error)
{
    struct dead_end dead_end = { { choose_route, await_route, explain_route }, caller };
    caller->environment = (struct call_environment){ .deployment = caller->deployment,
                                                     .cancel = &interruption,
                                                     .http = http_client_new(error),
                                                     .router = &dead_end.router,
                                                     .on_log = on_log,
                                                     .on_progress = on_progress,
                                                     .on_stream = on_stream };
    if (!caller->environment.http)
        return NULL;

    catch_signals();
    json_object *result = call_slot(caller, only_request, error);

    http_client_free(caller->environment.http);
    secrets_free(caller->environment.secrets);
    return result;
}

/* There is no context here, so a copy of the plugin gets schemas of its own. */
static json_object *load_and_call(struct caller *caller, const struct tool_request *request, memories_error **error)
{
    const struct plugin *loaded = loader_open_file(caller->subject.file, NULL, error);
    if (!loaded || require_slot(loaded, caller->slot, error))
        return NULL;

    AUTO_FREE char *state_dir = make_state_dir(request->values[TOOL_OPTION_STATE_DIR], error);
    if (!state_dir)
        return NULL;

    struct known_schema *schemas = NULL;
    struct plugin plugin = *loaded;
    plugin.schemas = &schemas;
    caller->plugin = &plugin;
    caller->subject.state_dir = state_dir;
    json_object *result = call_in_environment(caller, tool_has(request, TOOL_OPTION_PRINT_REQUEST), error);

    schemas_free(schemas);
    if (!tool_has(request, TOOL_OPTION_STATE_DIR))
        directory_remove(state_dir, NULL);
    return result;
}

static void caller_clear(struct caller *caller)
{
    json_object_put(caller->given);
    json_object_put(caller->subject.config);
    json_object_put(caller->subject.spec);
    json_object_put(caller->spec);
    json_object_put(caller->choices);
    json_object_put(caller->resources);
    json_object_put(caller->outputs);
}

/* A log or a backup has standard output to itself. */
static int print_result(const struct tool_request *request, json_object *result)
{
    if (!has_streamed)
        return tool_print_json(request, result);

    fprintf(stderr, "%s\n", json_object_to_json_string_ext(result, JSON_C_TO_STRING_NOSLASHESCAPE));
    return TOOL_OK;
}

static int run(struct caller *caller, const struct tool_request *request)
{
    memories_error *error = NULL;
    caller->given = read_given(request, &error);
    if (!caller->given || read_deployment(caller, &error) || read_subject(&caller->subject, request, &error)) {
        tool_report(request, error);
        return TOOL_USAGE;
    }

    AUTO_JSON json_object *result = load_and_call(caller, request, &error);

    int code = result ? print_result(request, result) : TOOL_OK;
    if (error)
        code = tool_report(request, error);
    return interruption ? 128 + interruption : code;
}

int tool_call(const struct tool_request *request)
{
    AUTO_FREE char *file = check_locate(request->arguments[0]);
    if (!file) {
        memories_error *error = NULL;
        error_set_errno(&error, errno, "can't call %s", request->arguments[0]);
        error_hint(&error, "`call` requires the path of a plugin file; `memories-plugin doctor NAME` shows the path");
        return tool_report(request, error);
    }

    struct caller caller = { .slot = request->arguments[1], .subject.file = file, .outputs = json_object_new_object() };
    int code = caller.outputs ? run(&caller, request) : tool_report_no_memory(request);
    caller_clear(&caller);
    return code;
}
