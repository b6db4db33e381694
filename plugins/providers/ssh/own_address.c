/* own_address.c - the addresses from which this machine's connections reach a host, see preflight.h */
#include "preflight.h"

#include <netinet/in.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#define DISCARD_PORT 9

/* VPNs use those of RFC 6598 too. */
static const char *const private_ranges[] = { "10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", NULL };

static bool is_private(uint32_t address)
{
    struct block block;
    for (const char *const *range = private_ranges; *range; range++)
        if (block_parse(*range, &block) && block_contains(block, address))
            return true;
    return false;
}

static int add_range(json_object *ranges, const char *cidr)
{
    return json_has_string(ranges, cidr) ? 0 : json_add_string(ranges, cidr);
}

static int add_address(json_object *ranges, uint32_t address)
{
    char cidr[BLOCK_TEXT_BYTES];
    block_format((struct block){ address, 32 }, cidr);
    return add_range(ranges, cidr);
}

/* The login's source counts only if clients take the same route: no jump host, tunnel, IPv6 or other network. */
static bool find_login_source(const struct preflight *preflight, const struct host *host, uint32_t *source)
{
    const char *connection = host_fact(preflight->call, host, "connection");
    char client[48], server[48];
    if (!connection || sscanf(connection, "%47s %*s %47s", client, server) != 2)
        return false;
    if (!block_address_parse(client, source) || !login_is_direct(preflight->call, preflight->provider, host->ssh))
        return false;

    bool is_behind_nat = host->has_default_access && !text_equals(host->address, host->access_address);
    return is_behind_nat || text_equals(server, host->access_address);
}

/* Connecting a UDP socket sends no packet. */
static bool find_route_source(uint32_t destination, uint32_t *source)
{
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return false;

    struct sockaddr_in address = { .sin_family = AF_INET,
                                   .sin_port = htons(DISCARD_PORT),
                                   .sin_addr.s_addr = htonl(destination) };
    socklen_t size = sizeof address;
    bool is_found =
        !connect(fd, (struct sockaddr *)&address, size) && !getsockname(fd, (struct sockaddr *)&address, &size);
    close(fd);
    *source = ntohl(address.sin_addr.s_addr);
    return is_found;
}

int own_address_add(const struct preflight *preflight, const struct host *host, json_object *ranges)
{
    uint32_t destination, source;
    if (!host->access_address || !block_address_parse(host->access_address, &destination))
        return 0;
    if (find_login_source(preflight, host, &source))
        return add_address(ranges, source);
    if (find_route_source(destination, &source) && !is_private(source))
        return add_address(ranges, source);

    /* A router may translate this machine's private address into an unknown one. */
    if (!is_private(destination))
        return add_range(ranges, EVERYBODY);
    for (const char *const *range = private_ranges; *range; range++)
        if (add_range(ranges, *range))
            return MEMORIES_NO_MEMORY;
    return 0;
}
