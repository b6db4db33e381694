/* quota.c - counts the calls of one request, see tools.h */
#include "server/mcp/tools.h"

#include <stdlib.h>

static long left_by(const struct request *request, const char *header)
{
    const char *value = request_header(request, header);
    return value && *value ? strtol(value, NULL, 10) : COUNTED_CALLS_MAX;
}

struct quota quota_of(const struct request *request, int64_t now_ms)
{
    return (struct quota){ .calls_max = left_by(request, CALLS_LEFT_HEADER),
                           .writes_max = left_by(request, WRITES_LEFT_HEADER),
                           .begun_ms = now_ms };
}

int quota_take(struct quota *quota, bool is_write, int64_t now_ms, struct problem *problem)
{
    bool has_no_write = is_write && quota->writes >= quota->writes_max;
    if (has_no_write || (quota->calls && quota->calls >= quota->calls_max))
        return problem_set(problem, 429, "rate_limit_exceeded",
                           "this token has reached its rate limit of %s, so this call was not made: try again later",
                           has_no_write ? "changes" : "requests");
    if (quota->calls && now_ms - quota->begun_ms >= QUOTA_TIME_MS)
        return problem_set(problem, 504, "timeout",
                           "the batch has used up its %d seconds, so this call was not made: send it again in a new "
                           "request",
                           QUOTA_TIME_MS / 1000);
    quota->calls++;
    quota->writes += is_write;
    return 0;
}

void quota_report(const struct quota *quota, struct request *request)
{
    if (quota->calls > 1)
        request_add_header(request, MORE_CALLS_HEADER, "%ld", quota->calls - 1);
    if (quota->writes)
        request_add_header(request, WROTE_HEADER, "%ld", quota->writes);
}
