/* post.h - one message on its way to /mcp, and its answer (MCP's transport "Streamable HTTP") */
#ifndef SERVER_BRIDGE_POST_H
#define SERVER_BRIDGE_POST_H

#include <curl/curl.h>

#include "server/bridge/message.h"
#include "server/bridge/target.h"

/* All zero is an unused one. */
struct post {
    struct arena arena;
    struct json_span message; /* lies in the arena */
    struct buffer answer;
    int64_t begun_ms;
    unsigned attempts;

    CURLM *transfers;
    CURL *transfer;
    struct curl_slist *headers;
    char error[CURL_ERROR_SIZE];
};

/* Begins an attempt among the transfers. `revision` is the one that `initialize` has agreed on, or NULL. */
int post_send(struct post *post, CURLM *transfers, const struct target *target, const char *revision,
              struct problem *problem);

/* Of an attempt that has ended: whether it has surely had no effect, and another address, token or certificate might
 * help. */
bool post_is_misdirected(const struct post *post, CURLcode result);
/* Likewise: fails unless the answer is one of JSON-RPC, or the empty one that a notification gets. */
int post_check(struct post *post, CURLcode result, struct problem *problem);

/* Also breaks off an attempt. */
void post_clear(struct post *post);

#endif
