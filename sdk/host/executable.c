/* executable.c - the slots of a plugin that is a program, see executable.h */
#include "sdk/host/executable.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>

#include <memories/kit/call.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/product/installation.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/call_object.h"
#include "core/loader/descriptor.h"
#include "core/loader/open.h"
#include "core/loader/slot.h"
#include "core/validator/schema.h"
#include "sdk/host/traceback.h"

enum {
    LINE_BYTES_MAX = 96 << 20, /* the largest document, or a body of that size in base64 */
    LOAD_SILENCE_MS = 20000,   /* how long `query` and `describe` may say nothing */
    SILENCE_MS = 300000,       /* the same for other slots */
    CANCEL_GRACE_MS = 2000,    /* how long a program that does not ask may outlast its cancellation */
    READER_WAIT_MS = 20,       /* for room in the program's input, before its output is read again */
};

#define PROTOCOL_HINT "see docs/sdk/plugins-any-language.md for what a plugin must read and print"

extern const char schema_messages[];

static struct plugin plugin;
static json_object *own_slots; /* the names that the program has given */
static struct schema *messages;
static json_object *description; /* NULL until this process has served `describe` */

/* New reference; NULL if it is no message. */
static json_object *parse_message(const char *line, memories_error **error)
{
    static pthread_mutex_t schema_lock = PTHREAD_MUTEX_INITIALIZER;
    AUTO_JSON json_object *message = json_parse(line, "a line of the plugin's standard output", error);
    LOCK_SCOPE(&schema_lock);
    return schema_require(messages, message, "message", error) ? NULL : STEAL(message);
}

/* ---- One run of the program -------------------------------------------------------------------------------------- */

struct dialogue {
    struct memories_call *call;
    const char *name;    /* of the slot, or of a driver's function */
    const char *request; /* NULL for `describe` and batches */
    int input;           /* the program's; it never blocks, because the program may be writing instead */
    struct buffer unsent, line;
    struct traceback *traceback;
    int64_t heard_ms, wanted_ms; /* when the program last spoke, and the call was last seen not to be cancelled */
    atomic_int code;             /* of the call; any but 0 ends the program */
};

static void send_pending(struct dialogue *dialogue)
{
    struct pollfd room = { .fd = dialogue->input, .events = POLLOUT };
    size_t sent = 0;
    while (sent < dialogue->unsent.length && poll(&room, 1, READER_WAIT_MS) > 0) {
        ssize_t count = write(room.fd, dialogue->unsent.data + sent, dialogue->unsent.length - sent);
        if (count < 0)
            break;
        sent += (size_t)count;
    }
    if (sent)
        buffer_drop(&dialogue->unsent, sent);
}

static int32_t send_line(struct dialogue *dialogue, json_object *document)
{
    AUTO_FREE char *text = json_text(document);
    buffer_printf(&dialogue->unsent, "%s\n", text ? text : "");
    if (!text || dialogue->unsent.failed)
        return plugin_no_memory(dialogue->call);
    send_pending(dialogue);
    return MEMORIES_OK;
}

const char *executable_path(void)
{
    return plugin.path;
}

/* The core turns the cause of such an error into its output, which is shown and never recorded. */
static int32_t fail_with_traceback(const struct dialogue *dialogue, const char *what, const char *detail,
                                   const char *traceback)
{
    struct memories_call *call = dialogue->call;
    const struct memories_error_detail failure = {
        .size = sizeof failure,
        .code = MEMORIES_INTERNAL,
        .message =
            plugin_format(call, "the plugin %s %s is defective: slot %s %s%s%.310s", plugin_kind_name(plugin.kind),
                          plugin.name, dialogue->name, what, *detail ? ": " : "", detail),
        .where = plugin.path,
        .cause = traceback,
        .hint = PROTOCOL_HINT,
    };
    return failure.message ? plugin_host->fail(call, &failure) : plugin_no_memory(call);
}

static int32_t fail_defective(const struct dialogue *dialogue, const char *what, const char *detail)
{
    return fail_with_traceback(dialogue, what, detail, NULL);
}

/* Keeps what tells the secrets in a later traceback. `describe` is served before any other slot. */
static void note_secrets(struct dialogue *dialogue, json_object *message, json_object *answer)
{
    if (json_get(message, "secret") && answer)
        traceback_hide(dialogue->traceback, json_object_get_string(answer));
    if (json_get(message, "result") && text_equals(dialogue->call->slot, "describe") && !description)
        description = json_ref(json_get(message, "result"));
}

static int32_t serve_line(struct dialogue *dialogue, const char *line)
{
    struct memories_call *call = dialogue->call;
    AUTO_ERROR memories_error *misfit = NULL;
    AUTO_JSON json_object *answer = NULL;
    AUTO_JSON json_object *message = parse_message(line, &misfit);
    if (!message) {
        const char *where = memories_error_where(misfit);
        const char *what = plugin_format(call, "printed an invalid %s", where ? where : "message");
        return what ? fail_defective(dialogue, what, memories_error_message(misfit)) : plugin_no_memory(call);
    }
    const char *service = lh_entry_k(json_first_entry(message));
    int32_t code = text_equals(service, "spec") && text_equals(call->slot, "plan")
                       ? executable_plan(call, dialogue->request, plugin.name, json_get(message, service))
                       : executable_serve(call, service, json_get(message, service), &answer);
    note_secrets(dialogue, message, answer);
    if (answer && dialogue->unsent.length > LINE_BYTES_MAX)
        return fail_defective(dialogue, "does not read the responses to its messages", "");
    return !code && answer ? send_line(dialogue, answer) : code;
}

static void end_line(struct dialogue *dialogue)
{
    const void *round = plugin_round_begin(dialogue->call);
    const char *line = buffer_text(&dialogue->line);
    if (!line)
        dialogue->code = plugin_no_memory(dialogue->call);
    else if (line[strspn(line, " \t\r\n")])
        dialogue->code = serve_line(dialogue, line);
    plugin_round_end(dialogue->call, round);
    buffer_clear(&dialogue->line);
    dialogue->heard_ms = clock_monotonic_ms();
}

static int on_output(const char *bytes, size_t count, void *user_data)
{
    struct dialogue *dialogue = user_data;
    for (const char *end = bytes + count, *next; bytes < end && !dialogue->code; bytes = next) {
        const char *newline = memchr(bytes, '\n', (size_t)(end - bytes));
        next = newline ? newline + 1 : end;
        buffer_add_bytes(&dialogue->line, bytes, (size_t)(next - bytes));
        if (dialogue->line.length > LINE_BYTES_MAX)
            dialogue->code = fail_defective(dialogue, "printed a line of more than 96 MiB", "");
        else if (newline)
            end_line(dialogue);
    }
    return dialogue->code;
}

static void on_look(void *user_data)
{
    struct dialogue *dialogue = user_data;
    struct memories_call *call = dialogue->call;
    int64_t now_ms = clock_monotonic_ms();
    send_pending(dialogue);
    if (dialogue->code || now_ms - dialogue->wanted_ms < CANCEL_GRACE_MS)
        return;
    dialogue->wanted_ms = now_ms;
    if (plugin_host->cancelled(call))
        dialogue->code = MEMORIES_CANCELLED;
    else if (now_ms - dialogue->heard_ms > (text_equals(call->slot, "describe") ? LOAD_SILENCE_MS : SILENCE_MS))
        dialogue->code =
            fail_defective(dialogue, "hangs", "the plugin must read its input line by line and flush its output");
}

static int on_messages(const char *bytes, size_t count, void *user_data)
{
    struct dialogue *dialogue = user_data;
    return traceback_add(bytes, count, dialogue->traceback);
}

static void log_last_words(struct memories_call *call, struct child_result *result)
{
    for (char *rest = result->words, *line; (line = strsep(&rest, "\n"));)
        if (*line)
            plugin_host->log(call, MEMORIES_LOG_DEBUG, line);
}

static int32_t fail_crashed(struct dialogue *dialogue, json_object *opening, const struct child_result *result)
{
    if (result->start_error)
        return fail_defective(dialogue, "can't be started", strerror(result->start_error));

    traceback_hide_request(dialogue->traceback, opening, description);
    AUTO_FREE char *text = traceback_text(dialogue->traceback);
    const char *last_line = traceback_last_line(text);
    const char *what = SHORT_TEXT(64, "ended with %s", result->how);
    return fail_with_traceback(dialogue, what, last_line, last_line == text ? NULL : text);
}

/* opening: the first line that the program reads. */
static int32_t run_slot(struct memories_call *call, const char *name, json_object *opening, const char *request)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return plugin_fail_errno(call, errno, plugin.path, NULL, "can't create a pipe to the plugin");
    AUTO_FD int reader = ends[0]; /* it stays open here, so that no write raises SIGPIPE */
    AUTO_FD int writer = ends[1];
    fcntl(writer, F_SETFL, O_NONBLOCK);
    int64_t now_ms = clock_monotonic_ms();
    AUTO_TRACEBACK struct traceback traceback = { 0 };
    struct dialogue dialogue = {
        call, name, request, writer, .traceback = &traceback, .heard_ms = now_ms, .wanted_ms = now_ms
    };
    const struct child child = { .arguments = (const char *const[]){ plugin.path, name, NULL },
                                 .input = reader,
                                 .on_output = on_output,
                                 .on_messages = on_messages,
                                 .on_look = on_look,
                                 .user_data = &dialogue,
                                 .cancel = &dialogue.code,
                                 .is_unattended = true };
    struct child_result result;
    dialogue.code = send_line(&dialogue, opening);
    child_run(&child, &result);
    if (!dialogue.code && result.end == CHILD_WELL)
        end_line(&dialogue);
    buffer_clear(&dialogue.unsent);
    buffer_clear(&dialogue.line);

    /* `check` searches the log for secrets, so it also gets the unfiltered lines of a crash. */
    bool has_crashed = !dialogue.code && result.end != CHILD_WELL;
    if (!has_crashed || text_of_variable("MEMORIES_PLUGIN_CHECK"))
        log_last_words(call, &result);
    return has_crashed ? fail_crashed(&dialogue, opening, &result) : dialogue.code;
}

int32_t executable_run(struct memories_call *call, const char *name, json_object *request)
{
    return run_slot(call, name, request, NULL);
}

/* ---- One function for each shape of slot. An instance is the request of `open`. ---------------------------------- */

/* Adds a JSON text as a member, unless it is NULL. */
static int set_document(json_object *object, const char *key, const char *text)
{
    return text ? json_set_new(object, key, json_parse(text, key, NULL)) : 0;
}

static int32_t run_instance_document(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request");
    if (!document)
        return MEMORIES_INTERNAL;
    if (!json_has_string(own_slots, call->slot)) /* `open` is optional for a program */
        return MEMORIES_OK;
    if (set_document(document, "instance", instance))
        return plugin_no_memory(call);
    return run_slot(call, call->slot, document, request);
}

static int32_t run_document(struct memories_call *call, const char *request)
{
    return run_instance_document(NULL, call, request);
}

static int32_t run_describe(struct memories_call *call)
{
    return run_document(call, "{}");
}

static int32_t run_open(struct memories_call *call, const char *request, void **instance)
{
    int32_t code = run_document(call, request);
    return code || (*instance = strdup(request)) ? code : plugin_no_memory(call);
}

static int32_t run_batch(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                         size_t count)
{
    AUTO_JSON json_object *opening = json_object_new_object();
    json_object *list = json_set_new_array(opening, "operations");
    int failed = set_document(opening, "instance", instance);
    for (size_t i = 0; !failed && i < count; i++) {
        const struct memories_operation *from = operations[i];
        json_object *to = json_add_new_object(list);
        failed = json_set_int(to, "index", (int64_t)i) || json_set_string(to, "key", from->key) ||
                 json_set_string(to, "type", from->type) || json_set_string(to, "token", from->token) ||
                 json_set_int(to, "generation", from->generation) || json_set_int(to, "attempt", from->attempt) ||
                 json_set_bool(to, "power_on", from->power_on) || set_document(to, "inputs", from->inputs) ||
                 set_document(to, "outputs", from->outputs);
    }
    return failed ? plugin_no_memory(call) : run_slot(call, call->slot, opening, NULL);
}

/* ---- Loading ----------------------------------------------------------------------------------------------------- */

/* ops: a table of slots of this kind. */
static void fill_slot(void *ops, uint32_t kind, const char *name)
{
    static const struct invocation shapes[] = {
        [INVOCATION_INIT].slot.init = plugin_init,
        [INVOCATION_DESCRIBE].slot.describe = run_describe,
        [INVOCATION_DOCUMENT].slot.document = run_document,
        [INVOCATION_INSTANCE_DOCUMENT].slot.instance_document = run_instance_document,
        [INVOCATION_OPEN].slot.open = run_open,
        [INVOCATION_CLOSE].slot.close = free,
        [INVOCATION_BATCH].slot.batch = run_batch,
    };
    const struct slot *slot = slot_find(kind, name);
    if (slot)
        memcpy((char *)ops + slot->offset, &shapes[slot->shape].slot, sizeof shapes->slot);
}

static enum load_failure fill_slots(void *ops, uint32_t kind, uint32_t minor, memories_error **error)
{
    json_each_string(own_slots, name) {
        if (!slot_find(kind, name) && minor <= MEMORIES_ABI_MINOR)
            return refuse(LOAD_NOT_A_PLUGIN, plugin.path, PROTOCOL_HINT, error, "no %s has a slot \"%.64s\"",
                          plugin_kind_name(kind), name);
        fill_slot(ops, kind, name);
    }

    fill_slot(ops, kind, "init");
    fill_slot(ops, kind, "open");
    fill_slot(ops, kind, "close");
    return LOAD_OK;
}

static enum load_failure take_identity(json_object *identity, const struct plugin_file_name *file,
                                       memories_error **error)
{
    typeof(plugin.ops) ops = { .provider.size = sizeof ops };
    uint32_t minor = (uint32_t)json_get_int(identity, "abi_minor", 0);
    bool is_driver = file->kind == MEMORIES_PLUGIN_PROVIDER && json_get(identity, "driver");
    bool is_concurrent = is_driver || json_get_bool(identity, "concurrent", false);
    own_slots = json_ref(json_get(identity, "slots"));

    enum load_failure failure = is_driver ? LOAD_OK : fill_slots(&ops, file->kind, minor, error);
    if (failure)
        return failure;
    if (is_driver) {
        description = json_ref(json_get(identity, "driver"));
        ops.provider = *executable_driver(description, own_slots);
    }

    const struct memories_plugin_descriptor descriptor = {
        .magic = MEMORIES_PLUGIN_MAGIC,
        .abi_major = MEMORIES_ABI_MAJOR,
        .abi_minor = minor,
        .abi_minor_needed = minor,
        .kind = file->kind,
        .descriptor_size = sizeof descriptor,
        .ops_size = sizeof ops,
        .name = file->name,
        .version = json_get_string(identity, "version"),
        .licence = json_get_string(identity, "licence"),
        .homepage = json_get_string(identity, "homepage"),
        .thread_model = is_concurrent ? MEMORIES_THREADS_CONCURRENT : MEMORIES_THREADS_SERIALISED,
        .ops = &ops,
    };
    return descriptor_take(&descriptor, file, &plugin, error);
}

static enum load_failure refuse_unanswered(const struct child_result *result, struct traceback *traceback,
                                           memories_error **error)
{
    AUTO_FREE char *text = traceback_text(traceback);
    const char *last_line = traceback_last_line(text);
    refuse(LOAD_NOT_A_PLUGIN, plugin.path, PROTOCOL_HINT, error, "the plugin did not respond to `query` (%s)%s%s",
           result->end == CHILD_LATE ? "timed out" : result->how, text ? ": " : "", last_line);

    if (text && last_line != text)
        error_output(error, "%s", text);
    return LOAD_NOT_A_PLUGIN;
}

static enum load_failure query(const struct plugin_file_name *file, memories_error **error)
{
    AUTO_BUFFER struct buffer output = { 0 };
    AUTO_ERROR memories_error *misfit = NULL;
    AUTO_TRACEBACK struct traceback traceback = { 0 };
    struct child_result result;
    const struct child child = { .arguments = (const char *const[]){ plugin.path, "query", NULL },
                                 .given = "{}\n",
                                 .given_bytes = strlen("{}\n"),
                                 .on_messages = traceback_add,
                                 .user_data = &traceback,
                                 .output = &output,
                                 .output_bytes_max = LINE_BYTES_MAX,
                                 .timeout_ms = LOAD_SILENCE_MS,
                                 .is_unattended = true };
    if (child_run(&child, &result))
        return refuse(
            LOAD_LINK, plugin.path,
            "make the file executable (chmod +x), and start it with a line like #!/bin/sh that names an installed "
            "program and contains no CR or BOM",
            error, "the plugin can't be started: %s", strerror(result.start_error));
    if (result.end != CHILD_WELL || !output.length)
        return refuse_unanswered(&result, &traceback, error);
    AUTO_JSON json_object *message = parse_message(output.data, &misfit);
    if (!json_get(message, "plugin"))
        return refuse(LOAD_NOT_A_PLUGIN, plugin.path, PROTOCOL_HINT, error,
                      "the plugin's response to `query` is invalid: %s",
                      misfit ? memories_error_message(misfit) : "expected the message `plugin`");
    return take_identity(json_get(message, "plugin"), file, error);
}

/* Lets Python import memories_plugin.py, which lies beside this program, and leave no cache there. */
static int offer_python_module(void)
{
    const char *before = text_of_variable("PYTHONPATH");
    AUTO_FREE char *path = text_format("%s%s%s", installed_helpers().path, before ? ":" : "", before ? before : "");
    return !path || setenv("PYTHONPATH", path, 1) || setenv("PYTHONDONTWRITEBYTECODE", "1", 1);
}

const struct plugin *executable_map(const char *path, enum load_failure *failure, memories_error **error)
{
    struct plugin_file_name file;
    struct stat info;
    json_object *document = json_parse(schema_messages, "the schema of messages", error);
    messages = document ? schema_compile(document, "the schema of messages", error) : NULL;
    *failure = LOAD_LINK;
    if (!messages || !plugin_file_name_parse(path, &file) || !text_keep(&plugin.path, path) || offer_python_module())
        return error_null(error);
    *failure = loader_check_path(path, &info, error);
    if (!*failure)
        *failure = query(&file, error);
    return *failure ? NULL : &plugin;
}
