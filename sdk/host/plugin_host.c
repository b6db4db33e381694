/*
 * plugin_host.c - the program memories-plugin-host, in which an isolated plugin runs, see core/loader/isolate.h
 *
 * The core starts it with the plugin's file as its argument, and with a socket. It ends when the core closes the
 * socket.
 */
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/isolate.h"
#include "core/loader/isolate_wire.h"
#include "core/loader/open.h"
#include "core/loader/slot.h"
#include "sdk/host/executable.h"

/* The first size of the memory for a body that a plugin sends in pieces. */
#define GATHERED_FIRST_BYTES ((size_t)1 << 16)
#define GATHERED_BYTES_MAX ((size_t)256 << 20)

/* One call: its socket, and the memory that the plugin gets for it. The plugin may use it from several threads. */
struct served_call {
    int fd;
    pthread_mutex_t lock; /* held from a question to its answer */
    struct memories_call call;
    struct call_environment environment; /* its user_data is this struct */
};

static const struct plugin *plugin;

/* ---- The host table ---------------------------------------------------------------------------------------------- */

/* Sends a question to the core and waits for the answer. If the core has ended, this process ends too. */
static void ask(struct memories_call *call, const struct message *question, struct message *answer)
{
    struct served_call *served = call->environment->user_data;
    LOCK_SCOPE(&served->lock);
    if (channel_send(served->fd, question) || channel_receive(served->fd, answer))
        _exit(1);
}

/* For a service whose answer is a number. */
struct question {
    enum isolate_service service;
    size_t index, count;
    int64_t number, poll_after_ms;
    const char *text, *bytes;
    const struct memories_error_detail *detail;
};

static int32_t ask_number(struct memories_call *call, struct question question)
{
    AUTO_MESSAGE struct message message = { 0 }, answer = { 0 };
    message_put_number(&message, question.service);
    message_put_number(&message, (int64_t)question.index);
    message_put_number(&message, question.number);
    message_put_number(&message, question.poll_after_ms);
    message_put_text(&message, question.text);
    message_put_bytes(&message, question.bytes, question.count);
    wire_put(&message, &wire_detail, question.detail);
    ask(call, &message, &answer);
    return (int32_t)message_number(&answer);
}

static void forward_log(struct memories_call *call, int32_t level, const char *text)
{
    ask_number(call, (struct question){ SERVICE_LOG, .number = level, .text = text });
}

static int32_t forward_fail(struct memories_call *call, const struct memories_error_detail *detail)
{
    return ask_number(call, (struct question){ SERVICE_FAIL, .detail = detail });
}

static int32_t forward_cancelled(struct memories_call *call)
{
    return ask_number(call, (struct question){ .service = SERVICE_CANCELLED });
}

static const char *forward_secret(struct memories_call *call, const char *reference, size_t *bytes)
{
    AUTO_MESSAGE struct message question = { 0 };
    AUTO_MESSAGE struct message answer = { 0 };
    size_t count;
    message_put_number(&question, SERVICE_SECRET);
    message_put_text(&question, reference);
    ask(call, &question, &answer);
    const char *text = message_bytes(&answer, &count);
    char *copy = text ? call_host()->allocate(call, count + 1) : NULL;
    if (bytes)
        *bytes = copy ? count : 0;
    return copy ? memcpy(copy, text, count) : NULL;
}

static int32_t no_memory(struct memories_call *call)
{
    const struct memories_error_detail detail = { .size = sizeof detail, .code = MEMORIES_NO_MEMORY };
    return forward_fail(call, &detail);
}

/* Collects everything that the request's next_body returns into one piece, because the core can't call a function in
 * this process. */
static int32_t gather(struct memories_call *call, const struct memories_http_request *request, char **bytes,
                      uint32_t *count)
{
    size_t length = 0, room = 0;
    for (;;) {
        if (length == room) {
            room = room ? 2 * room : GATHERED_FIRST_BYTES;
            char *longer = room > GATHERED_BYTES_MAX ? NULL : realloc(*bytes, room);
            if (!longer) {
                const struct memories_error_detail detail = {
                    .size = sizeof detail,
                    .code = room > GATHERED_BYTES_MAX ? MEMORIES_UNSUPPORTED : MEMORIES_NO_MEMORY,
                    .message = "the message is too large for a plugin that runs in a separate process",
                    .hint = "run the plugin in the main process: remove `isolate` and --isolate",
                };
                return forward_fail(call, &detail);
            }
            *bytes = longer;
        }
        int64_t given = request->next_body(request->user_data, *bytes + length, room - length);
        if (given <= 0) {
            *count = (uint32_t)length;
            return given ? MEMORIES_CANCELLED : 0;
        }
        length += (size_t)given;
    }
}

static int32_t put_request(struct memories_call *call, struct message *question,
                           const struct memories_http_request *request)
{
    AUTO_FREE char *bytes = NULL;
    if (!request || !MEMORIES_HAS(request, memories_http_request, next_body) || !request->next_body) {
        wire_put(question, &wire_request, request);
        return 0;
    }
    struct memories_http_request whole = *request;
    int32_t code = gather(call, request, &bytes, &whole.body_bytes);
    whole.body = bytes;
    if (!code)
        wire_put(question, &wire_request, &whole);
    return code;
}

/* For the same reason the response comes as one piece, and goes to the request's on_body here. */
static void hand_over(const struct memories_http_request *request, struct memories_http_response *response)
{
    if (!request || !MEMORIES_HAS(request, memories_http_request, on_body) || !request->on_body ||
        response->status != 200)
        return;
    if (request->on_body(request->user_data, response->body, response->body_bytes)) {
        response->status = 0;
        response->error_code = MEMORIES_FAILED;
        response->error = "the receiver stopped reading before the end of the response";
    }
    response->body = "";
    response->body_bytes = 0;
}

/* For host->http and host->run. Fills the array `results` with pointers to structs in the call's memory. */
static int32_t ask_batch(struct memories_call *call, const struct message *question, const struct wire_type *type,
                         void *results, size_t count)
{
    AUTO_MESSAGE struct message answer = { 0 };
    if (question->failed)
        return no_memory(call);
    ask(call, question, &answer);
    struct message lasting = { .bytes = call_allocate(call, answer.length), .length = answer.length };
    if (!lasting.bytes)
        return no_memory(call);
    memcpy(lasting.bytes, answer.bytes, answer.length);
    int32_t code = (int32_t)message_number(&lasting);
    if (code || !count)
        return code;
    size_t taken_count;
    const void *taken = wire_take_all(&lasting, type, call, &taken_count);
    if (!taken || taken_count != count)
        return no_memory(call);
    memcpy(results, taken, count * sizeof(void *));
    return 0;
}

static int32_t forward_http(struct memories_call *call, const struct memories_http_request *const *requests,
                            size_t count, const struct memories_http_response **responses)
{
    AUTO_MESSAGE struct message question = { 0 };
    message_put_number(&question, SERVICE_HTTP);
    message_put_number(&question, (int64_t)count);
    int32_t code = 0;
    for (size_t i = 0; !code && i < count; i++)
        code = put_request(call, &question, requests[i]);
    if (!code)
        code = ask_batch(call, &question, &wire_response, responses, count);
    for (size_t i = 0; !code && i < count; i++)
        hand_over(requests[i], (struct memories_http_response *)responses[i]);
    return code;
}

/* The output comes as one piece too, and goes to the command's on_output here. */
static void hand_over_output(const struct memories_command *command, struct memories_command_result *result)
{
    if (!command || !MEMORIES_HAS(command, memories_command, user_data) || !command->on_output || !result->output_bytes)
        return;
    if (command->on_output(command->user_data, result->output, result->output_bytes)) {
        result->exit_code = -1;
        result->error_code = MEMORIES_FAILED;
        result->error = "the receiver stopped reading before the end of the output";
    }
    result->output = "";
    result->output_bytes = 0;
}

/* The commands are children of the core, which ends them in time even if this process crashes. */
static int32_t forward_run(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                           const struct memories_command_result **results)
{
    AUTO_MESSAGE struct message question = { 0 };
    message_put_number(&question, SERVICE_RUN);
    wire_put_all(&question, &wire_command, commands, count);
    int32_t code = ask_batch(call, &question, &wire_result, results, count);
    for (size_t i = 0; !code && i < count; i++)
        hand_over_output(commands[i], (struct memories_command_result *)results[i]);
    return code;
}

static int32_t forward_result(struct memories_call *call, const char *json)
{
    return ask_number(call, (struct question){ SERVICE_RESULT, .text = json });
}

static int32_t forward_stream(struct memories_call *call, const char *node, const char *bytes, size_t count)
{
    return ask_number(call, (struct question){ SERVICE_STREAM, .text = node, .bytes = bytes, .count = count });
}

static int32_t forward_operation_result(struct memories_call *call, size_t index, uint32_t state, const char *outputs,
                                        uint32_t poll_after_ms)
{
    return ask_number(call, (struct question){ SERVICE_OPERATION_RESULT, index, .number = state, .text = outputs,
                                               .poll_after_ms = poll_after_ms });
}

static int32_t forward_operation_failed(struct memories_call *call, size_t index,
                                        const struct memories_error_detail *detail)
{
    return ask_number(call, (struct question){ SERVICE_OPERATION_FAILED, index, .detail = detail });
}

static void forward_progress(struct memories_call *call, size_t index, const char *text)
{
    ask_number(call, (struct question){ SERVICE_PROGRESS, index, .text = text });
}

/* main adds the services that need no core. */
static struct memories_host forward_host = {
    .size = sizeof forward_host,
    .abi_minor = MEMORIES_ABI_MINOR,
    .log = forward_log,
    .fail = forward_fail,
    .cancelled = forward_cancelled,
    .secret = forward_secret,
    .http = forward_http,
    .result = forward_result,
    .stream = forward_stream,
    .operation_result = forward_operation_result,
    .operation_failed = forward_operation_failed,
    .progress = forward_progress,
    .run = forward_run,
};
static_assert(sizeof forward_host == offsetof(struct memories_host, run) + sizeof forward_host.run,
              "forward_host must forward every host service that plugin.h declares");

/* ---- Calls ------------------------------------------------------------------------------------------------------- */

static void run_call(struct served_call *served, struct message *request)
{
    const struct decorator innermost = { NULL, NULL };
    const char *name = message_text(request);
    struct invocation invocation = slot_invocation(plugin, name ? name : "");
    if (!invocation.slot.any)
        _exit(1);
    void *opened = NULL;
    served->call.slot = name;
    invocation.host = &forward_host;
    invocation.opened = &opened;
    invocation.instance = (void *)(intptr_t)message_number(request); // NOLINT: the core gives back what it got
    invocation.request = message_text(request);
    invocation.operations = wire_take_all(request, &wire_operation, &served->call, &invocation.count);
    int32_t code = request->failed ? MEMORIES_NO_MEMORY : decorator_pass(&innermost, &invocation, &served->call);
    AUTO_MESSAGE struct message answer = { 0 };
    message_put_number(&answer, SERVICE_RETURN);
    message_put_number(&answer, code);
    message_put_number(&answer, (int64_t)(intptr_t)opened);
    if (channel_send(served->fd, &answer))
        _exit(1);
}

static void *serve_call(void *socket)
{
    AUTO_FD int fd = (int)(intptr_t)socket;
    struct served_call served = { fd, PTHREAD_MUTEX_INITIALIZER,
                                  .call = { plugin, &served.environment, .lock = PTHREAD_MUTEX_INITIALIZER },
                                  .environment.user_data = &served };
    AUTO_MESSAGE struct message request = { 0 };
    if (channel_receive(fd, &request))
        _exit(1);
    run_call(&served, &request);
    call_object_clear(&served.call);
    return NULL;
}

/* ---- The process ------------------------------------------------------------------------------------------------- */

static void put_plugin(struct message *hello)
{
    message_put_number(hello, plugin->kind);
    message_put_number(hello, plugin->abi_major);
    message_put_number(hello, plugin->abi_minor);
    message_put_number(hello, plugin->abi_minor_needed);
    message_put_number(hello, plugin->thread_model);
    message_put_text(hello, plugin->name);
    message_put_text(hello, plugin->version);
    message_put_text(hello, plugin->licence);
    message_put_text(hello, plugin->homepage);
    for (size_t i = 0; i < loader_slot_count; i++)
        message_put_number(hello, slot_is_filled(plugin, &loader_slots[i]));
}

static int say_hello(const char *path, const char *protocol)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_MESSAGE struct message hello = { 0 };
    enum load_failure failure = LOAD_LINK;
    if (text_equals(protocol, ISOLATE_PROTOCOL))
        plugin = (plugin_is_program(path) ? executable_map : loader_map_file)(path, &failure, &error);
    else
        error_set(&error, MEMORIES_FAILED, "memories was upgraded while this program was running; restart the program");
    message_put_number(&hello, plugin ? LOAD_OK : failure);
    if (plugin)
        put_plugin(&hello);
    else {
        AUTO_FREE char *text = error_reason(error);
        message_put_text(&hello, text);
        message_put_text(&hello, memories_error_hint(error));
        message_put_text(&hello, memories_error_output(error));
    }
    return channel_send(ISOLATE_DESCRIPTOR, &hello);
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "memories-plugin-host is an internal program that memories starts to run isolated plugins\n");
        return 2;
    }
    prctl(PR_SET_DUMPABLE, 0); /* nobody may read the memory of this process: a plugin gets the deployment's secrets */
    fcntl(ISOLATE_DESCRIPTOR, F_SETFD, FD_CLOEXEC);
    signal(SIGCHLD, SIG_DFL); /* the host program may ignore it, which hides exit codes */
    close_range(ISOLATE_DESCRIPTOR + 1, ~0U, 0);
    forward_host.allocate = call_host()->allocate;
    forward_host.release = call_host()->release;
    forward_host.now_ms = call_host()->now_ms;
    forward_host.monotonic_ms = call_host()->monotonic_ms;
    if (say_hello(argv[1], argv[2]) || !plugin)
        return 1;
    pthread_t thread;
    for (int fd; (fd = channel_receive_descriptor(ISOLATE_DESCRIPTOR)) >= 0;)
        if (pthread_create(&thread, NULL, serve_call, (void *)(intptr_t)fd) || pthread_detach(thread))
            _exit(1); /* that closes the call's socket: the core reports it, and goes on */
    _exit(0);         /* the plugin's destructors are not called, because its threads may still be running */
}
