/* links.h - the URLs in a catalogue's answers, and those of requests to it */
#ifndef SERVER_WORKER_STAC_LINKS_H
#define SERVER_WORKER_STAC_LINKS_H

#include "server/worker/fetch/url.h"
#include "server/worker/stac/spans.h"

bool link_is_http(const char *url);

/* The URL that a reference means in a document at `base` (RFC 3986, section 5). NULL if memory runs out. One that
 * can't be resolved stays as it is, for the guard to refuse. */
const char *link_resolve(const char *base, const char *reference, struct arena *arena);

/* Percent-encodes all but the unreserved characters. */
void link_add_escaped(struct buffer *url, const char *text);

/* As a JSON string, without what may be secret: user, password and query. */
void link_add_shown(struct buffer *json, const char *url);

/* The first of these links with this relation. */
struct json_span links_find(struct json_span links, const char *relation);

#endif
