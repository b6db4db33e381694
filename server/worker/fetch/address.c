/* address.c - IP addresses, see reach.h */
#include "server/worker/fetch/reach.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"

#define MAPPED_BYTES 12 /* before an IPv4 address in one of IPv6 */
#define ADDRESS_BITS 128

/* clang-format off */
#define IPV4(a, b, c, d, bits) { { { [10] = 0xff, 0xff, a, b, c, d } }, 8 * MAPPED_BYTES + (bits) }
#define IPV6(a, b, c, bits) { { { (a) >> 8, (a) & 0xff, (b) >> 8, (b) & 0xff, (c) >> 8, (c) & 0xff } }, bits }
/* clang-format on */

static const struct cidr all_ipv4 = IPV4(0, 0, 0, 0, 0), global_ipv6 = IPV6(0x2000, 0, 0, 3);
static const struct cidr nat64 = IPV6(0x64, 0xff9b, 0, 96); /* RFC 6052 */

/* IANA's registries of special-purpose addresses (RFC 6890). Of IPv6, only what lies in global_ipv6. */
static const struct cidr special[] = {
    IPV4(0, 0, 0, 0, 8),            /* this network */
    IPV4(10, 0, 0, 0, 8),           /* private */
    IPV4(100, 64, 0, 0, 10),        /* shared by a carrier */
    IPV4(127, 0, 0, 0, 8),          /* loopback */
    IPV4(168, 63, 129, 16, 32),     /* not IANA's: the host of each machine in Azure */
    IPV4(169, 254, 0, 0, 16),       /* link-local, with the clouds' metadata */
    IPV4(172, 16, 0, 0, 12),        /* private */
    IPV4(192, 0, 0, 0, 24),         /* protocols */
    IPV4(192, 0, 2, 0, 24),         /* documentation */
    IPV4(192, 31, 196, 0, 24),      /* AS112 */
    IPV4(192, 52, 193, 0, 24),      /* multicast tunnels */
    IPV4(192, 88, 99, 0, 24),       /* 6to4 relays */
    IPV4(192, 168, 0, 0, 16),       /* private */
    IPV4(192, 175, 48, 0, 24),      /* AS112 */
    IPV4(198, 18, 0, 0, 15),        /* benchmarks */
    IPV4(198, 51, 100, 0, 24),      /* documentation */
    IPV4(203, 0, 113, 0, 24),       /* documentation */
    IPV4(224, 0, 0, 0, 3),          /* multicast, reserved, broadcast */
    IPV6(0x2001, 0, 0, 23),         /* protocols, with Teredo */
    IPV6(0x2001, 0xdb8, 0, 32),     /* documentation */
    IPV6(0x2002, 0, 0, 16),         /* 6to4 */
    IPV6(0x2620, 0x4f, 0x8000, 48), /* AS112 */
    IPV6(0x3fff, 0, 0, 20),         /* documentation */
};

bool address_parse(const char *text, struct address *address)
{
    *address = all_ipv4.address;
    return inet_pton(AF_INET, text, address->bytes + MAPPED_BYTES) == 1 ||
           inet_pton(AF_INET6, text, address->bytes) == 1;
}

bool cidr_parse(const char *text, struct cidr *cidr)
{
    char address[INET6_ADDRSTRLEN] = "";
    size_t length = strcspn(text, "/");
    if (length >= sizeof address)
        return false;
    memcpy(address, text, length);
    cidr->bits = ADDRESS_BITS;
    if (text[length]) {
        const char *bits = text + length + 1;
        size_t digits = strspn(bits, "0123456789");
        if (!digits || digits > 3 || bits[digits])
            return false;
        cidr->bits = (unsigned)strtoul(bits, NULL, 10) + (strchr(address, ':') ? 0 : all_ipv4.bits);
    }
    return cidr->bits <= ADDRESS_BITS && address_parse(address, &cidr->address);
}

bool cidr_holds(const struct cidr *cidr, const struct address *address)
{
    unsigned whole = cidr->bits / 8, rest = cidr->bits % 8;
    if (memcmp(cidr->address.bytes, address->bytes, whole))
        return false;
    return !rest || (cidr->address.bytes[whole] ^ address->bytes[whole]) >> (8 - rest) == 0;
}

bool address_is_loopback(const struct address *address)
{
    static const struct cidr ipv4 = IPV4(127, 0, 0, 0, 8), ipv6 = { { { [15] = 1 } }, ADDRESS_BITS };
    return cidr_holds(&ipv4, address) || cidr_holds(&ipv6, address);
}

bool address_is_public(const struct address *address)
{
    struct address plain = *address;
    if (cidr_holds(&nat64, address))
        memcpy(plain.bytes, all_ipv4.address.bytes, MAPPED_BYTES);
    for (size_t i = 0; i < ARRAY_COUNT(special); i++)
        if (cidr_holds(&special[i], &plain))
            return false;
    return cidr_holds(&all_ipv4, &plain) || cidr_holds(&global_ipv6, &plain);
}
