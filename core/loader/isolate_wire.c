/* isolate_wire.c - the structs of plugin.h in messages, see isolate_wire.h */
#include "core/loader/isolate_wire.h"

#include "core/base/argument.h"
#include "core/loader/call_object.h"

/* The largest number of items in a list. */
#define COUNT_MAX 65536

#define SIZES(type, last_needed) sizeof(struct memories_##type), END_OF(memories_##type, last_needed)
#define AT(type, field) offsetof(struct memories_##type, field)

const struct wire_type wire_detail = {
    SIZES(error_detail, hint),
    .numbers = { AT(error_detail, code), AT(error_detail, http_status), AT(error_detail, retry_after_ms),
                 AT(error_detail, effect) },
    .texts = { AT(error_detail, message), AT(error_detail, where), AT(error_detail, cause),
               AT(error_detail, request_id), AT(error_detail, hint) },
};
const struct wire_type wire_operation = {
    SIZES(operation, outputs),
    .numbers = { AT(operation, generation), AT(operation, attempt), AT(operation, power_on) },
    .texts = { AT(operation, key), AT(operation, type), AT(operation, token), AT(operation, inputs),
               AT(operation, outputs) },
};
const struct wire_type wire_request = {
    SIZES(http_request, unix_socket),
    .numbers = { AT(http_request, timeout_ms), AT(http_request, max_response_bytes) },
    .texts = { AT(http_request, method), AT(http_request, url), AT(http_request, connect_to),
               AT(http_request, identity), AT(http_request, unix_socket) },
    .list = AT(http_request, headers),
    .body = { AT(http_request, body), AT(http_request, body_bytes) },
};
const struct wire_type wire_response = {
    SIZES(http_response, sent),
    .numbers = { AT(http_response, status), AT(http_response, error_code), AT(http_response, sent) },
    .texts = { AT(http_response, error), AT(http_response, request_id) },
    .list = AT(http_response, headers),
    .body = { AT(http_response, body), AT(http_response, body_bytes) },
};
const struct wire_type wire_command = {
    SIZES(command, service),
    .numbers = { AT(command, timeout_ms), AT(command, max_output_bytes) },
    .texts = { AT(command, node), AT(command, service) },
    .list = AT(command, words),
    .body = { AT(command, input), AT(command, input_bytes) },
};
const struct wire_type wire_result = {
    SIZES(command_result, error),
    .numbers = { AT(command_result, exit_code), AT(command_result, error_code), AT(command_result, reached) },
    .texts = { AT(command_result, messages), AT(command_result, error) },
    .body = { AT(command_result, output), AT(command_result, output_bytes) },
};

/* ---- Writing ---- */

static void put_texts(struct message *message, const char *const *texts)
{
    int64_t count = 0;
    while (texts && texts[count])
        count++;
    message_put_number(message, texts ? count : -1);
    for (int64_t i = 0; i < count; i++)
        message_put_text(message, texts[i]);
}

void wire_put(struct message *message, const struct wire_type *type, const void *value)
{
    uint32_t size = value ? WIRE_FIELD(uint32_t, value, 0) : 0;
    message_put_number(message, size >= type->size_min);
    if (size < type->size_min)
        return;
    for (const size_t *at = type->numbers; *at; at++)
        message_put_number(message, *at + sizeof(uint32_t) <= size ? WIRE_FIELD(uint32_t, value, *at) : 0);
    for (const size_t *at = type->texts; *at; at++)
        message_put_text(message, WIRE_FIELD(const char *, value, *at));
    if (type->list)
        put_texts(message, WIRE_FIELD(const char *const *, value, type->list));
    if (type->body.bytes)
        message_put_bytes(message, WIRE_FIELD(const char *, value, type->body.bytes),
                          WIRE_FIELD(uint32_t, value, type->body.count));
}

void wire_put_all(struct message *message, const struct wire_type *type, const void *pointers, size_t count)
{
    message_put_number(message, (int64_t)count);
    for (size_t i = 0; i < count; i++)
        wire_put(message, type, ((const void *const *)pointers)[i]);
}

/* ---- Reading ---- */

/* Room for so many pointers, and a NULL behind them. */
static void *allocate_list(struct message *message, struct memories_call *call, int64_t count)
{
    void *list = count >= 0 && count <= COUNT_MAX ? call_allocate(call, ((size_t)count + 1) * sizeof(void *)) : NULL;
    message->failed |= !list;
    return list;
}

static const char *const *take_texts(struct message *message, struct memories_call *call)
{
    int64_t count = message_number(message);
    const char **texts = count < 0 ? NULL : allocate_list(message, call, count);
    for (int64_t i = 0; texts && i < count; i++)
        texts[i] = message_text(message);
    return texts;
}

void *wire_take(struct message *message, const struct wire_type *type, struct memories_call *call)
{
    if (!message_number(message))
        return NULL;
    void *value = call_allocate(call, type->size);
    message->failed |= !value;
    if (!value)
        return NULL;
    WIRE_FIELD(uint32_t, value, 0) = (uint32_t)type->size;
    for (const size_t *at = type->numbers; *at; at++)
        WIRE_FIELD(uint32_t, value, *at) = (uint32_t)message_number(message);
    for (const size_t *at = type->texts; *at; at++)
        WIRE_FIELD(const char *, value, *at) = message_text(message);
    if (type->list)
        WIRE_FIELD(const char *const *, value, type->list) = take_texts(message, call);
    if (type->body.bytes) {
        size_t count;
        WIRE_FIELD(const char *, value, type->body.bytes) = message_bytes(message, &count);
        WIRE_FIELD(uint32_t, value, type->body.count) = (uint32_t)count;
    }
    return value;
}

void *wire_take_all(struct message *message, const struct wire_type *type, struct memories_call *call, size_t *count)
{
    int64_t told = message_number(message);
    void **pointers = allocate_list(message, call, told);
    *count = pointers ? (size_t)told : 0;
    for (size_t i = 0; i < *count; i++)
        pointers[i] = wire_take(message, type, call);
    return message->failed ? NULL : pointers;
}
