/* error.c - a problem as the body of an answer, see request.h */
#include "common/service/http/request.h"

static const char *type_of(int status)
{
    switch (status) {
    case 401:
        return "authentication_error";
    case 403:
        return "permission_error";
    case 429:
        return "rate_limit_error";
    default:
        return status < 500 ? "invalid_request_error" : "server_error";
    }
}

void error_write(struct buffer *buffer, const struct problem *problem)
{
    buffer_printf(buffer, "{\"error\":{\"type\":\"%s\",\"code\":", type_of(problem->status));
    buffer_add_string(buffer, problem->code);
    buffer_add_member(buffer, ",\"message\":", problem->message);
    buffer_add_member(buffer, ",\"param\":", *problem->where ? problem->where : NULL);
    buffer_add(buffer, "}}");
}
