/* etcd_gateway.c - requests to etcd's JSON gateway, and its errors; see etcd.h */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "server/log/etcd.h"

void etcd_add_bytes(struct buffer *buffer, const char *opening, const char *bytes, size_t count, const char *closing)
{
    buffer_printf(buffer, "%s\"", opening);
    base64_encode(buffer, bytes, count, 0);
    buffer_printf(buffer, "\"%s", closing);
}

void etcd_add_text(struct buffer *buffer, const char *opening, const char *text, const char *closing)
{
    etcd_add_bytes(buffer, opening, text, strlen(text), closing);
}

char *etcd_get_bytes(json_object *object, const char *name, struct arena *arena, size_t *count)
{
    const char *encoded = json_get_string(object, name);
    size_t length = encoded ? strlen(encoded) : 0;
    char *bytes = arena_take(arena, BASE64_COUNT_MAX(length) + 1, 1);
    if (!bytes || !base64_decode(bytes, count, encoded, length, BASE64_SPACES))
        return NULL;
    bytes[*count] = '\0';
    return bytes;
}

int64_t etcd_get_number(json_object *object, const char *name)
{
    const char *digits = json_get_string(object, name);
    return digits ? strtoll(digits, NULL, 10) : 0;
}

/* The texts are those of etcd's rpctypes/error.go. Their codes of gRPC don't tell them apart. */
static const struct {
    const char *text;
    int status;
    const char *code, *advice;
} errors[] = {
    { "no leader", 503, "unavailable",
      "; a majority of the etcd members must be running and able to reach this member" },
    { "too many requests", 503, "unavailable", "; try again later" },
    { "raft proposal dropped", 503, "unavailable", "; try again" },
    { "not supported for learner", 503, "unavailable", "; this member is still joining" },
    { "CommonName of client", 503, "unavailable",
      "; the server can't store notes in an etcd cluster that has user authentication "
      "enabled" },
    { "user name is empty", 503, "unavailable",
      "; the server can't store notes in an etcd cluster that has user authentication "
      "enabled" },
    { "has been compacted", 410, LOG_FORGOTTEN, "" },
    { "request is too large", 413, "too_large", "; send fewer notes at once" },
    { "too many operations", 413, "too_large", "; send fewer notes at once" },
    { "database space exceeded", 507, "no_space", ETCD_FULL_ADVICE },
};

static int take_error(const char *message, struct problem *problem)
{
    for (size_t i = 0; i < ARRAY_COUNT(errors); i++)
        if (strstr(message, errors[i].text))
            return problem_set(problem, errors[i].status, errors[i].code, "etcd says \"%.200s\"%s", message,
                               errors[i].advice);
    return problem_set(problem, 504, "outcome_unknown", "etcd says \"%.200s\"", message);
}

static json_object *parse(const char *text, size_t length)
{
    json_tokener *tokener = length ? json_tokener_new() : NULL;
    if (!tokener)
        return NULL;
    json_object *json = json_tokener_parse_ex(tokener, text, (int)length);
    json_tokener_free(tokener);
    return json;
}

int etcd_read_reply(const char *text, size_t length, json_object **reply, struct problem *problem)
{
    AUTO_JSON json_object *json = parse(text, length);
    /* A stream wraps its messages, and its errors. */
    json_object *result = json_get_object(json, "result"), *error = json_get_object(json, "error");
    if (json_get_object(result ? result : json, "header")) {
        *reply = json_ref(result ? result : json);
        return 0;
    }
    const char *message = json_get_string(error ? error : json, "message");
    if (message)
        return take_error(message, problem);
    return take_error(length ? SHORT_TEXT(200, "%.*s", (int)strcspn(text, "\r\n"), text) : "", problem);
}

int etcd_call(struct etcd *etcd, struct call *call, json_object **reply, struct problem *problem)
{
    if (!call->reply_bytes_max)
        call->reply_bytes_max = ETCD_REPLY_BYTES_MAX;
    int status = client_call(etcd->follower.client, call, problem);
    return status ? status : etcd_read_reply(call->reply.body.data, call->reply.body.length, reply, problem);
}

int etcd_post(struct etcd *etcd, const char *path, const struct buffer *body, json_object **reply,
              struct problem *problem)
{
    AUTO_CALL struct call call = { path, body, .deadline_ms = clock_monotonic_ms() + ETCD_WRITE_TIMEOUT_MS };
    return etcd_call(etcd, &call, reply, problem);
}

int etcd_ask(struct etcd *etcd, const char *path, const struct buffer *body, json_object **reply,
             struct problem *problem)
{
    AUTO_CALL struct call call = { path, body, .deadline_ms = clock_monotonic_ms() + ETCD_TIMEOUT_MS,
                                   .is_repeatable = true };
    return etcd_call(etcd, &call, reply, problem);
}
