/* dns.h - a question for DNS, and its answer (RFC 1035, section 4) */
#ifndef NODE_ACME_DNS_H
#define NODE_ACME_DNS_H

#include <arpa/nameser.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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

#endif
