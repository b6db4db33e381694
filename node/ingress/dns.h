/* dns.h - the question for a name's addresses of IP version 4, and its answer (RFC 1035, section 4) */
#ifndef NODE_INGRESS_DNS_H
#define NODE_INGRESS_DNS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DNS_QUERY_BYTES_MAX 300
#define DNS_ANSWER_BYTES_MAX 65000
#define DNS_ADDRESSES_MAX (DNS_ANSWER_BYTES_MAX / 16)

/* Returns the length; 0 if DNS can't have such a name. */
size_t dns_write_query(const char *name, uint16_t id, uint8_t query[DNS_QUERY_BYTES_MAX]);

struct dns_answer {
    uint16_t id;
    size_t count; /* 0 also if there is no such name, or the server has failed */
    struct in_addr addresses[DNS_ADDRESSES_MAX];
};

/* False if the message is not an answer about this name, or is broken. */
bool dns_read_answer(const char *name, const uint8_t *message, size_t length, struct dns_answer *answer);

#endif
