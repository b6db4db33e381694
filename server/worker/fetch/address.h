/* address.h - IP addresses, and which of them belong to the public Internet */
#ifndef SERVER_WORKER_FETCH_ADDRESS_H
#define SERVER_WORKER_FETCH_ADDRESS_H

#include <stdbool.h>
#include <stdint.h>

/* One of IPv4 has its mapped form, ::ffff:a.b.c.d, so that both ways to write it are one address. */
struct address {
    uint8_t bytes[16];
};

struct cidr {
    struct address address;
    unsigned bits;
};

bool address_parse(const char *text, struct address *address);
/* "10.0.0.0/8", or a single address. */
bool cidr_parse(const char *text, struct cidr *cidr);
bool cidr_holds(const struct cidr *cidr, const struct address *address);

bool address_is_loopback(const struct address *address);
/* False for multicast and all ranges with a special purpose. One of NAT64 is judged by the IPv4 address in it. */
bool address_is_public(const struct address *address);

#endif
