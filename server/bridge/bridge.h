/* bridge.h - passes the lines of standard input on to a server, and its answers to standard output */
#ifndef SERVER_BRIDGE_BRIDGE_H
#define SERVER_BRIDGE_BRIDGE_H

#include <curl/curl.h>

#include "common/base/buffer.h"
#include "common/service/json/json_value.h"
#include "common/service/support/problem.h"

/* The status of a problem that may pass by itself, or by `memories start`. */
#define SERVER_IS_OFF 503

/* ---- target.c: where the bridge sends its messages, and with which token ---- */

/* Each may be NULL. */
struct target_options {
    const char *deployment; /* without one, the variables of `memories env` are taken from the environment */
    const char *state_dir, *token_name, *space;
};

struct target {
    char *url, *token;
    char *authority; /* the file of the certificates to trust; NULL for the system's */
    bool is_loopback;
};

/* Replaces the target, which is all zero at first. After a failure it is as before. */
int target_find(struct target *target, const struct target_options *options, struct problem *problem);
void target_clear(struct target *target);

/* ---- bridge.c ---- */

/* Returns when the input has ended and all of it is answered. A request that fails gets an error, and is no problem. */
int bridge_run(const struct target_options *options, struct problem *problem);

/* ---- message.c: the little that the bridge reads and writes of JSON-RPC. Judging a message is left to the
 * server. ---- */

/* Whether it is a response or a batch of them, and not the refusal of a gateway or a proxy. */
bool message_is_response(struct json_span message);

/* Adds the response to a request that has failed, or to each of a batch; a notification gets none. It is an error
 * unless the server is off. A client would then give up for good, so it gets what the server would say of itself. */
void message_add_failure(struct buffer *response, struct json_span request, const struct problem *failure);

/* Whether it is visible ASCII, and not NULL. */
bool suits_header(const char *value);

/* ---- post.c: one message on its way to /mcp, and its answer (MCP's transport "Streamable HTTP") ---- */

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
