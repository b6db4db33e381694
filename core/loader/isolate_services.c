/* isolate_services.c - the services of the host table, for a plugin in another process, see isolate_services.h */
#include "core/loader/isolate_services.h"

#include <stdlib.h>

#include "core/loader/isolate_wire.h"

/* Memory for serving one message. */
struct served {
    struct served *next;
    max_align_t memory[];
};

static void *keep(void *data, size_t bytes)
{
    struct served **list = data;
    struct served *served = calloc(1, sizeof *served + bytes);
    if (!served)
        return NULL;
    served->next = *list;
    *list = served;
    return served->memory;
}

static void free_served(struct served *served)
{
    while (served) {
        struct served *next = served->next;
        free(served);
        served = next;
    }
}

static void serve_http(const struct memories_host *host, struct memories_call *call, struct message *question,
                       struct message *answer)
{
    struct served *kept = NULL;
    int64_t count = message_number(question);
    size_t room = count >= 0 && count <= WIRE_COUNT_MAX ? (size_t)count : 0;
    struct memories_http_request *requests = keep(&kept, (room + 1) * sizeof *requests);
    const struct memories_http_request **pointers = keep(&kept, (room + 1) * sizeof *pointers);
    const struct memories_http_response **responses = keep(&kept, (room + 1) * sizeof *responses);
    /* The answers go to the plugin's process, and are not needed here after that. */
    const void *first = host->allocate(call, 0);
    bool good = requests && pointers && responses && first && room == (size_t)count;
    for (size_t i = 0; good && i < room; i++)
        pointers[i] = wire_request(question, &requests[i], keep, &kept);
    int32_t code = good && !question->failed ? host->http(call, pointers, room, responses) : MEMORIES_NO_MEMORY;
    message_put_number(answer, code);
    for (size_t i = 0; !code && i < room; i++)
        wire_put_response(answer, responses[i]);
    if (first)
        host->release(call, first);
    free_served(kept);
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
        message_put_number(answer, host->cancelled(call));
        break;
    case SERVICE_SECRET: {
        const char *secret = host->secret(call, message_text(question), &bytes);
        message_put_bytes(answer, secret, bytes);
        break;
    }
    case SERVICE_HTTP:
        serve_http(host, call, question, answer);
        break;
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
