/* reach.h - where the requests for one source or model may go */
#ifndef SERVER_WORKER_FETCH_REACH_H
#define SERVER_WORKER_FETCH_REACH_H

#include <curl/curl.h>
#include <stddef.h>
#include <stdint.h>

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

/* ---- address.c: IP addresses, and which of them belong to the public Internet ---- */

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

/* ---- url.c: URLs as libcurl reads them, so that what is judged is what is asked for ---- */

#define URL_BYTES_MAX 8192

struct url {
    CURLU *parsed;
    char *scheme, *host, *port; /* the host is without brackets; the port may be the scheme's */
    char *path;                 /* without dot segments, and without escapes but for %2F and %25 */
};

/* Gives NULL, or what is wrong, to follow the URL in a sentence. It has to be cleared in both cases. */
const char *url_parse(const char *text, struct url *url);
void url_clear(struct url *url);
#define AUTO_URL __attribute__((cleanup(url_clear)))

bool url_has_origin_of(const struct url *url, const struct url *other);
/* Whether it has the prefix's origin, and its path begins with all segments of the prefix's. */
bool url_is_below(const struct url *url, const struct url *prefix);

/* For messages: any text without what may be secret in a URL, which is user, password, query and fragment.
 * `url_shown(url).text` lasts until the end of the statement. */
struct shown_url {
    char text[200];
};
struct shown_url url_shown(const char *text);

#endif
