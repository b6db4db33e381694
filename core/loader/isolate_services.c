/* isolate_services.c - the services of the host table, for a plugin in another process, see isolate.h */
#include "core/loader/isolate.h"

#include "common/base/clock.h"
#include "core/loader/call_object.h"
#include "core/loader/isolate_wire.h"
#include "core/loader/name.h"

static void serve_http(const struct memories_host *host, struct memories_call *call, size_t count,
                       struct message *question, struct message *answer)
{
    struct memories_http_request *requests = call_allocate(call, count * sizeof *requests);
    const struct memories_http_request **pointers = call_allocate(call, count * sizeof *pointers);
    const struct memories_http_response **responses = call_allocate(call, count * sizeof *responses);
    bool good = requests && pointers && responses;
    for (size_t i = 0; good && i < count; i++)
        pointers[i] = wire_request(question, &requests[i], call_allocate, call);
    int32_t code = good && !question->failed ? host->http(call, pointers, count, responses) : MEMORIES_NO_MEMORY;
    message_put_number(answer, code);
    for (size_t i = 0; !code && i < count; i++)
        wire_put_response(answer, responses[i]);
}

static void serve_run(const struct memories_host *host, struct memories_call *call, size_t count,
                      struct message *question, struct message *answer)
{
    const struct memories_command **commands = call_allocate(call, count * sizeof *commands);
    const struct memories_command_result **results = commands ? call_allocate(call, count * sizeof *results) : NULL;
    for (size_t i = 0; results && i < count; i++)
        commands[i] = wire_command(question, call_allocate, call);
    int32_t code = results && !question->failed ? host->run(call, commands, count, results) : MEMORIES_NO_MEMORY;
    message_put_number(answer, code);
    for (size_t i = 0; !code && i < count; i++)
        wire_put_result(answer, results[i]);
}

/* Unlike a function, a program can be ended when the caller's time is over. Calls that begin later, to clean up, get
 * a while too. */
static bool end_if_late(struct memories_call *call)
{
    enum { GRACE_MS = 10000 };
    int64_t deadline_ms = call->environment->deadline_ms, limit_ms = clock_monotonic_ms() - GRACE_MS;
    if (!plugin_is_program(call->plugin->path) || !deadline_ms || deadline_ms > limit_ms || call->began_ms > limit_ms)
        return false;
    memories_error *error = NULL;
    error_set(&error, MEMORIES_TIMEOUT, "the time is over, and %s is still in its slot %s", call->plugin->path,
              call->slot);
    return call_report(call, error);
}

void isolate_serve(const struct memories_host *host, struct memories_call *call, enum isolate_service service,
                   struct message *question, struct message *answer)
{
    struct memories_error_detail detail;
    size_t bytes = 0;
    switch (service) {
    case SERVICE_LOG: {
        int32_t level = (int32_t)message_number(question);
        host->log(call, level, message_text(question));
        break;
    }
    case SERVICE_FAIL:
        message_put_number(answer, host->fail(call, wire_detail(question, &detail)));
        break;
    case SERVICE_CANCELLED:
        message_put_number(answer, host->cancelled(call) || end_if_late(call));
        break;
    case SERVICE_SECRET: {
        const char *secret = host->secret(call, message_text(question), &bytes);
        message_put_bytes(answer, secret, bytes);
        break;
    }
    case SERVICE_HTTP:
    case SERVICE_RUN: {
        uint64_t count = (uint64_t)message_number(question);
        const void *first = count <= WIRE_COUNT_MAX ? call_allocate(call, 0) : NULL;
        if (first) {
            (service == SERVICE_HTTP ? serve_http : serve_run)(host, call, (size_t)count, question, answer);
            call_host()->release(call, first); /* the answers go to the plugin's process */
        }
        if (!first || answer->failed) {
            message_clear(answer);
            message_put_number(answer, call_report_no_memory(call));
        }
        break;
    }
    case SERVICE_RESULT:
        message_put_number(answer, host->result(call, message_text(question)));
        break;
    case SERVICE_STREAM: {
        const char *node = message_text(question), *text = message_bytes(question, &bytes);
        message_put_number(answer, host->stream(call, node, text, bytes));
        break;
    }
    case SERVICE_OPERATION_RESULT: {
        size_t index = (size_t)message_number(question);
        uint32_t state = (uint32_t)message_number(question);
        const char *outputs = message_text(question);
        message_put_number(answer,
                           host->operation_result(call, index, state, outputs, (uint32_t)message_number(question)));
        break;
    }
    case SERVICE_OPERATION_FAILED: {
        size_t index = (size_t)message_number(question);
        message_put_number(answer, host->operation_failed(call, index, wire_detail(question, &detail)));
        break;
    }
    case SERVICE_PROGRESS: {
        size_t index = (size_t)message_number(question);
        host->progress(call, index, message_text(question));
        break;
    }
    case SERVICE_RETURN:
        break;
    }
    message_put_number(answer, 0); /* so that no answer is empty */
}
