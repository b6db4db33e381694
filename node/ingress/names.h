/*
 * names.h - follows the addresses for which the targets' names stand
 *
 * A name has no addresses once DNS has been silent about it for a moment. When a service loses its last task, Docker
 * does not say so, but passes the question on to servers that may fail, or never answer. And an address that is kept
 * may soon be that of another service.
 */
#ifndef NODE_INGRESS_NAMES_H
#define NODE_INGRESS_NAMES_H

#include <netinet/in.h>

#include "node/ingress/settings.h"

struct name {
    char host[sizeof(struct endpoint){ 0 }.host];
    struct in_addr *addresses;
    size_t count;
    bool is_outside;                /* of Docker's networks */
    uint16_t asked_id, answered_id; /* of the latest questions; they count up */
    int64_t asked_ms;
    int64_t silent_since_ms; /* the first question since the last answer; 0 if there is none */
};

/* At first all zero, but for `fd`, which is -1. */
struct names {
    int fd; /* on which answers come, or -1 */
    struct endpoint server;
    struct name *items;
    size_t count;
};

/* From now on these settings' names are followed. Names that were known keep their addresses. */
int names_set(struct names *names, const struct settings *settings, struct problem *problem);
void names_clear(struct names *names);

/* Takes the answers that have come, and sends the questions that are due. Returns whether any addresses have changed.
 */
bool names_refresh(struct names *names);

/* NULL if the host is not followed. */
const struct name *names_find(const struct names *names, const char *host);

#endif
