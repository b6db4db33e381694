/* quota.h - how many tools one request may call, and for how long: a gateway can't see that it is a batch */
#ifndef SERVER_MCP_QUOTA_H
#define SERVER_MCP_QUOTA_H

#include "common/service/http/request.h"

/* With the 45 s of a last `look`, this is the minute for which the SDKs wait. */
#define QUOTA_TIME_MS 15000

struct quota {
    long calls, calls_max;
    long writes, writes_max;
    int64_t begun_ms;
};

struct quota quota_of(const struct request *request, int64_t now_ms);
/* Counts a call that is about to begin, or refuses it. The first is never too late. */
int quota_take(struct quota *quota, bool is_write, int64_t now_ms, struct problem *problem);
/* Tells the gateway what to count. */
void quota_report(const struct quota *quota, struct request *request);

#endif
