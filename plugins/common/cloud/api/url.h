/* url.h - URLs that somebody else gives, and such that are put together */
#ifndef PLUGINS_COMMON_CLOUD_URL_H
#define PLUGINS_COMMON_CLOUD_URL_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h>

/* Where a URL leads to. */
struct url_place {
    bool is_https;
    const char *host; /* in the URL; an IPv6 address with its brackets */
    size_t length;    /* of the host; 0: see url_read */
    uint32_t port;
};

/* Reads an http or https URL. length 0: it is no such URL, or one that a client may read differently: with a user name,
 * with escapes or other characters than a host has. */
struct url_place url_read(const char *url);

/* Compares the URL's host with `host`, ignoring case. */
bool url_host_is(const struct url_place *place, const char *host);

/* Whether it is a place on this machine, which no network can pretend to be. */
bool url_is_loopback(const char *url);

/* The path with the query "?name=value&…", both quoted: pairs of texts, ended by NULL. In the call's memory; NULL when
 * there is none. */
const char *url_query(struct memories_call *call, const char *path, ...) __attribute__((sentinel));

/* As plugin_http for one request. body: text, or NULL. A URL that is NULL is reported as a failed allocation. */
int32_t url_fetch(struct memories_call *call, const char *method, const char *url, const char *const *headers,
                  const char *body, uint32_t timeout_ms, const struct memories_http_response **response);
/* The error for a response that lacks the credentials that were asked for. */
struct memories_error_detail url_refusal(struct memories_call *call, const struct memories_http_response *response,
                                         const char *where, const char *message);

#endif
