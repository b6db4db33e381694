/* lookup.h - asks DNS for a name's addresses, and waits for the answer. A static program has no getaddrinfo. */
#ifndef NODE_ACME_LOOKUP_H
#define NODE_ACME_LOOKUP_H

#include <arpa/nameser.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "common/base/clock.h"
#include "common/service/support/endpoint.h"

/* ---- dns.c: a question for DNS, and its answer (RFC 1035, section 4) ---- */

#define DNS_QUERY_BYTES_MAX 300
#define DNS_ANSWER_BYTES_MAX 65000
#define DNS_ADDRESSES_MAX (DNS_ANSWER_BYTES_MAX / 16)
#define DNS_IPV6_ADDRESSES_MAX 16
#define DNS_NAME_BYTES 256

/* Returns the length; 0 if DNS can't have such a name. */
size_t dns_write_query(const char *name, ns_type type, uint16_t id, uint8_t query[DNS_QUERY_BYTES_MAX]);

struct dns_answer {
    uint16_t id;
    ns_rcode code;
    bool is_authoritative;
    size_t count; /* 0 also if there is no such name, or the server has failed */
    struct in_addr addresses[DNS_ADDRESSES_MAX];
    size_t ipv6_count;
    struct in6_addr ipv6_addresses[DNS_IPV6_ADDRESSES_MAX];
    char canonical_name[DNS_NAME_BYTES], name_server[DNS_NAME_BYTES]; /* of the last CNAME and NS; or empty */
};

/* False if the message is not an answer about this name, or is broken. */
bool dns_read_answer(const char *name, ns_type type, const uint8_t *message, size_t length, struct dns_answer *answer);

/* ---- lookup.c ---- */

#define LOOKUP_ADDRESSES_MAX 64
#define LOOKUP_SERVERS_MAX 3

struct resolver {
    struct endpoint servers[LOOKUP_SERVERS_MAX]; /* the next one is asked if one is silent or fails */
    size_t count;
    const atomic_int *cancel;
};

/* The servers of /etc/resolv.conf; without any, that of this machine, as in resolv.conf(5). */
struct resolver lookup_system_resolver(const atomic_int *cancel);

/* At first all zero. */
struct addresses {
    char items[LOOKUP_ADDRESSES_MAX][INET6_ADDRSTRLEN];
    size_t count;
    char canonical_name[DNS_NAME_BYTES]; /* empty unless the name is a CNAME */
};

/* Adds the name's addresses of one type, ns_t_a or ns_t_aaaa. False if no server can tell; an unknown name is no
 * failure. */
bool lookup(const struct resolver *resolver, const char *name, ns_type type, struct addresses *found);

/* Adds the name's addresses of both types, as a server of the name's own zone has them now, past all caches. */
bool lookup_at_source(const struct resolver *resolver, const char *name, struct addresses *found);

/* ---- Poll(2) with a deadline, for a thread that can be told to end ---- */

/* Whether any descriptor is ready in time, by the monotonic clock. */
static inline bool await_ready(struct pollfd *polled, nfds_t count, int64_t deadline_ms, const atomic_int *cancel)
{
    enum { POLL_MS = 50 };
    while (!*cancel && clock_monotonic_ms() < deadline_ms)
        if (poll(polled, count, POLL_MS) > 0)
            return true;
    return false;
}

#endif
