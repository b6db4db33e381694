/* refusal.c - makes a problem of the worker's answer, see lookout.h */
#include "server/relay/lookout.h"

#include <pthread.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define CODES_MAX 128
#define CODE_BYTES 48
#define OTHER_CODE "worker_failed"

/* A problem's code has to last as a literal does, so each of the worker's is kept once. */
static const char *lasting_code(const char *code)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    static char codes[CODES_MAX][CODE_BYTES];
    size_t length = code ? strspn(code, "abcdefghijklmnopqrstuvwxyz0123456789_") : 0, i = 0;
    if (!length || length >= CODE_BYTES || code[length])
        return OTHER_CODE;
    LOCK_SCOPE(&mutex);
    while (i < CODES_MAX && *codes[i] && strcmp(codes[i], code))
        i++;
    if (i < CODES_MAX && !*codes[i])
        memcpy(codes[i], code, length);
    return i < CODES_MAX ? codes[i] : OTHER_CODE;
}

int refusal_of_token(const struct reply *reply, struct problem *problem)
{
    if (!reply->is_challenge)
        return 0;
    return problem_set(problem, 503, "worker_away",
                       "the worker rejects this server's token: --worker-token of the server and --token of the "
                       "worker must contain the same token");
}

int refusal_read(const struct reply *reply, struct problem *problem)
{
    AUTO_JSON json_object *body = reply->body.length ? json_tokener_parse(reply->body.data) : NULL;
    json_object *error = json_object_object_get(body, "error");
    const char *message = json_get_string(error, "message"), *where = json_get_string(error, "param");
    if (!message || reply->status < 400)
        return problem_set(problem, 502, OTHER_CODE,
                           "the worker responded with the status %d and no reason; check that it is a "
                           "memories-worker of the server's version",
                           reply->status);
    problem_invalid(problem, where, "%s", message);
    problem->code = lasting_code(json_get_string(error, "code"));
    return problem->status = reply->status;
}
