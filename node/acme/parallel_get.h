/* parallel_get.h - sends one GET by plain HTTP to several addresses at once */
#ifndef NODE_ACME_PARALLEL_GET_H
#define NODE_ACME_PARALLEL_GET_H

#include <stdatomic.h>

#include "common/service/http/reply.h"

#define PARALLEL_GET_TARGETS_MAX 64
#define PARALLEL_GET_TIMEOUT_MS 2500 /* for other machines: it allows for one lost packet */

struct parallel_get {
    const char *host, *path;
    size_t body_bytes_max;
    const atomic_int *cancel;
    int timeout_ms;
    size_t count;
    struct get_target {
        const char *address;
        unsigned port;
        bool is_connected, is_answered; /* these and what follows are results, and at first all zero */
        const char *failure;            /* why it is not answered */
        bool is_malformed;              /* that is because the reply is too long, or is not strictly HTTP/1.1 */
        struct reply reply;
    } targets[PARALLEL_GET_TARGETS_MAX];
};

/* Returns when all targets have answered or failed, or after the timeout. */
void parallel_get_run(struct parallel_get *get);

void parallel_get_clear(struct parallel_get *get);
#define AUTO_PARALLEL_GET __attribute__((cleanup(parallel_get_clear)))

#endif
