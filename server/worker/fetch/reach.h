/* reach.h - where the requests for one source or model may go */
#ifndef SERVER_WORKER_FETCH_REACH_H
#define SERVER_WORKER_FETCH_REACH_H

#include <stdbool.h>
#include <stddef.h>

#include "common/service/support/problem.h"

/*
 * A URL is within reach if it has the scheme, host and port of a prefix, and its path is the prefix's or lies below it.
 * Loopback, private and link-local addresses are connected to only if the prefix names that very address ("localhost"
 * names loopback), or if they are among `addresses`. It owns nothing.
 */
struct reach {
    const char *const *prefixes;
    size_t prefix_count;
    const char *const *addresses; /* each an address or a CIDR */
    size_t address_count;
    const char *authority; /* PEM, trusted in place of the system's authorities; or NULL */
};

/* For the settings: whether prefixes and addresses are well-formed. */
int reach_validate(const struct reach *reach, struct problem *problem);

/* 502 `out_of_reach`, with what to add to the configuration. It resolves no name. */
int reach_check(const struct reach *reach, const char *url, struct problem *problem);

/* Whether a URL within reach, which has this host, may be asked for at this IP address. */
bool reach_allows_address(const struct reach *reach, const char *host, const char *address);

#endif
