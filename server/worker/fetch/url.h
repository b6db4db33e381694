/* url.h - URLs as libcurl reads them, so that what is judged is what is asked for */
#ifndef SERVER_WORKER_FETCH_URL_H
#define SERVER_WORKER_FETCH_URL_H

#include <curl/curl.h>
#include <stdbool.h>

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
