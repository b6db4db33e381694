/* runtime.c - talks to a running HAProxy, see stats.h */
#include "node/ingress/stats.h"

#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/product/haproxy_cli.h"

#define ANSWER_TIMEOUT_S 20

int runtime_run(const char *directory, struct buffer *answer, struct problem *problem, const char *format, ...)
{
    AUTO_BUFFER struct buffer dropped = { 0 };
    AUTO_FREE char *commands = VARIADIC_TEXT(format);
    struct haproxy_request request = { directory, RUNTIME_SOCKET, commands, .timeout_s = ANSWER_TIMEOUT_S };
    int error = commands ? haproxy_ask(&request, answer ? answer : &dropped) : ENOMEM;
    if (error == EAGAIN)
        return FAIL(problem, "HAProxy did not respond to a command within %d s", ANSWER_TIMEOUT_S);
    const char *attempt = request.was_sent ? "read HAProxy's response" : "send HAProxy a command";
    return error ? FAIL(problem, "can't %s: %s", attempt, strerror(error)) : 0;
}
