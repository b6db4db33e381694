/* isolate_services.c - the services of the host table, for a plugin in another process, see isolate.h */
#include "core/loader/isolate.h"

#include "core/loader/call_object.h"

/* For host->http and host->run. */
static void serve_batch(const struct memories_host *host, struct memories_call *call, bool is_http,
                        struct message *question, struct message *answer)
{
    size_t count = 0;
    const void *first = call_allocate(call, 0);
    void *items = first ? wire_take_all(question, is_http ? &wire_request : &wire_command, call, &count) : NULL;
    void *results = items ? call_allocate(call, count * sizeof(void *)) : NULL;
    if (results) {
        int32_t code = is_http ? host->http(call, items, count, results) : host->run(call, items, count, results);
        message_put_number(answer, code);
        wire_put_all(answer, is_http ? &wire_response : &wire_result, results, code ? 0 : count);
    }
    if (first)
        call_host()->release(call, first); /* the answers go to the plugin's process */
    if (!results || answer->failed) {
        message_clear(answer);
        message_put_number(answer, call_report_no_memory(call));
    }
}

/* For the services whose answer is a number. They all get the same arguments, and use those that they need. */
static int32_t serve_simple(const struct memories_host *host, struct memories_call *call, enum isolate_service service,
                            struct message *question)
{
    size_t count, index = (size_t)message_number(question);
    int64_t number = message_number(question), poll_after_ms = message_number(question);
    const char *text = message_text(question), *bytes = message_bytes(question, &count);
    const struct memories_error_detail *detail = wire_take(question, &wire_detail, call);
    switch (service) {
    case SERVICE_LOG:
        host->log(call, (int32_t)number, text);
        return 0;
    case SERVICE_PROGRESS:
        host->progress(call, index, text);
        return 0;
    case SERVICE_FAIL:
        return host->fail(call, detail);
    case SERVICE_CANCELLED:
        return host->cancelled(call);
    case SERVICE_RESULT:
        return host->result(call, text);
    case SERVICE_STREAM:
        return host->stream(call, text, bytes, count);
    case SERVICE_OPERATION_RESULT:
        return host->operation_result(call, index, (uint32_t)number, text, (uint32_t)poll_after_ms);
    case SERVICE_OPERATION_FAILED:
        return host->operation_failed(call, index, detail);
    default:
        return 0;
    }
}

void isolate_serve(const struct memories_host *host, struct memories_call *call, enum isolate_service service,
                   struct message *question, struct message *answer)
{
    if (service == SERVICE_HTTP || service == SERVICE_RUN) {
        serve_batch(host, call, service == SERVICE_HTTP, question, answer);
    } else if (service == SERVICE_SECRET) {
        size_t bytes = 0;
        const char *secret = host->secret(call, message_text(question), &bytes);
        message_put_bytes(answer, secret, bytes);
    } else {
        message_put_number(answer, serve_simple(host, call, service, question));
    }
}
